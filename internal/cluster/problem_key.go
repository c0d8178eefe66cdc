package cluster

import (
	"slices"
	"strconv"
	"strings"
)

// ProblemKind is a kind of problem. The state file contains the values, so they must not change. The table
// of package problems has all kinds. Those that other code refers to have a name here.
type ProblemKind string

// ProblemSubject is what has a problem. The key of the problem names the ZooKeeper server, broker, group, topic or risk.
type ProblemSubject uint8

// The subjects of problems. SubjectQuorum is the ZooKeeper ensemble or the controllers.
const (
	SubjectCluster ProblemSubject = iota
	SubjectQuorum
	SubjectServer
	SubjectBroker
	SubjectGroup
	SubjectTopic
	SubjectRisk
)

// The keys of the problems that a cluster can have only once.
var (
	KeyEnsemble        = ProblemKey{Kind: "ensemble"}
	KeyZooKeeperAccess = ProblemKey{Kind: "ZooKeeper access"}
	KeyUnreachable     = ProblemKey{Kind: "unreachable"}
	KeyController      = ProblemKey{Kind: "controller"}
	KeyStaleEpoch      = ProblemKey{Kind: "controller epoch"}
	KeyOutdated        = ProblemKey{Kind: "outdated metadata"}
	KeyVoters          = ProblemKey{Kind: "voters"}
	KeyBrokersDown     = ProblemKey{Kind: "brokers down"}
	KeyOffline         = ProblemKey{Kind: "offline"}
	KeyReplicasLag     = ProblemKey{Kind: "lagging replicas"}
	KeyMinISR          = ProblemKey{Kind: "min ISR"}
	KeyReassignment    = ProblemKey{Kind: "reassignment"}
	KeyImbalance       = ProblemKey{Kind: "imbalance"}
	KeyLostMetadata    = ProblemKey{Kind: "lost metadata"}
)

// The kinds of problems whose subject is the ID of a broker.
const (
	KindBroker        ProblemKind = "broker"
	KindLogDir        ProblemKind = "log directory"
	KindDisk          ProblemKind = "disk"
	KindWrites        ProblemKind = "writes"
	KindRegistrations ProblemKind = "registrations"
	KindSlowBroker    ProblemKind = "response time"
	KindISR           ProblemKind = "isr"
	KindNotLeading    ProblemKind = "not leading"
	KindBadSpell      ProblemKind = "bad spell"
	// KindNotReady has a [Source] as its item.
	KindNotReady ProblemKind = "not ready"
)

// The kinds of problems whose subject is a group or a [Source].
const (
	KindGroup ProblemKind = "group"
	KindFault ProblemKind = "fault"
)

// KindElections is the kind of problem whose subject is a key of [SavedActivity.Terms].
const KindElections ProblemKind = "elections"

// KindRisk is the kind of the findings in [Snapshot.Risks]. Their subject is a [RiskKind].
const KindRisk ProblemKind = "risk"

// ProblemKey identifies a problem from poll to poll.
type ProblemKey struct {
	// Kind is the kind of problem, such as `broker` or `group`.
	Kind ProblemKind `json:"kind"`
	// Subject is what has the problem, such as a broker ID or group name.
	Subject string `json:"subject,omitempty"`
	// Item distinguishes several problems of one subject, such as the disks of a broker.
	Item string `json:"item,omitempty"`
}

// String returns the key for links and tests, such as "broker 2".
func (k ProblemKey) String() string {
	words := []string{string(k.Kind), k.Subject, k.Item}
	return strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), " ")
}

// OfBroker returns the key of a broker's problem of this kind.
func (k ProblemKind) OfBroker(id int32) ProblemKey {
	return ProblemKey{Kind: k, Subject: strconv.Itoa(int(id))}
}

// BrokerKey returns the key of the problem that a broker is down or cannot be reached.
func BrokerKey(id int32) ProblemKey { return KindBroker.OfBroker(id) }

// GroupKey returns the key of problems with a consumer group.
func GroupKey(name string) ProblemKey { return ProblemKey{Kind: KindGroup, Subject: name} }
