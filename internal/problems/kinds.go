package problems

import "github.com/evenkeel/evenkeel/internal/cluster"

// Keys of the problems that a cluster can have only once.
var (
	keyEnsemble      = cluster.ProblemKey{Kind: cluster.KindEnsemble}
	keyLeaders       = cluster.ProblemKey{Kind: cluster.KindLeaders}
	keyHiddenModes   = cluster.ProblemKey{Kind: cluster.KindHiddenModes}
	keyUnreachable   = cluster.ProblemKey{Kind: cluster.KindUnreachable}
	keyController    = cluster.ProblemKey{Kind: cluster.KindController}
	keyVoters        = cluster.ProblemKey{Kind: cluster.KindVoters}
	keyBrokersDown   = cluster.ProblemKey{Kind: cluster.KindBrokersDown}
	keyOffline       = cluster.ProblemKey{Kind: cluster.KindOffline}
	keyReplicasLag   = cluster.ProblemKey{Kind: cluster.KindReplicasLag}
	keyMinISR        = cluster.ProblemKey{Kind: cluster.KindMinISR}
	keyDataLoss      = cluster.ProblemKey{Kind: cluster.KindDataLoss}
	keyImbalance     = cluster.ProblemKey{Kind: cluster.KindImbalance}
	keyElection      = cluster.ProblemKey{Kind: cluster.KindElection}
	keyStuckElection = cluster.ProblemKey{Kind: cluster.KindStuckElection}
	keyDeletions     = cluster.ProblemKey{Kind: cluster.KindDeletions}
	keySkew          = cluster.ProblemKey{Kind: cluster.KindSkew}
	keyProbe         = cluster.ProblemKey{Kind: cluster.KindProbe}
	keySlowWrites    = cluster.ProblemKey{Kind: cluster.KindSlowWrites}
	keyHiddenTopics  = cluster.ProblemKey{Kind: cluster.KindHiddenTopics}
	keyUnconfirmed   = cluster.ProblemKey{Kind: cluster.KindUnconfirmed}
	keySkippedGroups = cluster.ProblemKey{Kind: cluster.KindSkippedGroups}
	keyStatus        = cluster.ProblemKey{Kind: cluster.KindStatus}
	keyLocal         = cluster.ProblemKey{Kind: cluster.KindLocal}
)

// Ranks sort problems with the same severity.
const (
	rankUnreachable uint8 = iota + 1
	rankEnsemble
	rankController
	rankBrokersDown
	rankBrokerDown
	rankBroker // unreachable, but registered
	rankVoters
	rankLogDir
	rankPartitions
	rankDataLoss
	rankGroup
	rankUnstable
	rankImbalance
	rankSource
)

// ranks contains the rank of each kind. A problem may set another one, as a broker that is down does.
var ranks = map[cluster.ProblemKind]uint8{
	cluster.KindUnreachable:   rankUnreachable,
	cluster.KindEnsemble:      rankEnsemble,
	cluster.KindLeaders:       rankEnsemble,
	cluster.KindController:    rankController,
	cluster.KindBrokersDown:   rankBrokersDown,
	cluster.KindBroker:        rankBroker,
	cluster.KindSharedAddress: rankBroker,
	cluster.KindWrites:        rankBroker,
	cluster.KindVoters:        rankVoters,
	cluster.KindSlowServer:    rankVoters,
	cluster.KindLogDir:        rankLogDir,
	cluster.KindDisk:          rankLogDir,
	cluster.KindOffline:       rankPartitions,
	cluster.KindReplicasLag:   rankPartitions,
	cluster.KindMinISR:        rankPartitions,
	cluster.KindDataLoss:      rankDataLoss,
	cluster.KindGroup:         rankGroup,
	cluster.KindRegistrations: rankUnstable,
	cluster.KindISR:           rankUnstable,
	cluster.KindSlowWrites:    rankUnstable,
	cluster.KindCertificate:   rankUnstable,
	cluster.KindImbalance:     rankImbalance,
	cluster.KindElection:      rankImbalance,
	cluster.KindStuckElection: rankImbalance,
	cluster.KindDeletions:     rankImbalance,
	cluster.KindSkew:          rankImbalance,
	cluster.KindProbe:         rankSource,
	cluster.KindSource:        rankSource,
	cluster.KindFault:         rankSource,
	cluster.KindBootstrap:     rankSource,
	cluster.KindUnconfirmed:   rankSource,
	cluster.KindSkippedGroups: rankSource,
	cluster.KindStatus:        rankSource,
	cluster.KindComponent:     rankSource,
	cluster.KindLocal:         rankSource,
	cluster.KindHiddenTopics:  rankSource,
	cluster.KindHiddenModes:   rankSource,
}
