package zookeeper

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const consumersPath = "/consumers"

const (
	// maxOldGroups is the maximum number of groups to read.
	maxOldGroups = 2000
	// maxOldOffsets is the maximum number of offsets to read.
	maxOldOffsets = 50_000
	// maxGroupAge is how long a group without members is not read again. Clusters that once had
	// old consumers may have hundreds of them, whose offsets only an operator changes.
	maxGroupAge = 2 * time.Minute
)

// OldGroups are groups of old consumers, sorted by name.
type OldGroups struct {
	Groups  []cluster.OldGroup
	Limited bool // there are more than maxOldGroups
}

// oldGroup is a group with the errors of its znodes.
type oldGroup struct {
	cluster.OldGroup
	faults faults
	read   time.Time
	// mu guards LastCommit while the offsets are read.
	mu sync.Mutex
}

// OldGroups reads the groups of old high-level consumers that match. The result must not be
// changed, and calls must not overlap. Offsets that cannot be read are unknown and have a fault.
//
// It reads three znodes for each group, up to two for each topic and one for each offset. Groups
// without members are only read every two minutes. No watches are set, since these znodes
// change several times a second. It reads at most 2,000 groups, and fails if there are more
// than 50,000 offsets.
func (s *Session) OldGroups(ctx context.Context, match func(group string) bool) (OldGroups, []cluster.Fault, error) {
	root, err := s.list(ctx, consumersPath)
	if errors.Is(err, zk.ErrNoNode) {
		return OldGroups{}, nil, nil
	}
	if err != nil {
		return OldGroups{}, nil, err
	}
	names := slices.DeleteFunc(root.children, func(name string) bool { return !match(name) })
	slices.Sort(names)
	out := OldGroups{Limited: len(names) > maxOldGroups}
	started := time.Now()
	groups := make([]*oldGroup, min(len(names), maxOldGroups))
	err = each(len(groups), func(i int) (err error) {
		groups[i], err = s.readOldGroup(ctx, names[i])
		return err
	})
	if err == nil {
		err = s.readOldOffsets(ctx, groups, started)
	}
	if err != nil {
		return OldGroups{}, nil, err
	}
	s.oldGroups = map[string]*oldGroup{}
	var all faults
	for _, g := range groups {
		if g.Members == 0 {
			s.oldGroups[g.Name] = g
		}
		for _, fault := range g.faults.list {
			all.add(fault.Target, fault.Err)
		}
		if g.Members != 0 || len(g.Subscribed) > 0 || len(g.Topics) > 0 || g.OffsetsUnknown {
			out.Groups = append(out.Groups, g.OldGroup)
		}
	}
	return out, all.all(), nil
}

// children returns the sorted names of a znode's children. ok is false if they could not be
// read; a missing znode has no children.
func (s *Session) children(ctx context.Context, path string, f *faults) (names []string, ok bool, err error) {
	node, err := s.list(ctx, path)
	if err != nil {
		return nil, errors.Is(err, zk.ErrNoNode), s.ignoreZnodeError(path, err, f)
	}
	slices.Sort(node.children)
	return node.children, true, nil
}

// readOldGroup reads the members, subscribed topics and partitions with offsets of a group.
func (s *Session) readOldGroup(ctx context.Context, name string) (*oldGroup, error) {
	path := consumersPath + "/" + name
	g := &oldGroup{read: time.Now()}
	g.Name = name
	ids, counted, err := s.children(ctx, path+"/ids", &g.faults)
	if err != nil {
		return nil, err
	}
	g.Members = len(ids)
	if !counted {
		g.Members = cluster.UnknownMembers
	}
	cached := s.oldGroups[name]
	if g.Members == 0 && cached != nil && time.Since(cached.read) < maxGroupAge {
		return cached, nil
	}
	if err := s.readOwners(ctx, path+"/owners", g); err != nil {
		return nil, err
	}
	if len(g.Subscribed) == 0 && len(ids) > 0 { // no partition assigned yet
		g.Subscribed, err = readParsed(ctx, s, path+"/ids/"+ids[0], &g.faults, parseSubscription)
		if err != nil {
			return nil, err
		}
	}
	topics, isListed, err := s.children(ctx, path+"/offsets", &g.faults)
	if err != nil {
		return nil, err
	}
	g.OffsetsUnknown = !isListed
	for _, topic := range topics {
		commits, isListed, err := s.readOldPartitions(ctx, path+"/offsets/"+topic, &g.faults)
		if err != nil {
			return nil, err
		}
		g.OffsetsUnknown = g.OffsetsUnknown || !isListed
		if len(commits) > 0 {
			g.Topics = append(g.Topics, cluster.GroupOffsets{Topic: topic, Commits: commits})
		}
	}
	return g, nil
}

// readOwners reads the topics that a group has ever owned, and the partitions that its members own now.
func (s *Session) readOwners(ctx context.Context, path string, g *oldGroup) error {
	topics, ok, err := s.children(ctx, path, &g.faults)
	g.Subscribed = topics
	if !ok || g.Members <= 0 {
		return err
	}
	owned := map[string][]int32{}
	for _, topic := range topics {
		partitions, ok, err := s.readOldPartitions(ctx, path+"/"+topic, &g.faults)
		if !ok {
			return err
		}
		for _, p := range partitions {
			owned[topic] = append(owned[topic], p.Partition)
		}
	}
	g.Owned = owned
	return nil
}

// readOldPartitions returns the partitions below a znode, without their offsets.
func (s *Session) readOldPartitions(ctx context.Context, path string, f *faults) (commits []cluster.Commit, ok bool, err error) {
	names, ok, err := s.children(ctx, path, f)
	for _, name := range names {
		id, err := parseID(name)
		if err != nil {
			f.add(s.target(path), s.damaged(path, err))
			continue
		}
		commits = append(commits, cluster.Commit{Partition: id})
	}
	slices.SortFunc(commits, func(a, b cluster.Commit) int { return int(a.Partition) - int(b.Partition) })
	return commits, ok, err
}

// readOldOffsets reads the committed offsets of the groups that were not read before started.
func (s *Session) readOldOffsets(ctx context.Context, groups []*oldGroup, started time.Time) error {
	var reads []func() error
	offsets := 0
	for _, g := range groups {
		for _, t := range g.Topics {
			offsets += len(t.Commits)
			if g.read.Before(started) {
				continue
			}
			for i := range t.Commits {
				reads = append(reads, func() error { return s.readOldOffset(ctx, g, t.Topic, &t.Commits[i]) })
			}
		}
	}
	if offsets > maxOldOffsets {
		return fmt.Errorf("more than %d offsets of old consumers: exclude groups with groups.exclude, or delete unused ones", maxOldOffsets)
	}
	return together(reads...)
}

func (s *Session) readOldOffset(ctx context.Context, g *oldGroup, topic string, c *cluster.Commit) error {
	path := consumersPath + "/" + g.Name + "/offsets/" + topic + "/" + strconv.Itoa(int(c.Partition))
	node, err := s.get(ctx, path)
	if err != nil {
		return s.ignoreZnodeError(path, err, &g.faults)
	}
	c.Offset, err = parseOldOffset(node.data)
	if err != nil {
		g.faults.add(s.target(path), s.damaged(path, err))
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if node.stat.Mtime > max(g.LastCommit.UnixMilli(), 0) {
		g.LastCommit = time.UnixMilli(node.stat.Mtime)
	}
	return nil
}

// parseOldOffset parses an offset in decimal digits.
func parseOldOffset(data []byte) (cluster.Offset, error) {
	n, err := strconv.ParseInt(strings.TrimSpace(string(data)), 10, 64)
	if offset := cluster.OffsetAt(n); err == nil && offset.Known() {
		return offset, nil
	}
	return cluster.UnknownOffset, fmt.Errorf("invalid offset %.40q", data)
}

// parseSubscription parses the registration of an old consumer and returns its topics, sorted.
// It returns none if the consumer subscribed to a pattern.
func parseSubscription(data []byte) ([]string, error) {
	var raw struct {
		Pattern      string         `json:"pattern"`
		Subscription map[string]int `json:"subscription"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return nil, fmt.Errorf("parse consumer registration: %w", err)
	}
	if raw.Pattern != "static" {
		return nil, nil
	}
	return slices.Sorted(maps.Keys(raw.Subscription)), nil
}
