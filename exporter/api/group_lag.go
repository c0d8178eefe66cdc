package api

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ErrGroupNotFound means that a group does not exist or is not monitored, as opposed to one that could not be read.
var ErrGroupNotFound = errors.New("group not found")

// GroupLag is the lag of one group.
type GroupLag struct {
	// Cluster is the name of the cluster.
	Cluster string `json:"cluster"`
	// PolledAt is when the last poll finished.
	PolledAt time.Time `json:"polled_at"`
	GroupSummary
	// Partitions holds the partitions with a committed offset or an assigned member, sorted by topic and partition ID.
	Partitions []PartitionLag `json:"partitions,omitempty"`
}

// PartitionLag is the lag of a group in one partition.
type PartitionLag struct {
	// Topic is the name of the topic.
	Topic string `json:"topic"`
	Commit
	// End is the log end offset.
	End *int64 `json:"end,omitempty"`
}

// Group returns the lag of one group.
func (h *Handler) Group(w http.ResponseWriter, r *http.Request) {
	watcher := FindWatcher(w, r, h.watchers())
	if watcher == nil {
		return
	}
	p, fresh := watcher.Current(time.Now())
	if !fresh {
		http.Error(w, "cluster "+watcher.Config.Name+" has not been polled recently", http.StatusServiceUnavailable)
		return
	}
	lag, err := DescribeGroupLag(p.Snapshot, r.PathValue("group"))
	switch {
	case errors.Is(err, ErrGroupNotFound):
		http.Error(w, err.Error(), http.StatusNotFound)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	default:
		WriteJSON(w, lag)
	}
}

// DescribeGroupLag describes a group with its partitions.
func DescribeGroupLag(s *cluster.Snapshot, name string) (GroupLag, error) {
	groups, ok := s.Groups.Get()
	if !ok {
		return GroupLag{}, fmt.Errorf("group %q could not be read: %w", name, s.Groups.Err())
	}
	g := cluster.JudgedGroup(s, name)
	if cluster.MissingGroups(s)(name) && !groups.OldUnknown {
		return GroupLag{}, fmt.Errorf("%w: %q", ErrGroupNotFound, name)
	}
	if g == nil || g.OffsetsUnknown {
		reason := "its coordinator is unavailable"
		if known := cluster.KnownGroup(s, name); known == nil || !known.IsUnavailable {
			reason = cmp.Or(strings.Join(MissingGroups(s, groups), " "), reason)
		}
		return GroupLag{}, fmt.Errorf("group %q could not be read: %w", name, cmp.Or(groups.Unread[name], errors.New(reason)))
	}
	only := &cluster.Groups{Groups: []cluster.Group{*g}}
	// Old consumers that commit to Kafka are registered only in ZooKeeper.
	if !g.InZooKeeper {
		only.Old = groups.Old
	}
	metadata, _ := s.Metadata.Get()
	return GroupLag{s.Cluster, s.Finished, SummarizeGroups(s, only)[0], describePartitionLags(g, metadata)}, nil
}

// describePartitionLags returns the partitions that have a committed offset or a member, as Kafka's own tool does.
func describePartitionLags(g *cluster.Group, metadata *cluster.TopicMetadata) (all []PartitionLag) {
	assigned := g.Owners()
	for topic, commits := range DescribeCommits(g.Topics, metadata, assigned) {
		for _, c := range commits {
			all = append(all, PartitionLag{Topic: topic, Commit: c})
			delete(assigned, cluster.PartitionName{Topic: topic, Partition: c.Partition})
		}
	}
	for p, clients := range assigned {
		all = append(all, PartitionLag{Topic: p.Topic, Commit: withClient(Commit{Partition: p.Partition}, clients)})
	}
	for i, p := range all {
		all[i].End = optionalOffset(metadata.Topic(p.Topic).End(p.Partition))
	}
	slices.SortFunc(all, func(a, b PartitionLag) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return all
}
