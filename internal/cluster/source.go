package cluster

import (
	"errors"
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// Source is a data source of a poll. When a source fails, the collectors that
// depend on it fail too.
type Source string

// The sources of a poll, in the order in which they are read.
const (
	// SourceEnsemble is the state of each ZooKeeper server.
	SourceEnsemble Source = "ensemble"
	// SourceRegistry is the registered brokers and the controller.
	SourceRegistry Source = "registry"
	// SourceProbes is the liveness check of each known broker.
	SourceProbes Source = "probes"
	// SourcePartitions is the assignments, leaders and ISRs.
	SourcePartitions Source = "partitions"
	// SourceGroups is the consumer groups and their committed offsets.
	SourceGroups Source = "groups"
	// SourceOffsets is the log start and end offsets.
	SourceOffsets Source = "offsets"
	// SourceQuorum is the KRaft controller quorum.
	SourceQuorum Source = "quorum"
	// SourceConfigs is the topic configs.
	SourceConfigs Source = "configs"
	// SourceLogDirs is the brokers' log directories.
	SourceLogDirs Source = "log_dirs"
)

// Sources lists all sources in the order in which they are read.
var Sources = []Source{SourceEnsemble, SourceRegistry, SourceProbes, SourcePartitions, SourceGroups, SourceOffsets, SourceQuorum, SourceConfigs, SourceLogDirs}

// Outcome is the outcome of reading a source.
type Outcome struct {
	Started  time.Time
	Finished time.Time
	// Err is set if the source failed for the whole cluster.
	Err error
	// Faults are the failures of single targets, in no particular order.
	Faults []Fault
	// Passing are retriable errors that are too new to count as faults.
	Passing []Fault
}

// BootstrapAddress is the prefix of [Fault.Target] when a configured bootstrap address fails.
const BootstrapAddress = "bootstrap address "

// BrokerTarget returns the target of the faults of a broker.
func BrokerTarget(id int32) string { return fmt.Sprintf("broker %d", id) }

// LookupTarget returns the target of a fault that only affects the timestamp lookups of a broker.
func LookupTarget(id int32) string { return BrokerTarget(id) + ", looking up timestamps" }

// Fault is the failure of a single target, such as a broker or ZooKeeper server.
type Fault struct {
	// Target names what has failed, for example "broker 3 at k3:9092".
	Target string
	// Reason is a Reason constant, a BrokerStatus or a ServerStatus. It is used as a metric label.
	Reason string
	Err    error
	// Refused is true if evenkeel's user lacks a permission that it never had; see ErrRefused.
	Refused bool
}

// Fault reasons in addition to the values of BrokerStatus and ServerStatus.
const (
	ReasonPermission = "permission"
	// ReasonDamaged means that the data of a znode is invalid.
	ReasonDamaged = "damaged"
	// ReasonRetriable means that the broker cannot answer yet, for example after an election.
	ReasonRetriable = "retriable"
	// ReasonLocal means that evenkeel has run out of file descriptors, local ports or memory.
	ReasonLocal = "local"
	// ReasonThrottled means that evenkeel has exceeded a quota on the broker.
	ReasonThrottled = "throttled"
	ReasonPanic     = "panic"
	// ReasonAbandoned means that a call is still running after its deadline.
	ReasonAbandoned = "abandoned"
)

// ErrDepends is the error of a source that was not read because another source
// that it depends on failed.
var ErrDepends = errors.New("it depends on data that could not be read")

// ErrNoController is the error of metadata that no active controller confirms.
var ErrNoController = errors.New("no active controller answers, broker metadata may be stale")

// ErrThrottled is the error of requests that were not sent because evenkeel has exceeded a quota of the broker.
var ErrThrottled = errors.New("evenkeel has exceeded a quota")

// ErrControllerDenied means that evenkeel's user may not ask whether a controller is active.
var ErrControllerDenied = errors.New("no permission to check for an active controller")

// ControllerDenial returns the fault with [ErrControllerDenied], or nil if the snapshot has none.
func ControllerDenial(s *Snapshot) *Fault {
	return lists.Find(s.Outcomes[SourceRegistry].Faults, func(f *Fault) bool { return errors.Is(f.Err, ErrControllerDenied) })
}

// ErrRefused is the error of a source that evenkeel's user has never been allowed to read. Many services refuse some
// requests to everybody, so this does not count as a fault.
var ErrRefused = errors.New("refused by the cluster")

// ErrNotReady is the error of a source that could not be read because of a normal transition,
// for example while a coordinator loads its groups.
var ErrNotReady = errors.New("not ready yet")
