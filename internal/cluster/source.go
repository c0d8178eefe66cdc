package cluster

import (
	"errors"
	"fmt"
	"time"
)

// Source is a data source of a poll. When a source fails, the collectors that
// depend on it fail too.
type Source string

// The sources of a poll, in the order in which they are read.
const (
	SourceEnsemble   Source = "ensemble"   // state of each ZooKeeper server
	SourceRegistry   Source = "registry"   // registered brokers and the controller
	SourceProbes     Source = "probes"     // probe of each known broker
	SourcePartitions Source = "partitions" // assignments, leaders and ISRs
	SourceGroups     Source = "groups"     // consumer groups and their committed offsets
	SourceOffsets    Source = "offsets"    // log start and end offsets
	SourceQuorum     Source = "quorum"     // KRaft controller quorum
	SourceConfigs    Source = "configs"    // settings of the topics
	SourceLogDirs    Source = "log_dirs"   // log directories of the brokers
)

// Sources lists all sources in the order in which they are read.
var Sources = []Source{SourceEnsemble, SourceRegistry, SourceProbes, SourcePartitions, SourceGroups, SourceOffsets, SourceQuorum, SourceConfigs, SourceLogDirs}

// Outcome is the outcome of reading a source.
type Outcome struct {
	Started  time.Time
	Finished time.Time
	Err      error   // set if the source failed for the whole cluster
	Faults   []Fault // failures of single targets, unordered
	// Passing are retriable errors that are too new to count as faults.
	Passing []Fault
}

// BootstrapAddress starts the target of faults of an address in the configuration.
const BootstrapAddress = "bootstrap address "

// BrokerTarget returns the target of the faults of a broker.
func BrokerTarget(id int32) string { return fmt.Sprintf("broker %d", id) }

// LookupTarget returns the target of a fault that only affects the timestamp lookups of a broker.
func LookupTarget(id int32) string { return BrokerTarget(id) + ", looking up timestamps" }

// Fault is the failure of a single target, such as a broker or ZooKeeper server.
type Fault struct {
	Target string // for example "broker 3 at k3:9092"
	Reason string // a Reason constant, BrokerStatus or ServerStatus; used as a metric label
	Err    error
	// Refused is true if evenkeel's user lacks a permission that it never had; see ErrRefused.
	Refused bool
}

// Fault reasons in addition to the values of BrokerStatus and ServerStatus.
const (
	ReasonPermission = "permission"
	ReasonDamaged    = "damaged"   // the data of a znode is invalid
	ReasonRetriable  = "retriable" // the broker cannot answer yet, for example after an election
	ReasonLocal      = "local"     // evenkeel has run out of file descriptors, local ports or memory
	ReasonThrottled  = "throttled" // a quota of the broker has been exceeded
	ReasonPanic      = "panic"
	ReasonAbandoned  = "abandoned" // a call is still running after its deadline
)

// ErrDepends is the error of a source that was not read because another source
// that it depends on failed.
var ErrDepends = errors.New("it depends on data that could not be read")

// ErrNoController is the error of metadata that no active controller confirms.
var ErrNoController = errors.New("no active controller answers, broker metadata may be stale")

// ErrThrottled is the error of requests that were not sent because evenkeel has exceeded a quota of the broker.
var ErrThrottled = errors.New("evenkeel has exceeded a quota")

// ErrRefused is the error of a source that evenkeel's user has never been allowed to read. Many services refuse
// some requests to everybody, so this is no fault.
var ErrRefused = errors.New("refused by the cluster")

// ErrNotReady is the error of a source that could not be read because of a normal transition,
// for example while a coordinator loads its groups.
var ErrNotReady = errors.New("not ready yet")
