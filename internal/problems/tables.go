package problems

import (
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// quorumKinds are the problems that keep the cluster from changing its metadata. They can explain all others.
var quorumKinds = kindTable{
	{
		name: cluster.KeyLostMetadata.Kind, rank: rankLostMetadata,
		check: (*detector).checkLostMetadata, sees: needsNothing,
		alerts:  alerts{alert.MetadataLost},
		forbids: &prohibition{always: handover, reason: because("the cluster has lost its metadata")},
	},
	{
		name: "replaced cluster", rank: rankUnreachable,
		check: (*detector).checkReplaced, sees: needsNothing,
		alerts:  alerts{alert.MetadataLost},
		forbids: nothing,
	},
	{
		name: "other cluster", rank: rankUnreachable,
		check: (*detector).checkOtherCluster, sees: needsNothing,
		alerts:  alerts{alert.ClusterReplaced},
		forbids: &prohibition{always: cluster.ForbidRestarts, reason: because("the configured addresses lead to another cluster")},
	},
	{
		name: "extra cluster", rank: rankUnreachable,
		check: (*detector).checkExtraClusters, sees: seesAddressCluster,
		alerts:  alerts{alert.Degraded},
		forbids: &prohibition{always: cluster.ForbidRestarts, reason: because("a configured address leads to another cluster")},
	},
	{
		name: cluster.KeyEnsemble.Kind, subject: cluster.SubjectQuorum, rank: rankEnsemble,
		check: (*detector).checkEnsemble, sees: (*detector).seesEnsemble, culprits: missingServers,
		alerts:  alerts{alert.ZooKeeperQuorumLost, alert.ZooKeeperQuorumAtRisk, alert.StatusUnknown, alert.CollectorFailing},
		forbids: &prohibition{ifRecurring: handover, onlyIfCritical: true},
	},
	{
		name: "ensemble leaders", subject: cluster.SubjectQuorum, rank: rankEnsemble,
		check: (*detector).checkLeaders, sees: (*detector).seesServers,
		alerts:  alerts{alert.ZooKeeperMultipleLeaders},
		forbids: nothing,
	},
	{
		name: "hidden ZooKeeper modes", subject: cluster.SubjectQuorum,
		check: (*detector).checkHiddenModes, sees: (*detector).seesServers,
		alerts:  alerts{alert.CollectorFailing},
		forbids: nothing,
	},
	{
		name: "slow", subject: cluster.SubjectServer, rank: rankVoters,
		check: (*detector).checkSlowServers, sees: (*detector).seesServers,
		alerts:  alerts{alert.ZooKeeperSlow},
		forbids: nothing,
	},
	{
		name: cluster.KeyController.Kind, subject: cluster.SubjectQuorum, rank: rankController,
		check: (*detector).checkController, sees: (*detector).seesController,
		alerts: alerts{alert.NoController, alert.StatusUnknown},
		inhibitions: []inhibition{
			{by: alerts{alert.ZooKeeperQuorumLost}, when: needsZooKeeper},
			{by: alerts{alert.Offline}, when: noBrokerIsLeft},
		},
		forbids: &prohibition{ifRecurring: handover},
	},
	{
		name: cluster.KeyStaleEpoch.Kind, subject: cluster.SubjectQuorum, rank: rankController,
		check: (*detector).checkControllerEpoch, sees: seesEpoch,
		alerts:  alerts{alert.NoController},
		forbids: &prohibition{always: handover, reason: because(cluster.EpochOutdated)},
	},
	{
		name: cluster.KeyOutdated.Kind, rank: rankController,
		check: (*detector).checkOutdatedMetadata, sees: seesRegistry,
		alerts:      alerts{alert.MetadataOutdated},
		inhibitions: []inhibition{{by: alerts{alert.ZooKeeperQuorumLost}, onlyNew: true}},
		forbids:     &prohibition{always: cluster.ForbidLeading, ifRecurring: handover},
	},
	{
		name: "missing metadata", subject: cluster.SubjectBroker, rank: rankController,
		check: eachBroker((*detector).checkMissingMetadata), sees: itsBroker(seesBrokerMetadata),
		alerts:      alerts{alert.MetadataOutdated},
		inhibitions: []inhibition{{by: alerts{alert.NoController}, onlyNew: true}},
		forbids:     &prohibition{always: cluster.ForbidLeading, ifRecurring: handover},
	},
}

// voterKinds are the problems of a quorum that still works. A broker that is down can explain them.
var voterKinds = kindTable{
	{
		name: cluster.KeyVoters.Kind, subject: cluster.SubjectQuorum, rank: rankVoters,
		check: (*detector).checkQuorum, sees: (*detector).seesQuorum, culprits: missingVoters,
		finish: (*detector).withoutQuorumRisk,
		alerts: alerts{alert.QuorumAtRisk},
		inhibitions: []inhibition{
			{by: alerts{alert.BrokerDown, alert.BrokerUnreachable}, when: votersAreBrokers, asPart: true},
		},
		forbids: &prohibition{ifRecurring: cluster.ForbidVoting},
	},
	{
		name: "migration", rank: rankImbalance,
		check: (*detector).checkMigration, sees: seesMigration,
		alerts:  alerts{alert.MigrationStalled},
		forbids: nothing,
	},
	{
		name: cluster.KindElections, subject: cluster.SubjectQuorum, rank: rankVoters,
		check: (*detector).checkTerms, sees: needsNothing,
		alerts:  alerts{alert.ControllerFlapping},
		forbids: &prohibition{always: handover, reason: whoKeepsChanging},
	},
}

// livenessKinds are the problems of brokers that are down or unreachable.
var livenessKinds = kindTable{
	{
		name: cluster.KeyUnreachable.Kind, rank: rankUnreachable,
		check: (*detector).checkReachable, sees: (*detector).seesReachable,
		alerts: alerts{alert.ClusterUnreachable},
		inhibitions: []inhibition{
			{by: alerts{alert.Offline, alert.ManyBrokersDown, alert.BrokerDown}, when: noBrokerIsLeft},
			{by: alerts{alert.ZooKeeperQuorumLost}, when: keepsBrokersDown, asPart: true},
		},
		forbids: &prohibition{ifRecurring: handover},
	},
	{
		name: cluster.KeyBrokersDown.Kind, rank: rankBrokersDown,
		check: (*detector).checkBrokersDown, sees: seesRegistry, culprits: downBrokers,
		alerts:  alerts{alert.ManyBrokersDown},
		forbids: &prohibition{ifRecurring: cluster.ForbidLeading | cluster.ForbidReplicas | cluster.ForbidVoting},
	},
	{
		name: cluster.KindBroker, subject: cluster.SubjectBroker, rank: rankBroker,
		check: eachBroker((*detector).checkBroker), sees: (*detector).seesBroker,
		refine: (*detector).addStartOrders,
		alerts: alerts{alert.BrokerUnreachable, alert.BrokerDown, alert.UnderReplicated},
		inhibitions: []inhibition{
			{by: alerts{alert.ManyBrokersDown, alert.ClusterUnreachable}, when: isPartOfOutage, asPart: true},
			{by: alerts{alert.NoController}, when: isLostVoter, asPart: true},
		},
		forbids: &prohibition{always: cluster.ForbidLeading, ifRecurring: cluster.ForbidReplicas | cluster.ForbidVoting},
	},
	{
		name: "address", rank: rankBroker,
		check: (*detector).checkAddresses, sees: (*detector).seesAddress,
		alerts:  alerts{alert.CollectorFailing},
		forbids: &prohibition{always: cluster.ForbidLeading},
	},
}

// healthKinds are the problems of brokers that are running, and of their restarts.
var healthKinds = kindTable{
	{
		name: cluster.KindLogDir, subject: cluster.SubjectBroker, rank: rankLogDir,
		check: eachBroker((*detector).checkLogDirs), sees: itsBroker((*detector).seesLogDirs),
		alerts:  alerts{alert.LogDirOffline},
		forbids: &prohibition{always: cluster.ForbidLeading, ifRecurring: cluster.ForbidReplicas, stillServes: true},
	},
	{
		name: cluster.KindDisk, subject: cluster.SubjectBroker, rank: rankLogDir,
		check: eachBroker((*detector).checkDisks), sees: itsBroker((*detector).seesDisks),
		alerts:  alerts{alert.DiskFilling, alert.LogDirOffline},
		forbids: &prohibition{always: cluster.ForbidLeading, stillServes: true},
	},
	{
		name: cluster.KindWrites, subject: cluster.SubjectBroker, rank: rankBroker,
		check: eachBroker((*detector).checkWrites), sees: itsBroker((*detector).seesWrites),
		alerts:  alerts{alert.BrokerAcceptsNothing},
		forbids: &prohibition{always: cluster.ForbidLeading, ifRecurring: cluster.ForbidReplicas},
	},
	{
		name: cluster.KindNotReady, subject: cluster.SubjectBroker, rank: rankBroker,
		check: eachBroker((*detector).checkReady), sees: (*detector).seesReady,
		alerts: alerts{alert.BrokerNotReady},
		inhibitions: []inhibition{
			{when: isOutOfService, asPart: true},
			{by: alerts{alert.UnderMinISR}, when: waitsForFollowers, onlyNew: true},
		},
		forbids: &prohibition{always: cluster.ForbidLeading},
	},
	{
		name: cluster.KindSlowBroker, subject: cluster.SubjectBroker, rank: rankUnstable,
		check: eachBroker((*detector).checkSlowBroker), sees: itsBroker(seesResponse),
		alerts:  alerts{alert.BrokerSlow},
		forbids: &prohibition{always: cluster.ForbidLeading},
	},
	{
		name: "slow writes", rank: rankUnstable,
		check: (*detector).checkSlowWrites, sees: (*detector).seesSlowWrites, culprits: slowLeaders,
		alerts:  alerts{alert.WritesSlow},
		forbids: &prohibition{always: cluster.ForbidLeading},
	},
	{
		name:  "probe",
		check: (*detector).checkProbe, sees: (*detector).seesProbe, culprits: unprobedBrokers,
		alerts:  alerts{alert.CollectorFailing},
		forbids: nothing,
	},
	{
		name: cluster.KindRegistrations, subject: cluster.SubjectBroker, rank: rankUnstable,
		check: eachBroker((*detector).checkRegistrations), sees: needsNothing,
		alerts:  alerts{alert.BrokerFlapping},
		forbids: &prohibition{always: cluster.ForbidLeading, stillServes: true, isFlapping: true},
	},
	{
		name: "endless roll", rank: rankUnstable,
		check: (*detector).checkEndlessRoll, sees: needsNothing,
		alerts:  alerts{alert.BrokerFlapping, alert.ControllerFlapping},
		forbids: nothing,
	},
	{
		name: "maintenance", rank: rankUnreachable,
		check: (*detector).checkMaintenance, sees: needsNothing,
		forbids: nothing,
	},
	{
		name: "certificate", rank: rankUnstable,
		check: (*detector).checkCertificates, sees: (*detector).seesCertificates,
		alerts:  alerts{alert.CertificateExpiring},
		forbids: nothing,
	},
}

// replicationKinds are the problems of partitions that no failed broker explains.
var replicationKinds = kindTable{
	{
		name: cluster.KeyOffline.Kind, rank: rankPartitions,
		check: (*detector).checkOffline, sees: seesPartitions, culprits: wholeCluster,
		alerts:  alerts{alert.Offline},
		forbids: nothing,
	},
	{
		name: cluster.KeyReplicasLag.Kind, rank: rankPartitions,
		check: (*detector).checkLaggingReplicas, sees: seesPartitions, culprits: laggingBrokers,
		alerts:  alerts{alert.UnderReplicated},
		forbids: &prohibition{always: cluster.ForbidLeading, ifRecurring: cluster.ForbidLeading | cluster.ForbidReplicas, isLag: true},
	},
	{
		name: cluster.KeyMinISR.Kind, rank: rankPartitions,
		check: (*detector).checkMinISR, sees: (*detector).seesMinISR,
		alerts:  alerts{alert.UnderMinISR},
		forbids: nothing,
	},
	{
		name: cluster.KindISR, subject: cluster.SubjectBroker, rank: rankUnstable,
		check: eachBroker((*detector).checkISRs), sees: needsNothing,
		alerts:  alerts{alert.ISRFlapping},
		forbids: &prohibition{always: cluster.ForbidLeading, stillServes: true, isFlapping: true, isLag: true},
	},
}

// leaderKinds are the problems with the distribution and the election of partition leaders.
var leaderKinds = kindTable{
	{
		name: cluster.KeyImbalance.Kind, rank: rankImbalance,
		check: (*detector).checkImbalance, sees: seesPartitions, culprits: electableBrokers,
		alerts:  alerts{alert.LeadershipImbalanced},
		forbids: nothing,
	},
	{
		name: "stuck election", rank: rankImbalance,
		check: (*detector).checkStuckElection, sees: seesRegistry,
		alerts:      alerts{alert.ElectionFailed},
		inhibitions: []inhibition{{by: alerts{alert.LeadershipImbalanced}}},
		forbids:     nothing,
	},
	{
		name: "election", rank: rankImbalance,
		check: (*detector).checkElection, sees: needsNothing,
		alerts:  alerts{alert.ElectionFailed},
		forbids: nothing,
	},
	{
		name: "skew", rank: rankImbalance,
		check: (*detector).checkSkew, sees: seesAssignment,
		alerts:  alerts{alert.LeadershipImbalanced},
		forbids: nothing,
	},
	{
		name: "empty brokers", rank: rankImbalance,
		check: (*detector).checkEmptyBrokers, sees: seesPartitions,
		forbids: nothing,
	},
	{
		name: cluster.KeyDataLoss.Kind, rank: rankDataLoss,
		check: (*detector).checkDataLoss, sees: needsNothing,
		alerts:  alerts{alert.UncleanElection},
		forbids: nothing,
	},
}

// groupKinds are the problems of consumer groups and topics.
var groupKinds = kindTable{
	{
		name: "deletions", rank: rankImbalance,
		check: (*detector).checkDeletions, sees: (*detector).seesDeletions,
		forbids: nothing,
	},
	{
		name: cluster.KindGroup, subject: cluster.SubjectGroup, rank: rankGroup,
		check: (*detector).checkGroups, sees: (*detector).seesGroup,
		refine:  refineGroups,
		alerts:  alerts{alert.Lagging, alert.WillLoseMessages, alert.LostMessages, alert.MembersMissing},
		forbids: nothing,
	},
	{
		name: "silent", subject: cluster.SubjectTopic, rank: rankGroup,
		check: (*detector).checkSilentTopics, sees: (*detector).seesTraffic,
		alerts: alerts{alert.TopicSilent},
		inhibitions: []inhibition{
			{by: alerts{alert.ClusterUnreachable, alert.UnderMinISR, alert.Offline, alert.NoController}, when: rejectsWrites, onlyNew: true},
		},
		forbids: nothing,
	},
	{
		name: "unexpected messages", subject: cluster.SubjectTopic, rank: rankGroup,
		check: (*detector).checkUnexpectedMessages, sees: (*detector).seesTraffic,
		alerts:  alerts{alert.UnexpectedMessages},
		forbids: nothing,
	},
	{
		name: "idle", rank: rankGroup,
		check: (*detector).checkIdle, sees: (*detector).seesIdle,
		alerts:  alerts{alert.TopicSilent},
		forbids: nothing,
	},
	{
		name: "unwatched mirror", subject: cluster.SubjectTopic,
		check: (*detector).checkMirrors, sees: seesMetadata,
		forbids: nothing,
	},
	{
		name:  "topic objective",
		check: (*detector).checkTopicObjectives, sees: seesMetadata,
		alerts:  alerts{alert.Degraded},
		forbids: nothing,
	},
	{
		name:  "group objective",
		check: groupObjectives.check, sees: groupObjectives.sees,
		forbids: nothing,
	},
	{name: "unmatched group owner", check: groupOwners.check, sees: groupOwners.sees, forbids: nothing},
	{name: "unmatched topic owner", check: topicOwners.check, sees: topicOwners.sees, forbids: nothing},
	{
		name:  "unmatched topic config",
		check: topicConfigs.check, sees: topicConfigs.sees,
		forbids: nothing,
	},
}

// selfKinds are the problems that keep evenkeel from doing its job. The last one is the backstop for all subjects.
var selfKinds = kindTable{
	{
		name:  "denial",
		check: (*detector).checkDenials, sees: (*detector).seesDenial,
		alerts:  alerts{alert.CollectorFailing},
		forbids: nothing,
	},
	{
		name:  "hidden topics",
		check: (*detector).checkPermissions, sees: seesGroups,
		alerts:  alerts{alert.CollectorFailing},
		forbids: nothing,
	},
	{
		name:  "dns",
		check: (*detector).checkDNS, sees: needsNothing,
		alerts:  alerts{alert.Degraded},
		forbids: nothing,
	},
	{
		name:  "local",
		check: (*detector).checkLocal, sees: needsNothing,
		alerts:  alerts{alert.CollectorFailing},
		forbids: nothing,
	},
	{
		name:  "source",
		check: (*detector).checkSources, sees: (*detector).seesSource,
		alerts: alerts{alert.CollectorFailing, alert.StatusUnknown},
		inhibitions: []inhibition{
			{by: alerts{alert.ZooKeeperQuorumLost, alert.NoController, alert.StatusUnknown}, when: needsQuorum},
		},
		forbids: &prohibition{ifRecurring: handover, onlyIfCritical: true},
	},
	{
		name:  cluster.KindFault,
		check: (*detector).checkFaults, sees: (*detector).seesFault,
		alerts:      alerts{alert.CollectorFailing},
		inhibitions: []inhibition{{by: alerts{alert.BrokerDown, alert.BrokerUnreachable}, when: isAtBroker}},
		forbids:     nothing,
	},
	{
		name:  "bootstrap address",
		check: (*detector).checkBootstrap, sees: (*detector).seesAnyBroker,
		alerts:      alerts{alert.BrokerUnreachable},
		inhibitions: []inhibition{{by: alerts{alert.ClusterUnreachable}}},
		forbids:     nothing,
	},
	{
		name:  "unconfirmed",
		check: (*detector).checkUnconfirmed, sees: seesMetadata,
		alerts:  alerts{alert.NoController, alert.Degraded},
		forbids: nothing,
	},
	{
		name:  "skipped groups",
		check: (*detector).checkSkippedGroups, sees: seesGroups,
		alerts:  alerts{alert.CollectorFailing},
		forbids: nothing,
	},
	{
		name:  "component",
		check: (*detector).checkComponents, sees: seesComponents,
		alerts:  alerts{alert.Degraded},
		forbids: nothing,
	},
	{
		name:  "status",
		check: (*detector).checkStatus, sees: (*detector).seesStatus,
		alerts: alerts{alert.StatusUnknown},
		inhibitions: []inhibition{
			{by: alerts{alert.ClusterUnreachable, alert.ZooKeeperQuorumLost, alert.NoController, alert.StatusUnknown}},
			{by: alerts{alert.Offline, alert.ManyBrokersDown}, when: noBrokerIsLeft},
			{when: isCritical, asPart: true},
		},
		forbids: &prohibition{ifRecurring: handover},
	},
}
