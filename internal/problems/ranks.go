package problems

import "github.com/evenkeel/evenkeel/internal/cluster"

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
	cluster.KeyUnreachable.Kind:   rankUnreachable,
	cluster.KeyEnsemble.Kind:      rankEnsemble,
	cluster.KeyLeaders.Kind:       rankEnsemble,
	cluster.KeyController.Kind:    rankController,
	cluster.KeyOutdated.Kind:      rankController,
	cluster.KeyBrokersDown.Kind:   rankBrokersDown,
	cluster.KindBroker:            rankBroker,
	cluster.KindSharedAddress:     rankBroker,
	cluster.KindWrites:            rankBroker,
	cluster.KeyVoters.Kind:        rankVoters,
	cluster.KindSlowServer:        rankVoters,
	cluster.KindLogDir:            rankLogDir,
	cluster.KindDisk:              rankLogDir,
	cluster.KeyOffline.Kind:       rankPartitions,
	cluster.KeyReplicasLag.Kind:   rankPartitions,
	cluster.KeyMinISR.Kind:        rankPartitions,
	cluster.KeyDataLoss.Kind:      rankDataLoss,
	cluster.KindGroup:             rankGroup,
	cluster.KindRegistrations:     rankUnstable,
	cluster.KindISR:               rankUnstable,
	cluster.KeySlowWrites.Kind:    rankUnstable,
	cluster.KindCertificate:       rankUnstable,
	cluster.KeyImbalance.Kind:     rankImbalance,
	cluster.KeyElection.Kind:      rankImbalance,
	cluster.KeyStuckElection.Kind: rankImbalance,
	cluster.KeyDeletions.Kind:     rankImbalance,
	cluster.KeySkew.Kind:          rankImbalance,
	cluster.KeyProbe.Kind:         rankSource,
	cluster.KindSource:            rankSource,
	cluster.KindFault:             rankSource,
	cluster.KindBootstrap:         rankSource,
	cluster.KeyUnconfirmed.Kind:   rankSource,
	cluster.KeySkippedGroups.Kind: rankSource,
	cluster.KeyStatus.Kind:        rankSource,
	cluster.KindComponent:         rankSource,
	cluster.KeyLocal.Kind:         rankSource,
	cluster.KeyHiddenTopics.Kind:  rankSource,
	cluster.KeyHiddenModes.Kind:   rankSource,
}
