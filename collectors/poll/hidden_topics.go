package poll

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// findHiddenTopics looks for signs of topics that the metadata omits. Such a topic may also have been created since the
// metadata was read, so the next poll has to confirm it. A command cannot wait for that.
func (r *pollState) findHiddenTopics() {
	metadata, ok := r.Metadata.Get()
	if !ok {
		return
	}
	var suspects []string
	// Groups imply the offsets topic, which is never deleted.
	if r.hasListedGroups || slices.Contains(r.reader.omittedTopics, cluster.OffsetsTopic) {
		suspects = append(suspects, cluster.OffsetsTopic)
	}
	for _, known := range r.reader.logDirs {
		suspects = append(suspects, known.omittedTopics...)
	}
	suspects = slices.Compact(slices.Sorted(slices.Values(suspects)))
	suspects = slices.DeleteFunc(suspects, func(topic string) bool { return metadata.Topic(topic) != nil })
	isConfirmed := func(topic string) bool {
		_, wasOmitted := slices.BinarySearch(r.reader.omittedTopics, topic)
		return wasOmitted || r.IsSinglePoll
	}
	r.HiddenTopics = r.HiddenTopics || slices.ContainsFunc(suspects, isConfirmed)
	r.reader.omittedTopics = suspects
	r.markHiddenReplicas(r.HiddenTopics || len(suspects) > 0)
}

// markHiddenReplicas keeps a broker that crashes from looking removed because all of its topics are hidden. A broker
// that an earlier poll found down and without replicas stays as it is.
func (r *pollState) markHiddenReplicas(mayHideTopics bool) {
	for i := range r.Brokers {
		b := &r.Brokers[i]
		hasLeft := b.Drained && b.DrainedSince.Before(r.Started) && !b.DownSince.IsZero()
		if mayHideTopics && hasLeft {
			continue
		}
		b.MayHaveHiddenReplicas = mayHideTopics
		if known, ok := r.reader.known[b.ID]; ok {
			known.MayHaveHiddenReplicas = mayHideTopics
			r.reader.known[b.ID] = known
		}
	}
}

// omittedLogs returns the topics that have logs, but are not in the metadata. Brokers report all logs, whatever the
// topic ACLs say. That only means something in KRaft mode: with ZooKeeper, logs of deleted topics can stay forever.
func (r *pollState) omittedLogs(dirs []cluster.LogDir) (topics []string) {
	metadata, ok := r.Metadata.Get()
	if !ok || r.Mode != cluster.ModeKRaft || r.Migration().IsRunning {
		return nil
	}
	for i := range dirs {
		for topic := range dirs[i].Logs {
			if metadata.Topic(topic) == nil {
				topics = append(topics, topic)
			}
		}
	}
	return topics
}
