package problems

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

// kind declares a kind of problem.
type kind struct {
	name    cluster.ProblemKind
	subject cluster.ProblemSubject
	// rank sorts problems with the same severity, last by default. A problem may set another one, as a broker that is down does.
	rank uint8
	// check adds the problems of this kind.
	check func(*detector)
	// sees reports whether the snapshot has the data in which check would find a problem. Otherwise the problem stays.
	sees func(*detector, *cluster.Problem) bool
	// culprits returns the servers or topics that cause a problem. If it is nil, these are the problem's brokers.
	culprits func(*detector, *cluster.Problem) []lifecycle.Observation
	// refine changes the problems after all checks and inhibitions have run. It may be nil.
	refine func(*detector)
	// finish returns all problems as they are shown, including those that could not be checked. It may be nil.
	finish func(*detector, []cluster.Problem) []cluster.Problem
	// alerts can report the problems, besides those on their effects. The first is the default.
	alerts      alerts
	inhibitions []inhibition
	// forbids must be set, if only to [ForbidsNothing].
	forbids *prohibition
}

// affectsObjections reports whether the problems of a kind can forbid something, or inhibit a problem that does.
func (k *kind) affectsObjections() bool {
	if k.forbids != nothing {
		return true
	}
	return len(k.alerts) > 0 && k.subject != cluster.SubjectGroup && k.subject != cluster.SubjectTopic
}

// alerts is a list of alerts.
type alerts = []*alert.Alert

// kinds are checked and inhibited in this order, so a check can use the problems above it.
var kinds = slices.Concat(
	quorumKinds,
	livenessKinds,
	voterKinds,
	replicationKinds,
	healthKinds,
	leaderKinds,
	groupKinds,
	selfKinds,
)

// kindTable lists kinds in the order in which they are checked and inhibited.
type kindTable []kind

// riskKind is the kind of all findings of risk checks.
var riskKind = kind{name: cluster.KindRisk, subject: cluster.SubjectRisk, sees: needsNothing, forbids: nothing}

// The ranks sort problems with the same severity, the most important first.
const (
	rankLostMetadata uint8 = iota + 1
	rankQuorumLost
	rankUnreachable
	rankEnsemble
	rankController
	rankBrokersDown
	rankBrokerDown
	rankBroker
	rankVoters
	rankLogDir
	rankPartitions
	rankDataLoss
	rankGroup
	rankUnstable
	rankImbalance
	rankSource
)

// namedSubjects have a page each, below a path, and a placeholder in runbooks.
var namedSubjects = map[cluster.ProblemSubject]struct{ path, placeholder string }{
	cluster.SubjectBroker: {"/brokers/", "BROKER"},
	cluster.SubjectGroup:  {"/groups/", "GROUP"},
	cluster.SubjectTopic:  {"/topics/", "TOPIC"},
}

// Placeholder returns what stands for the name of a problem's subject in runbooks, or "".
func Placeholder(key cluster.ProblemKey) string { return namedSubjects[SubjectOf(key)].placeholder }

// SubjectOf returns what has a problem.
func SubjectOf(key cluster.ProblemKey) cluster.ProblemSubject { return kinds.of(key).subject }

// ConcernsAllOwners reports whether a problem stays visible in every owner's view, as a broker outage does.
func ConcernsAllOwners(key cluster.ProblemKey) bool {
	subject := SubjectOf(key)
	return subject != cluster.SubjectGroup && subject != cluster.SubjectTopic
}

// OwnerOf returns the owner of a problem's group or topic, or "".
func OwnerOf(s *cluster.Snapshot, key cluster.ProblemKey) string {
	switch SubjectOf(key) {
	case cluster.SubjectGroup:
		return s.Owners.Groups[key.Subject]
	case cluster.SubjectTopic:
		return s.Owners.Topics[key.Subject]
	default:
		return ""
	}
}

// OfTopics returns the problems with the traffic of topics, by topic.
func OfTopics(s *cluster.Snapshot) map[string]*cluster.Problem {
	all := map[string]*cluster.Problem{}
	for i := range s.Problems {
		if p := &s.Problems[i]; SubjectOf(p.Key) == cluster.SubjectTopic {
			all[p.Subject] = p
		}
	}
	return all
}

// Of returns the current problems of a subject, the most important first. The quorum has no name, and includes its
// servers.
func Of(s *cluster.Snapshot, subject cluster.ProblemSubject, name string) []cluster.Problem {
	if subject == cluster.SubjectBroker {
		return s.BrokerProblems(brokerID(name))
	}
	return slices.DeleteFunc(slices.Clone(s.Problems), func(p cluster.Problem) bool {
		if subject == cluster.SubjectQuorum {
			return SubjectOf(p.Key) != cluster.SubjectQuorum && SubjectOf(p.Key) != cluster.SubjectServer
		}
		return SubjectOf(p.Key) != subject || p.Key.Subject != name
	})
}

// Kinds returns the alerts of each kind of problem. They must not be changed.
func Kinds() map[cluster.ProblemKind][]*alert.Alert {
	all := map[cluster.ProblemKind][]*alert.Alert{}
	for i := range kinds {
		all[kinds[i].name] = kinds[i].alerts
	}
	return all
}

// of returns the kind of a problem. A problem of an unknown kind, which a newer release has stored, resolves with the
// first poll.
func (t kindTable) of(key cluster.ProblemKey) *kind {
	if i := slices.IndexFunc(t, func(k kind) bool { return k.name == key.Kind }); i >= 0 {
		return &t[i]
	}
	if key.Kind == cluster.KindRisk {
		return &riskKind
	}
	return &kind{name: key.Kind, sees: needsNothing, forbids: nothing}
}

// complete adds to a problem what follows from its kind.
func (k *kind) complete(p *cluster.Problem) {
	p.Key.Kind = k.name
	p.Rank = cmp.Or(p.Rank, k.rank, rankSource)
	if len(k.alerts) > 0 {
		p.Alert = cmp.Or(p.Alert, k.alerts[0].Name)
	}
	if k.subject != cluster.SubjectCluster && k.subject != cluster.SubjectRisk {
		p.Subject = p.Key.Subject
	}
	if k.subject == cluster.SubjectBroker {
		p.Brokers = []int32{brokerID(p.Subject)}
	}
}

// brokerID returns the ID of the broker that is the subject of a problem.
func brokerID(subject string) int32 {
	id, _ := strconv.ParseInt(subject, 10, 32)
	return int32(id)
}

// eachBroker returns a check that runs once per broker.
func eachBroker(check func(*detector, *cluster.Broker)) func(*detector) {
	return func(d *detector) {
		for i := range d.snapshot.Brokers {
			check(d, &d.snapshot.Brokers[i])
		}
	}
}

// itsBroker applies a function to the broker of a problem. If the snapshot lacks the broker, it may have been removed.
func itsBroker(sees func(*detector, *cluster.Broker) bool) func(*detector, *cluster.Problem) bool {
	return func(d *detector, p *cluster.Problem) bool {
		if b := d.snapshot.Broker(brokerID(p.Key.Subject)); b != nil {
			return sees(d, b)
		}
		return d.seesRemovals()
	}
}

// needsNothing is for what evenkeel knows without the cluster, such as a past event.
func needsNothing(*detector, *cluster.Problem) bool { return true }

// seesRegistry is for problems that need the registrations of the brokers.
func seesRegistry(d *detector, _ *cluster.Problem) bool { return d.snapshot.Registrations.OK() }

// seesMetadata is for problems that need the list of topics.
func seesMetadata(d *detector, _ *cluster.Problem) bool { return d.snapshot.Metadata.OK() }

// seesPartitions is for problems that need leaders and ISRs.
func seesPartitions(d *detector, _ *cluster.Problem) bool { return d.partitionsKnown() }
func seesGroups(d *detector, _ *cluster.Problem) bool     { return d.snapshot.Groups.OK() }
func seesComponents(d *detector, _ *cluster.Problem) bool { return d.snapshot.Components != nil }

func seesEpoch(d *detector, _ *cluster.Problem) bool {
	return d.snapshot.Metadata.OK() && !d.snapshot.EpochUnchecked
}

// seesAssignment is for problems that need the replicas of all partitions.
func seesAssignment(d *detector, _ *cluster.Problem) bool {
	return d.snapshot.Summary != nil && d.snapshot.Summary.AssignmentKnown
}
