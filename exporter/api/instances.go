package api

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

// The headers with which commands tell apart the replicas behind one URL.
const (
	// InstanceHeader names the instance in each response.
	InstanceHeader = "Evenkeel-Instance"
	// RecipientHeader has the ID of the only instance that may handle a request.
	RecipientHeader = "Evenkeel-Recipient"
	// PendingHeader marks the response to a command that the instance could not share yet.
	PendingHeader = "Evenkeel-Pending"
	// UnsharedHeader is true in the response to a command that other instances may have missed, and otherwise false.
	UnsharedHeader = "Evenkeel-Unshared"
)

// MonitoredCluster is what an instance says about one of its clusters before the first question.
type MonitoredCluster struct {
	Name string `json:"name"`
	// ID is empty if it is unknown.
	ID     string       `json:"id"`
	Shard  config.Shard `json:"shard"`
	Owners []string     `json:"owners"`
	// MaxAge is how long the instance waits for a poll.
	MaxAge   time.Duration `json:"max_age"`
	Instance Identity      `json:"instance"`
}

// Identity describes a running instance.
type Identity struct {
	// ID changes when the instance restarts, and when it starts or stops sharing its state.
	ID   string `json:"id"`
	Name string `json:"name"`
	// Store is the same for instances that share their state. If it is empty, NotShared says why.
	Store     string `json:"store"`
	NotShared string `json:"not_shared"`
}

func (i Identity) String() string {
	if i.Store == "" {
		return i.Name + ": " + i.NotShared
	}
	return i.Name + ": it uses the " + i.Store
}
