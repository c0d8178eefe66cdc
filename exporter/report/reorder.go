package report

import (
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// printReordering replaces printPlan.
func (o ElectOptions) printReordering(d rebalance.Decision) {
	if r := d.Reordering; r != nil {
		for _, c := range r.Changes[:min(len(r.Changes), maxPlanLines)] {
			o.printf("  %s-%d: replicas %v -> %v", c.Topic, c.ID, c.Replicas, c.Reordered())
		}
		if len(r.Changes) > maxPlanLines {
			o.printf("  ... and %s more; --output=json lists all", cluster.Count(len(r.Changes)-maxPlanLines))
		}
		brokers := maps.Clone(r.Before)
		maps.Copy(brokers, r.After)
		for _, id := range slices.Sorted(maps.Keys(brokers)) {
			o.printf("preferred leaders on broker %d: %s -> %s", id, cluster.Count(r.Before[id]), cluster.Count(r.After[id]))
		}
		for _, reason := range slices.Sorted(maps.Keys(r.LeftAlone)) {
			o.printf("%s left alone: %s", api.Plural(r.LeftAlone[reason], "partition"), reason)
		}
	}
	o.printBlocks(d)
	switch {
	case len(d.Plan()) > 0:
		o.printf("plan: reorder the replicas of %s, and elect the preferred leaders of %s; no data is copied",
			api.Plural(len(d.Reordering.Changes), "partition"), api.Plural(len(d.Plan()), "partition"))
		o.printTrials(d.Trials)
		if o.OrderFile == "" {
			o.printf("to be able to restore the old order, add --save-order=FILE")
		}
	case emptyPlanStatus(d) == ElectDone:
		o.printf("nothing to reorder: the leaders are as even as the partitions that can be changed allow")
	case d.Skipped()[rebalance.Settling] > 0:
		o.printf("run this command again later, with a running evenkeel; or check the brokers yourself, and add --skip-settle to skip the wait")
	case len(d.Waiting) > 0:
		o.printf("run this command again when these brokers have recovered, or leave one out with evenkeel exclude BROKER --for=1h")
	}
}

func isReorderRefused(d rebalance.Decision) bool {
	return d.Blocked != nil && (d.Blocked.Reason == rebalance.CannotReorder || d.Blocked.Reason == rebalance.KafkaTooOld)
}
