package zookeeper

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	reassignPath = "/admin/reassign_partitions"
	deletePath   = "/admin/delete_topics"
)

// topicChanges are the requested reassignments and deletions of topics.
type topicChanges struct {
	reassignments cluster.Result[cluster.Reassignments]
	deletions     map[string]time.Time // topics marked for deletion, and when they were marked
	marksReliable bool                 // brokers remove marks that they do not follow
}

// minReliableVersion is the registration version of brokers that remove deletion marks
// which they do not follow (Kafka 2.7).
const minReliableVersion = 5

// readTopicChanges reads the reassignments and the deletions.
func (s *Session) readTopicChanges(ctx context.Context, brokers map[int32]*cluster.Registration, f *faults) (c topicChanges, err error) {
	c.marksReliable = len(brokers) > 0
	for _, b := range brokers {
		c.marksReliable = c.marksReliable && b.Version >= minReliableVersion
	}
	err = together(
		func() (err error) {
			c.reassignments, err = s.readReassignments(ctx, f)
			return err
		},
		func() (err error) {
			c.deletions, err = s.readDeletions(ctx, f)
			return err
		},
	)
	return c, err
}

func (s *Session) readReassignments(ctx context.Context, f *faults) (r cluster.Result[cluster.Reassignments], err error) {
	node, err := s.get(ctx, reassignPath)
	switch {
	case errors.Is(err, zk.ErrNoNode):
		return cluster.NewResult(cluster.Reassignments{}), nil
	case err != nil:
		return cluster.FailedResult[cluster.Reassignments](err), s.ignoreZnodeError(reassignPath, err, f)
	}
	requested, err := parseReassignment(node.data)
	if err != nil {
		err = s.damaged(reassignPath, err)
		f.add(s.target(reassignPath), err)
	}
	if requested == nil {
		return cluster.FailedResult[cluster.Reassignments](err), nil
	}
	return cluster.NewResult(requested), nil
}

// readDeletions returns the topics marked for deletion, and when they were marked. It returns nil if they
// may not be read.
func (s *Session) readDeletions(ctx context.Context, f *faults) (map[string]time.Time, error) {
	names, ok, err := s.children(ctx, deletePath, f)
	if !ok {
		return nil, err
	}
	created := make([]time.Time, len(names))
	err = each(len(created), func(i int) (err error) {
		created[i], err = s.created(ctx, deletePath+"/"+names[i])
		if isZnodeError(err) { // the deletion has ended
			return nil
		}
		return err
	})
	deletions := make(map[string]time.Time, len(created))
	for i, name := range names {
		deletions[name] = created[i]
	}
	return deletions, err
}

// newMarkAge is how long a deletion mark counts even if the topic still has leaders.
const newMarkAge = 5 * time.Minute

// isDeleting reports whether a topic is being deleted. The mark alone is not enough:
// brokers up to Kafka 0.9 keep it forever if delete.topic.enable is off. A deletion removes
// the leader of every partition, so a topic with an old mark and a leader is in use.
func (c topicChanges) isDeleting(t *cluster.Topic) bool {
	marked, ok := c.deletions[t.Name]
	if !ok {
		return false
	}
	return c.marksReliable || time.Since(marked) < newMarkAge || !slices.ContainsFunc(t.Partitions, func(p cluster.Partition) bool {
		return p.State == cluster.StateUnknown || p.State == cluster.StateRecorded && p.Leader != cluster.NoLeader
	})
}

// apply adds the requested deletions to the topics.
func (c topicChanges) apply(metadata *cluster.TopicMetadata) {
	metadata.DeletionsKnown = c.deletions != nil
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		t.DeletionRequested = c.deletions[t.Name]
		t.Deleting = t.Deleting || c.isDeleting(t)
	}
}
