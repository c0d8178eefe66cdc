package problems

import (
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems/detect"
)

// kinds are the problems that keep evenkeel from doing its job. The last one is the backstop for all subjects.
var kinds = detect.Table{
	{
		Name:  "denial",
		Check: checkDenials, Sees: seesDenial,
		Alerts:  detect.Alerts{alert.CollectorFailing},
		Forbids: detect.ForbidsNothing,
	},
	{
		Name:  "hidden topics",
		Check: checkPermissions, Sees: seesGroups,
		Alerts:  detect.Alerts{alert.CollectorFailing},
		Forbids: detect.ForbidsNothing,
	},
	{
		Name:  "dns",
		Check: checkDNS, Sees: detect.NeedsNothing,
		Alerts:  detect.Alerts{alert.Degraded},
		Forbids: detect.ForbidsNothing,
	},
	{
		Name:  "local",
		Check: checkLocal, Sees: detect.NeedsNothing,
		Alerts:  detect.Alerts{alert.CollectorFailing},
		Forbids: detect.ForbidsNothing,
	},
	{
		Name:  "source",
		Check: checkSources, Sees: seesSource,
		Alerts: detect.Alerts{alert.CollectorFailing, alert.StatusUnknown},
		Inhibitions: []detect.Inhibition{
			{By: detect.Alerts{alert.ZooKeeperQuorumLost, alert.NoController, alert.StatusUnknown}, When: needsQuorum},
		},
		Forbids: &detect.Prohibition{IfRecurring: detect.ForbidsHandover, OnlyIfCritical: true},
	},
	{
		Name:  cluster.KindFault,
		Check: checkFaults, Sees: seesFault,
		Alerts:      detect.Alerts{alert.CollectorFailing},
		Inhibitions: []detect.Inhibition{{By: detect.Alerts{alert.BrokerDown, alert.BrokerUnreachable}, When: isAtBroker}},
		Forbids:     detect.ForbidsNothing,
	},
	{
		Name:  "bootstrap address",
		Check: checkBootstrap, Sees: (*detect.Detector).SeesAnyBroker,
		Alerts:      detect.Alerts{alert.BrokerUnreachable},
		Inhibitions: []detect.Inhibition{{By: detect.Alerts{alert.ClusterUnreachable}}},
		Forbids:     detect.ForbidsNothing,
	},
	{
		Name:  "unconfirmed",
		Check: checkUnconfirmed, Sees: detect.SeesMetadata,
		Alerts:  detect.Alerts{alert.NoController, alert.Degraded},
		Forbids: detect.ForbidsNothing,
	},
	{
		Name:  "skipped groups",
		Check: checkSkippedGroups, Sees: seesGroups,
		Alerts:  detect.Alerts{alert.CollectorFailing},
		Forbids: detect.ForbidsNothing,
	},
	{
		Name:  "component",
		Check: checkComponents, Sees: seesComponents,
		Alerts:  detect.Alerts{alert.Degraded},
		Forbids: detect.ForbidsNothing,
	},
	{
		Name:  "status",
		Check: checkStatus, Sees: seesStatus,
		Alerts: detect.Alerts{alert.StatusUnknown},
		Inhibitions: []detect.Inhibition{
			{By: detect.Alerts{alert.ClusterUnreachable, alert.ZooKeeperQuorumLost, alert.NoController, alert.StatusUnknown}},
			{By: detect.Alerts{alert.Offline, alert.ManyBrokersDown}, When: detect.NoBrokerIsLeft},
			{When: isCritical, AsPart: true},
		},
		Forbids: &detect.Prohibition{IfRecurring: detect.ForbidsHandover},
	},
}
