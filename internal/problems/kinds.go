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
	subject Subject
	// rank sorts problems with the same severity, last by default. A problem may set another one, as a broker that is down does.
	rank uint8
	// check adds the problems of this kind.
	check func(*detector)
	// sees reports whether the snapshot has the data in which check would find a problem. Otherwise the problem stays.
	sees func(*detector, *cluster.Problem) bool
	// culprits returns what causes a problem. It is nil for the default; see culpritsOf.
	culprits func(*detector, *cluster.Problem) []lifecycle.Observation
	// alerts can report the problems, besides those on their effects. The first is the default.
	alerts      alerts
	inhibitions []inhibition
	// forbids must be set, if only to nothing.
	forbids *prohibition
}

// affectsObjections reports whether the problems of a kind can forbid something, or inhibit a problem that does.
func (k *kind) affectsObjections() bool {
	if k.forbids != nothing {
		return true
	}
	return len(k.alerts) > 0 && k.subject != SubjectGroup && k.subject != SubjectTopic
}

type alerts = []*alert.Alert

// kinds are checked and inhibited in this order, so a check can use the problems above it. The last one is the backstop.
var kinds = []kind{
	{name: cluster.KeyLostMetadata.Kind, rank: rankLostMetadata, check: (*detector).checkLostMetadata, sees: needsNothing, alerts: alerts{alert.MetadataLost},
		forbids: &prohibition{always: handover, reason: because("the cluster has lost its metadata")}},
	{name: "replaced cluster", rank: rankUnreachable, check: (*detector).checkReplaced, sees: needsNothing, alerts: alerts{alert.MetadataLost},
		forbids: nothing},
	{name: "other cluster", rank: rankUnreachable, check: (*detector).checkOtherCluster, sees: needsNothing, alerts: alerts{alert.ClusterReplaced},
		forbids: &prohibition{always: cluster.ForbidRestarts, reason: because("the configured addresses lead to another cluster")}},
	{name: "extra cluster", rank: rankUnreachable, check: (*detector).checkExtraClusters, sees: seesAddressCluster, alerts: alerts{alert.Degraded},
		forbids: &prohibition{always: cluster.ForbidRestarts, reason: because("a configured address leads to another cluster")}},
	{name: cluster.KeyEnsemble.Kind, subject: SubjectQuorum, rank: rankEnsemble, check: (*detector).checkEnsemble, sees: (*detector).seesEnsemble,
		alerts: alerts{alert.ZooKeeperQuorumLost, alert.ZooKeeperQuorumAtRisk, alert.StatusUnknown, alert.CollectorFailing}, culprits: missingServers,
		forbids: &prohibition{ifRecurring: handover, onlyIfCritical: true}},
	{name: "ensemble leaders", subject: SubjectQuorum, rank: rankEnsemble, check: (*detector).checkLeaders, sees: (*detector).seesServers,
		alerts: alerts{alert.ZooKeeperMultipleLeaders}, forbids: nothing},
	{name: "hidden ZooKeeper modes", subject: SubjectQuorum, check: (*detector).checkHiddenModes, sees: (*detector).seesServers,
		alerts: alerts{alert.CollectorFailing}, forbids: nothing},
	{name: "slow", subject: SubjectServer, rank: rankVoters, check: (*detector).checkSlowServers, sees: (*detector).seesServers,
		alerts: alerts{alert.ZooKeeperSlow}, forbids: nothing},
	{name: cluster.KeyController.Kind, subject: SubjectQuorum, rank: rankController, check: (*detector).checkController, sees: (*detector).seesController,
		alerts:      alerts{alert.NoController, alert.StatusUnknown},
		inhibitions: []inhibition{{by: alerts{alert.ZooKeeperQuorumLost}, when: needsZooKeeper}, {by: alerts{alert.Offline}, when: noBrokerIsLeft}},
		forbids:     &prohibition{ifRecurring: handover}},
	{name: cluster.KeyStaleEpoch.Kind, subject: SubjectQuorum, rank: rankController, check: (*detector).checkControllerEpoch, sees: seesEpoch,
		alerts:  alerts{alert.NoController},
		forbids: &prohibition{always: handover, reason: because(cluster.EpochOutdated)}},
	{name: cluster.KeyOutdated.Kind, rank: rankController, check: (*detector).checkOutdatedMetadata, sees: seesRegistry,
		alerts:      alerts{alert.MetadataOutdated},
		inhibitions: []inhibition{{by: alerts{alert.ZooKeeperQuorumLost}, onlyNew: true}},
		forbids:     &prohibition{always: leading, ifRecurring: handover}},
	{name: "missing metadata", subject: SubjectBroker, rank: rankController, check: eachBroker((*detector).checkMissingMetadata),
		sees: itsBroker(seesBrokerMetadata), alerts: alerts{alert.MetadataOutdated},
		inhibitions: []inhibition{{by: alerts{alert.NoController}, onlyNew: true}},
		forbids:     &prohibition{always: leading, ifRecurring: handover}},
	{name: cluster.KeyUnreachable.Kind, rank: rankUnreachable, check: (*detector).checkReachable, sees: (*detector).seesReachable,
		alerts: alerts{alert.ClusterUnreachable},
		inhibitions: []inhibition{
			{by: alerts{alert.Offline, alert.ManyBrokersDown, alert.BrokerDown}, when: noBrokerIsLeft},
			{by: alerts{alert.ZooKeeperQuorumLost}, when: keepsBrokersDown, asPart: true},
		},
		forbids: &prohibition{ifRecurring: handover}},
	{name: cluster.KeyBrokersDown.Kind, rank: rankBrokersDown, check: (*detector).checkBrokersDown, sees: seesRegistry,
		alerts: alerts{alert.ManyBrokersDown}, culprits: downBrokers,
		forbids: &prohibition{ifRecurring: leading | replicating | voting}},
	{name: cluster.KindBroker, subject: SubjectBroker, rank: rankBroker, check: eachBroker((*detector).checkBroker),
		sees: (*detector).seesBroker, alerts: alerts{alert.BrokerUnreachable, alert.BrokerDown, alert.UnderReplicated},
		inhibitions: []inhibition{
			{by: alerts{alert.ManyBrokersDown, alert.ClusterUnreachable}, when: isPartOfOutage, asPart: true},
			{by: alerts{alert.NoController}, when: isLostVoter, asPart: true},
		},
		forbids: &prohibition{always: leading, ifRecurring: replicating | voting}},
	{name: "address", rank: rankBroker, check: (*detector).checkAddresses, sees: (*detector).seesAddress, alerts: alerts{alert.CollectorFailing},
		forbids: &prohibition{always: leading}},
	{name: cluster.KeyVoters.Kind, subject: SubjectQuorum, rank: rankVoters, check: (*detector).checkQuorum, sees: (*detector).seesQuorum,
		alerts: alerts{alert.QuorumAtRisk}, culprits: missingVoters,
		inhibitions: []inhibition{{by: alerts{alert.BrokerDown, alert.BrokerUnreachable}, when: votersAreBrokers, asPart: true}},
		forbids:     &prohibition{ifRecurring: voting}},
	{name: cluster.KeyOffline.Kind, rank: rankPartitions, check: (*detector).checkOffline, sees: seesPartitions, alerts: alerts{alert.Offline},
		culprits: wholeCluster, forbids: nothing},
	{name: cluster.KeyReplicasLag.Kind, rank: rankPartitions, check: (*detector).checkLaggingReplicas, sees: seesPartitions,
		alerts: alerts{alert.UnderReplicated}, culprits: laggingBrokers,
		forbids: &prohibition{always: leading, ifRecurring: leading | replicating, isLag: true}},
	{name: cluster.KeyMinISR.Kind, rank: rankPartitions, check: (*detector).checkMinISR, sees: (*detector).seesMinISR, alerts: alerts{alert.UnderMinISR},
		forbids: nothing},
	{name: cluster.KeyImbalance.Kind, rank: rankImbalance, check: (*detector).checkImbalance, sees: seesPartitions,
		alerts: alerts{alert.LeadershipImbalanced}, culprits: electableBrokers, forbids: nothing},
	{name: cluster.KindLogDir, subject: SubjectBroker, rank: rankLogDir, check: eachBroker((*detector).checkLogDirs),
		sees: itsBroker((*detector).seesLogDirs), alerts: alerts{alert.LogDirOffline},
		forbids: &prohibition{always: leading, ifRecurring: replicating, stillServes: true}},
	{name: cluster.KindDisk, subject: SubjectBroker, rank: rankLogDir, check: eachBroker((*detector).checkDisks), sees: itsBroker((*detector).seesDisks),
		alerts:  alerts{alert.DiskFilling, alert.LogDirOffline},
		forbids: &prohibition{always: leading, stillServes: true}},
	{name: cluster.KindWrites, subject: SubjectBroker, rank: rankBroker, check: eachBroker((*detector).checkWrites),
		sees: itsBroker((*detector).seesWrites), alerts: alerts{alert.BrokerAcceptsNothing},
		forbids: &prohibition{always: leading, ifRecurring: replicating}},
	{name: cluster.KindNotReady, subject: SubjectBroker, rank: rankBroker, check: eachBroker((*detector).checkReady), sees: (*detector).seesReady,
		alerts:      alerts{alert.BrokerNotReady},
		inhibitions: []inhibition{{when: isOutOfService, asPart: true}, {by: alerts{alert.UnderMinISR}, when: waitsForFollowers, onlyNew: true}},
		forbids:     &prohibition{always: leading}},
	{name: cluster.KindSlowBroker, subject: SubjectBroker, rank: rankUnstable, check: eachBroker((*detector).checkSlowBroker),
		sees: itsBroker(seesResponse), alerts: alerts{alert.BrokerSlow},
		forbids: &prohibition{always: leading}},
	{name: "slow writes", rank: rankUnstable, check: (*detector).checkSlowWrites, sees: (*detector).seesSlowWrites,
		alerts: alerts{alert.WritesSlow}, culprits: slowLeaders,
		forbids: &prohibition{always: leading}},
	{name: "probe", check: (*detector).checkProbe, sees: (*detector).seesProbe, alerts: alerts{alert.CollectorFailing}, culprits: unprobedBrokers,
		forbids: nothing},
	{name: "stuck election", rank: rankImbalance, check: (*detector).checkStuckElection, sees: seesRegistry, alerts: alerts{alert.ElectionFailed},
		inhibitions: []inhibition{{by: alerts{alert.LeadershipImbalanced}}},
		forbids:     nothing},
	{name: "election", rank: rankImbalance, check: (*detector).checkElection, sees: needsNothing, alerts: alerts{alert.ElectionFailed},
		forbids: nothing},
	{name: "migration", rank: rankImbalance, check: (*detector).checkMigration, sees: seesMigration, alerts: alerts{alert.MigrationStalled},
		forbids: nothing},
	{name: "deletions", rank: rankImbalance, check: (*detector).checkDeletions, sees: (*detector).seesDeletions, forbids: nothing},
	{name: "skew", rank: rankImbalance, check: (*detector).checkSkew, sees: seesAssignment, alerts: alerts{alert.LeadershipImbalanced},
		forbids: nothing},
	{name: "empty brokers", rank: rankImbalance, check: (*detector).checkEmptyBrokers, sees: seesPartitions, forbids: nothing},
	{name: cluster.KeyDataLoss.Kind, rank: rankDataLoss, check: (*detector).checkDataLoss, sees: needsNothing, alerts: alerts{alert.UncleanElection},
		forbids: nothing},
	{name: cluster.KindRegistrations, subject: SubjectBroker, rank: rankUnstable, check: eachBroker((*detector).checkRegistrations), sees: needsNothing,
		alerts:  alerts{alert.BrokerFlapping},
		forbids: &prohibition{always: leading, stillServes: true, isFlapping: true}},
	{name: cluster.KindISR, subject: SubjectBroker, rank: rankUnstable, check: eachBroker((*detector).checkISRs), sees: needsNothing,
		alerts:  alerts{alert.ISRFlapping},
		forbids: &prohibition{always: leading, stillServes: true, isFlapping: true, isLag: true}},
	{name: cluster.KindElections, subject: SubjectQuorum, rank: rankVoters, check: (*detector).checkTerms, sees: needsNothing,
		alerts:  alerts{alert.ControllerFlapping},
		forbids: &prohibition{always: handover, reason: whoKeepsChanging}},
	{name: "endless roll", rank: rankUnstable, check: (*detector).checkEndlessRoll, sees: needsNothing,
		alerts: alerts{alert.BrokerFlapping, alert.ControllerFlapping}, forbids: nothing},
	{name: "maintenance", rank: rankUnreachable, check: (*detector).checkMaintenance, sees: needsNothing, forbids: nothing},
	{name: cluster.KindGroup, subject: SubjectGroup, rank: rankGroup, check: (*detector).checkGroups, sees: (*detector).seesGroup,
		alerts:  alerts{alert.Lagging, alert.WillLoseMessages, alert.LostMessages, alert.MembersMissing},
		forbids: nothing},
	{name: "silent", subject: SubjectTopic, rank: rankGroup, check: (*detector).checkSilentTopics, sees: (*detector).seesTraffic,
		alerts:      alerts{alert.TopicSilent},
		inhibitions: []inhibition{{by: alerts{alert.ClusterUnreachable, alert.UnderMinISR, alert.Offline, alert.NoController}, when: rejectsWrites, onlyNew: true}},
		forbids:     nothing},
	{name: "unexpected messages", subject: SubjectTopic, rank: rankGroup, check: (*detector).checkUnexpectedMessages, sees: (*detector).seesTraffic,
		alerts: alerts{alert.UnexpectedMessages}, forbids: nothing},
	{name: "idle", rank: rankGroup, check: (*detector).checkIdle, sees: (*detector).seesIdle, alerts: alerts{alert.TopicSilent}, forbids: nothing},
	{name: "unwatched mirror", subject: SubjectTopic, check: (*detector).checkMirrors, sees: seesMetadata, forbids: nothing},
	{name: "topic objective", check: (*detector).checkTopicObjectives, sees: seesMetadata, alerts: alerts{alert.Degraded}, forbids: nothing},
	{name: "group objective", check: groupObjectives.check, sees: groupObjectives.sees, forbids: nothing},
	{name: "unmatched group owner", check: groupOwners.check, sees: groupOwners.sees, forbids: nothing},
	{name: "unmatched topic owner", check: topicOwners.check, sees: topicOwners.sees, forbids: nothing},
	{name: "unmatched topic config", check: topicConfigs.check, sees: topicConfigs.sees, forbids: nothing},
	{name: "certificate", rank: rankUnstable, check: (*detector).checkCertificates, sees: (*detector).seesCertificates,
		alerts: alerts{alert.CertificateExpiring}, forbids: nothing},
	{name: "denial", check: (*detector).checkDenials, sees: (*detector).seesDenial, alerts: alerts{alert.CollectorFailing}, forbids: nothing},
	{name: "hidden topics", check: (*detector).checkPermissions, sees: seesGroups, alerts: alerts{alert.CollectorFailing}, forbids: nothing},
	{name: "dns", check: (*detector).checkDNS, sees: needsNothing, alerts: alerts{alert.Degraded}, forbids: nothing},
	{name: "local", check: (*detector).checkLocal, sees: needsNothing, alerts: alerts{alert.CollectorFailing}, forbids: nothing},
	{name: "source", check: (*detector).checkSources, sees: (*detector).seesSource, alerts: alerts{alert.CollectorFailing, alert.StatusUnknown},
		inhibitions: []inhibition{{by: alerts{alert.ZooKeeperQuorumLost, alert.NoController, alert.StatusUnknown}, when: needsQuorum}},
		forbids:     &prohibition{ifRecurring: handover, onlyIfCritical: true}},
	{name: cluster.KindFault, check: (*detector).checkFaults, sees: (*detector).seesFault, alerts: alerts{alert.CollectorFailing},
		inhibitions: []inhibition{{by: alerts{alert.BrokerDown, alert.BrokerUnreachable}, when: isAtBroker}},
		forbids:     nothing},
	{name: "bootstrap address", check: (*detector).checkBootstrap, sees: (*detector).seesAnyBroker, alerts: alerts{alert.BrokerUnreachable},
		inhibitions: []inhibition{{by: alerts{alert.ClusterUnreachable}}},
		forbids:     nothing},
	{name: "unconfirmed", check: (*detector).checkUnconfirmed, sees: seesMetadata, alerts: alerts{alert.NoController, alert.Degraded}, forbids: nothing},
	{name: "skipped groups", check: (*detector).checkSkippedGroups, sees: seesGroups, alerts: alerts{alert.CollectorFailing}, forbids: nothing},
	{name: "component", check: (*detector).checkComponents, sees: seesComponents, alerts: alerts{alert.Degraded}, forbids: nothing},
	{name: "status", check: (*detector).checkStatus, sees: (*detector).seesStatus, alerts: alerts{alert.StatusUnknown},
		inhibitions: []inhibition{
			{by: alerts{alert.ClusterUnreachable, alert.ZooKeeperQuorumLost, alert.NoController, alert.StatusUnknown}},
			{by: alerts{alert.Offline, alert.ManyBrokersDown}, when: noBrokerIsLeft},
			{when: isCritical, asPart: true},
		},
		forbids: &prohibition{ifRecurring: handover}},
}

// riskKind is the kind of all findings of risk checks.
var riskKind = kind{name: cluster.KindRisk, subject: SubjectRisk, sees: needsNothing, forbids: nothing}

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

// Subject is what has a problem. The key of the problem names the ZooKeeper server, broker, group, topic or risk.
type Subject uint8

// The subjects. SubjectQuorum is the ZooKeeper ensemble or the controllers.
const (
	SubjectCluster Subject = iota
	SubjectQuorum
	SubjectServer
	SubjectBroker
	SubjectGroup
	SubjectTopic
	SubjectRisk
)

// namedSubjects have a page each, below a path, a placeholder in runbooks, and maybe a setting that excludes them.
var namedSubjects = map[Subject]struct{ path, placeholder, exclusion string }{
	SubjectBroker: {"/brokers/", "BROKER", ""},
	SubjectGroup:  {"/groups/", "GROUP", "groups.exclude"},
	SubjectTopic:  {"/topics/", "TOPIC", "topics.exclude"},
}

// Placeholder returns what stands for the name of the subject in runbooks, or "".
func (s Subject) Placeholder() string { return namedSubjects[s].placeholder }

// SubjectOf returns what has a problem.
func SubjectOf(key cluster.ProblemKey) Subject { return kindOf(key).subject }

// ConcernsAllOwners reports whether a problem stays visible in every owner's view, as a broker outage does.
func ConcernsAllOwners(key cluster.ProblemKey) bool {
	subject := SubjectOf(key)
	return subject != SubjectGroup && subject != SubjectTopic
}

// OwnerOf returns the owner of a problem's group or topic, or "".
func OwnerOf(s *cluster.Snapshot, key cluster.ProblemKey) string {
	switch SubjectOf(key) {
	case SubjectGroup:
		return s.Owners.Groups[key.Subject]
	case SubjectTopic:
		return s.Owners.Topics[key.Subject]
	default:
		return ""
	}
}

// OfTopics returns the problems with the traffic of topics, by topic.
func OfTopics(s *cluster.Snapshot) map[string]*cluster.Problem {
	all := map[string]*cluster.Problem{}
	for i := range s.Problems {
		if p := &s.Problems[i]; SubjectOf(p.Key) == SubjectTopic {
			all[p.Subject] = p
		}
	}
	return all
}

// Of returns the current problems of a subject, the most important first. The quorum has no name, and includes its
// servers.
func Of(s *cluster.Snapshot, subject Subject, name string) []cluster.Problem {
	if subject == SubjectBroker {
		return s.BrokerProblems(brokerID(name))
	}
	return slices.DeleteFunc(slices.Clone(s.Problems), func(p cluster.Problem) bool {
		if subject == SubjectQuorum {
			return SubjectOf(p.Key) != SubjectQuorum && SubjectOf(p.Key) != SubjectServer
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

// kindOf returns the kind of a problem. One that a newer release has stored ends with the first poll.
func kindOf(key cluster.ProblemKey) *kind {
	if i := slices.IndexFunc(kinds, func(k kind) bool { return k.name == key.Kind }); i >= 0 {
		return &kinds[i]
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
	if k.subject != SubjectCluster && k.subject != SubjectRisk {
		p.Subject = p.Key.Subject
	}
	if k.subject == SubjectBroker {
		p.Brokers = []int32{brokerID(p.Subject)}
	}
}

func brokerID(subject string) int32 {
	id, _ := strconv.ParseInt(subject, 10, 32)
	return int32(id)
}

func eachBroker(check func(*detector, *cluster.Broker)) func(*detector) {
	return func(d *detector) {
		for i := range d.snapshot.Brokers {
			check(d, &d.snapshot.Brokers[i])
		}
	}
}

// itsBroker asks about the broker of a problem. The snapshot lacks a broker that was removed.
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

func seesRegistry(d *detector, _ *cluster.Problem) bool   { return d.snapshot.Registrations.OK() }
func seesMetadata(d *detector, _ *cluster.Problem) bool   { return d.snapshot.Metadata.OK() }
func seesPartitions(d *detector, _ *cluster.Problem) bool { return d.partitionsKnown() }
func seesGroups(d *detector, _ *cluster.Problem) bool     { return d.snapshot.Groups.OK() }
func seesComponents(d *detector, _ *cluster.Problem) bool { return d.snapshot.Components != nil }

func seesEpoch(d *detector, _ *cluster.Problem) bool {
	return d.snapshot.Metadata.OK() && !d.snapshot.EpochUnchecked
}

func seesAssignment(d *detector, _ *cluster.Problem) bool {
	return d.snapshot.Summary != nil && d.snapshot.Summary.AssignmentKnown
}
