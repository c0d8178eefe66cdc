package problems

import (
	"fmt"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// checkLostMetadata adds that the cluster has a new ID, or has lost all of its topics at once.
func (d *detector) checkLostMetadata() {
	s := d.snapshot
	lost := s.LostMetadata
	if lost == nil {
		return
	}
	source := "ZooKeeper's data"
	if s.HasKRaftController() {
		source = "the controllers' metadata log"
	}
	p := cluster.Problem{
		Since:  lost.At,
		Text:   "The cluster has lost its metadata",
		Reason: "all of its topics disappeared at once",
		Advice: advice.Join(
			advice.Do("restore metadata", "Restore %s from the original volume or from a backup.", source),
			advice.DataLoss("keep identity", "Do NOT delete meta.properties or format any disk: the brokers may still have all messages, and could then delete them."),
			advice.Do("await rebuild", "If the cluster was rebuilt on purpose, no action is needed: this problem resolves after an hour of normal operation."),
		),
	}
	switch {
	case lost.FormerID != "" && lost.FormerID != s.LastClusterID:
		p.Reason = fmt.Sprintf("its cluster ID changed from %s to %s", cluster.Printable(lost.FormerID), cluster.Printable(s.LastClusterID))
	case s.Ensemble == nil:
		p.Reason += ", unless an ACL now hides them from evenkeel"
	}
	if n := lost.Former.Topics; n > 0 {
		p.Effects = []cluster.Effect{{Text: cluster.Plural(n, "topic was", "topics were") + " lost"}}
	}
	d.add(p)
}
