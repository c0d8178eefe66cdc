package cluster

import (
	"strings"
	"time"
)

// UnseenZooKeeper is what the brokers show of a ZooKeeper that is neither configured nor found. A controller that has
// lost ZooKeeper keeps answering from memory. Only topic configs show that it works, because brokers read them there.
type UnseenZooKeeper struct {
	// Connect is the brokers' zookeeper.connect, or empty if it is unknown.
	Connect string
	// Obstacle says why the search has failed. It is nil if evenkeel does not search.
	Obstacle error
	// HidesNote is true if the user cannot set zookeeper.servers, or does not want to be reminded.
	HidesNote bool
	// OtherController is the controller that a second broker names, if the metadata has come from another one.
	OtherController *int32
	Configs         ConfigReads
}

// ConfigReads describes the requests for topic configs to brokers whose ZooKeeper is unseen.
type ConfigReads struct {
	// HasRead is true if a broker has returned topic configs in this poll.
	HasRead bool
	// IsNeeded is true if the poll is for a restart check or an election, which count only with such a read.
	IsNeeded bool
	// IsSkipped is true if the poll is for a command that can do without topic configs.
	IsSkipped bool
	// Err says why no broker can be asked, as when the permission is missing.
	Err error
	// Unanswered contains the brokers that have not answered a request, the first of which was sent at Since.
	Unanswered []int32
	Since      time.Time
	// IsPending is true while the answer to one of these requests can still arrive.
	IsPending bool
}

// IsLost reports whether a request is unanswered, and its answer can no longer arrive.
func (c *ConfigReads) IsLost() bool { return len(c.Unanswered) > 0 && !c.IsPending }

// FoundZooKeeper is what evenkeel has learned from a broker's zookeeper.connect. Each server is in one of the lists.
type FoundZooKeeper struct {
	// Broker is the one whose config was read. Others may name other servers, such as the one on their own host.
	Broker int32  `json:"broker"`
	Chroot string `json:"chroot,omitempty"`
	// Servers contains those that have shown the ID of the cluster.
	Servers []string `json:"servers,omitempty"`
	// Foreign contains those that have shown another cluster, or none.
	Foreign []string `json:"foreign,omitempty"`
	// Unconfirmed contains the others.
	Unconfirmed []string `json:"unconfirmed,omitempty"`
	// Listener is the name under which the broker has registered the address that it advertises to evenkeel.
	Listener string `json:"listener,omitempty"`
}

// Connect returns the confirmed servers in the format of zookeeper.connect.
func (f FoundZooKeeper) Connect() string { return strings.Join(f.Servers, ",") + f.Chroot }

// minConfigWait is how long a healthy broker may need to return topic configs. The end of a busy poll may cut a wait short.
const minConfigWait = 3 * time.Second

// MayBeDown reports whether a broker is not answering a request that needs ZooKeeper. The receiver may be nil.
func (u *UnseenZooKeeper) MayBeDown(now time.Time) bool {
	return u != nil && u.Configs.IsPending && now.Sub(u.Configs.Since) >= minConfigWait
}

// doubt returns why the controller may have lost ZooKeeper, or "". The receiver may be nil.
func (u *UnseenZooKeeper) doubt() string {
	switch {
	case u == nil:
		return ""
	case len(u.Configs.Unanswered) > 0:
		return "ZooKeeper may be down: a request that needs it has not been answered by " + BrokerNames(u.Configs.Unanswered).Brokers()
	case u.Configs.Err != nil:
		return "evenkeel cannot confirm that the brokers can reach ZooKeeper: set zookeeper.servers"
	case u.Configs.IsNeeded && !u.Configs.HasRead:
		return "no broker has confirmed that it can reach ZooKeeper"
	case u.OtherController != nil:
		return "the brokers disagree about the controller"
	default:
		return ""
	}
}

// CannotConfirm reports whether evenkeel has no way to confirm the controller, so that its loss would go unnoticed.
func CannotConfirm(s *Snapshot) bool {
	if u := s.UnseenZooKeeper; u != nil && u.Configs.Err != nil {
		return true
	}
	return s.Unconfirmed
}

// ElectionNeedsServers is why no election can run while [ElectsThroughFoundZooKeeper] is true.
const ElectionNeedsServers = "before Kafka 2.2, an election is written to ZooKeeper, and evenkeel writes only to the servers in zookeeper.servers"

// ElectsThroughFoundZooKeeper reports whether an election would have to write to an ensemble that is not configured.
func ElectsThroughFoundZooKeeper(s *Snapshot) bool {
	return s.Ensemble != nil && s.Ensemble.IsFound && s.IsOlderThan("2.2")
}
