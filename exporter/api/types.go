package api

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/risks"
)

// Cluster describes the last snapshot of a cluster. Unknown values are omitted, never 0 or "".
type Cluster struct {
	Name        string                 `json:"name"`
	PolledAt    *time.Time             `json:"polled_at,omitempty"`
	Stale       bool                   `json:"stale"` // the last snapshot is too old to show, or there is none
	Verdict     string                 `json:"verdict,omitempty"`
	Overview    string                 `json:"overview,omitempty"` // size of the cluster in a line
	Reachable   *bool                  `json:"reachable,omitempty"`
	ID          string                 `json:"cluster_id,omitempty"`
	Release     string                 `json:"release,omitempty"`
	Mode        string                 `json:"mode,omitempty"`
	Controller  *int32                 `json:"controller,omitempty"`
	Shard       string                 `json:"shard,omitempty"` // i/n if this instance covers only a share of the groups
	Troubles    []Problem              `json:"troubles"`
	Sources     map[string]Source      `json:"sources,omitempty"`
	Ensemble    *Ensemble              `json:"zookeeper,omitempty"`
	Quorum      *Quorum                `json:"quorum,omitempty"`
	Brokers     []Broker               `json:"brokers,omitempty"`
	Upgrade     cluster.Upgrade        `json:"upgrade,omitzero"` // what the cluster still uses of older releases
	Summary     *PartitionSummary      `json:"partitions,omitempty"`
	Topics      map[string][]Partition `json:"topics,omitempty"`
	TopicOwners map[string]string      `json:"topic_owners,omitempty"`
	SilentSince map[string]time.Time   `json:"silent_since,omitempty"`
	Groups      map[string]Group       `json:"groups,omitempty"`
	// Groups of old consumers with offsets in ZooKeeper.
	OldGroups map[string]OldGroup `json:"old_groups,omitempty"`
	// Survives says whether all topics would stay usable if a broker or a rack was lost now.
	Survives risks.Survival `json:"survives,omitzero"`
	// Risks has an entry for each kind.
	Risks []Risk `json:"risks,omitempty"`
}

// Risk is the result of the check for one kind of risk.
type Risk struct {
	Kind string `json:"kind"`
	// Present is omitted if it is unknown.
	Present *bool    `json:"present,omitempty"`
	Finding *Problem `json:"finding,omitempty"`
	// Command repairs the worst topics, as the action of the finding describes.
	Command string `json:"command,omitempty"`
	// Topics have the risk, the worst first. Accepted have it too, but the configuration accepts that.
	Topics   []string `json:"topics,omitempty"`
	Accepted []string `json:"accepted,omitempty"`
	// Unknown is why the check may have missed something.
	Unknown string `json:"unknown,omitempty"`
	Note    string `json:"note,omitempty"`
}

// Problem is an ongoing problem of a cluster.
type Problem struct {
	Severity  string    `json:"severity"` // critical, warning, or info if no action is needed
	Text      string    `json:"text"`     // the cause and its most important effect
	Since     time.Time `json:"since,omitzero"`
	OrEarlier bool      `json:"or_earlier,omitempty"` // the problem may have started before Since
	Title     string    `json:"title"`                // the cause
	Reason    string    `json:"reason,omitempty"`
	Effects   []string  `json:"effects,omitempty"` // all of them, the most important first
	Action    string    `json:"action,omitempty"`  // what to do
	Detail    string    `json:"detail,omitempty"`  // the underlying error
	Seen      bool      `json:"seen"`              // false if the problem could not be checked in the last poll
	Part      bool      `json:"part,omitempty"`    // belongs to a greater problem, which has the effects
	Alert     string    `json:"alert"`             // built-in alert for this problem
	Runbook   string    `json:"runbook,omitempty"`
	Owner     string    `json:"owner,omitempty"`
	// Recurring is true if the problem keeps coming back. It is then also listed between its occurrences.
	Recurring bool `json:"recurring,omitempty"`
	// Steps are the action as a list, each with at most one command.
	Steps advice.Steps `json:"steps,omitempty"`
	// Advice is what Action and Steps are derived from.
	Advice advice.Advice `json:"-"`
	// Alerts report the problem now, or will. The most severe one is the first.
	Alerts []cluster.AlertState `json:"alerts,omitempty"`

	concernsAllOwners bool
}

// Source reports whether a source of data could be read.
type Source struct {
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`
}

// Ensemble describes a ZooKeeper ensemble.
type Ensemble struct {
	HasQuorum *bool    `json:"has_quorum,omitempty"`
	Leaders   *int     `json:"leaders,omitempty"`
	Voters    *int     `json:"voters,omitempty"`
	Servers   []Server `json:"servers"`
	// Members that are not in the configuration, by their own names.
	Unconfigured []string `json:"unconfigured,omitempty"`
}

// Server describes a ZooKeeper server.
type Server struct {
	Name    string `json:"name"`
	Mode    string `json:"mode"`
	Status  string `json:"status"`
	Version string `json:"version,omitempty"`
	Error   string `json:"error,omitempty"`
}

// Quorum describes the KRaft controller quorum.
type Quorum struct {
	Leader    int32        `json:"leader"`
	Epoch     int32        `json:"epoch"`
	Voters    []QuorumNode `json:"voters"`
	Observers []QuorumNode `json:"observers,omitempty"`
}

// QuorumNode is a voter or an observer.
type QuorumNode struct {
	ID  int32  `json:"id"`
	Lag *int64 `json:"lag,omitempty"` // records of the metadata log behind the leader
	// CaughtUp is true if the node had all records within the last 30 seconds.
	CaughtUp bool `json:"caught_up"`
}

// Broker describes a Kafka broker.
type Broker struct {
	ID               int32      `json:"id"`
	Address          string     `json:"address,omitempty"`
	Rack             string     `json:"rack,omitempty"`
	Status           string     `json:"status"`
	Up               *bool      `json:"up,omitempty"`
	Registered       *bool      `json:"registered,omitempty"`
	RegisteredAt     *time.Time `json:"registered_at,omitempty"`
	ResponseSeconds  *float64   `json:"response_seconds,omitempty"`
	Error            string     `json:"error,omitempty"`
	Leaders          *int       `json:"leaders,omitempty"`
	PreferredLeaders *int       `json:"preferred_leaders,omitempty"`
	OutOfSync        *int       `json:"out_of_sync_replicas,omitempty"`
	ImbalanceRatio   *float64   `json:"leader_imbalance_ratio,omitempty"`
	StopOfflines     *int       `json:"stop_would_offline_partitions,omitempty"`
	LogDirs          []LogDir   `json:"log_dirs,omitempty"`
}

// LogDir describes a log directory of a broker.
type LogDir struct {
	Path   string `json:"path"`
	Failed bool   `json:"failed"`
	// SizeBytes is the size of all logs.
	SizeBytes   *int64 `json:"size_bytes,omitempty"`
	TotalBytes  *int64 `json:"total_bytes,omitempty"`
	UsableBytes *int64 `json:"usable_bytes,omitempty"`
	// FullAt is when the disk will be full if it keeps filling as it does.
	FullAt *time.Time `json:"full_at,omitempty"`
	// Growing contains the topics that fill the disk, the fastest first.
	Growing []string `json:"growing,omitempty"`
}

// PartitionSummary counts the partitions of a cluster.
type PartitionSummary struct {
	Total             int            `json:"total"`
	Reassigning       *int           `json:"reassigning,omitempty"`
	Offline           *int           `json:"offline,omitempty"`
	LeaderUnreachable *int           `json:"leader_unreachable,omitempty"`
	UnderReplicated   map[string]int `json:"under_replicated,omitempty"`
	UnderMinISR       *int           `json:"under_min_isr,omitempty"`
	AtMinISR          *int           `json:"at_min_isr,omitempty"`
	NotPreferred      map[string]int `json:"not_preferred,omitempty"`
}

// Partition describes a partition of a topic.
type Partition struct {
	Partition int32    `json:"partition"`
	Replicas  []int32  `json:"replicas"`
	Leader    *int32   `json:"leader,omitempty"`
	ISR       *[]int32 `json:"isr,omitempty"`
	// Replicas that can lead an offline partition without losing committed messages.
	Electable []int32 `json:"electable,omitempty"`
	Start     *int64  `json:"start,omitempty"`
	End       *int64  `json:"end,omitempty"`
}
