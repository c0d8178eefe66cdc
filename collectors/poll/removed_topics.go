package poll

import (
	"context"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// findRemovedTopics sets the topics that are gone since the previous poll. Brokers also omit a topic that an ACL hides,
// so it asks one of them. If that denies any of the topics or does not answer, none counts as removed.
func (r *pollState) findRemovedTopics(ctx context.Context) {
	if !cluster.ShowsDeletions(&r.Observed) || !cluster.ShowsDeletions(&r.Prev.Observed) {
		return
	}
	metadata, _ := r.Metadata.Get()
	before, _ := r.Prev.Metadata.Get()
	var missing []string
	for i := range before.Topics {
		if name := before.Topics[i].Name; metadata.Topic(name) == nil {
			missing = append(missing, name)
		}
	}
	if len(missing) == 0 {
		return
	}
	// No ACL hides the name of a topic in ZooKeeper.
	if metadata.DeletionsKnown {
		r.RemovedTopics = missing
		return
	}
	// These releases call a denied topic unknown.
	if r.IsOlderThan("1.0") {
		return
	}
	ask := func(ctx context.Context, n kafka.Node) error { return r.Kafka.CheckTopicACL(ctx, n, missing...) }
	if r.AskAny(ctx, ask) == nil {
		r.RemovedTopics = missing
	}
}
