package testbed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/IBM/sarama"
	"github.com/go-zookeeper/zk"
)

// StartReassignment starts a partition reassignment and returns when it is in progress.
// bytesPerSecond throttles the new replicas; 0 means no throttle, the only option before 2.4.
//
// The first fetch of up to 1 MiB (replica.fetch.max.bytes) is not throttled; the replica then
// pauses for up to eleven minutes to compensate. With 1 B/s and a few MiB in the partition (see
// ProduceBytes), the reassignment outlasts any test. Without a throttle, it lasts while a new
// replica is down. Before 2.4, that broker must still be registered, and must not be the
// controller.
//
// Only one partition of a topic can be reassigned at a time.
func (c *Cluster) StartReassignment(ctx context.Context, topic string, partition int32, replicas []int32, bytesPerSecond int) error {
	if err := c.startReassignment(ctx, topic, partition, replicas, bytesPerSecond); err != nil {
		return fmt.Errorf("testbed: move %s/%d to %v: %w", topic, partition, replicas, err)
	}
	return nil
}

func (c *Cluster) startReassignment(ctx context.Context, topic string, partition int32, replicas []int32, bytesPerSecond int) error {
	assigned, err := c.registry.partitions(ctx, topic)
	if err != nil {
		return err
	}
	if bytesPerSecond > 0 {
		if err := c.throttle(ctx, assigned[partition], topic, replicas, bytesPerSecond); err != nil {
			return fmt.Errorf("throttle: %w", err)
		}
	}
	if err := c.reassign(ctx, topic, partition, replicas, assigned); err != nil {
		return err
	}
	// Without a throttle, it may complete before it is observed.
	return c.waitFor(ctx, "wait until it is in progress", func() error {
		moving, err := c.registry.reassigning(ctx, topic)
		if err != nil || slices.Contains(moving, partition) {
			return err
		}
		return c.hasReplicas(ctx, topic, partition, replicas)
	})
}

// hasReplicas returns an error until a partition has exactly the given replicas.
func (c *Cluster) hasReplicas(ctx context.Context, topic string, partition int32, want []int32) error {
	partitions, err := c.registry.partitions(ctx, topic)
	if err != nil {
		return err
	}
	if got := partitions[partition].Replicas; !slices.Equal(got, want) {
		return fmt.Errorf("its replicas are %v", got)
	}
	return nil
}

// FinishReassignment removes a topic's throttle and waits until all its reassignments are
// complete. All new replicas must be running.
func (c *Cluster) FinishReassignment(ctx context.Context, topic string) error {
	if err := c.unthrottle(ctx, topic); err != nil {
		return fmt.Errorf("testbed: remove the throttle of %s: %w", topic, err)
	}
	return c.awaitSettled(ctx, topic)
}

func (c *Cluster) awaitSettled(ctx context.Context, topic string) error {
	return c.waitFor(ctx, "wait until no partition of "+topic+" is being moved", func() error {
		moving, err := c.registry.reassigning(ctx, topic)
		if err == nil && len(moving) > 0 {
			err = fmt.Errorf("%v are", moving)
		}
		return err
	})
}

// reassign assigns new replicas to a partition. assigned has the replicas of all partitions of the
// topic.
func (c *Cluster) reassign(ctx context.Context, topic string, partition int32, replicas []int32, assigned []Partition) error {
	if !c.hasAdminRequests() {
		data, err := json.Marshal(reassignments{Version: 1, Partitions: []reassignment{{topic, partition, replicas}}})
		if err != nil {
			return err
		}
		return c.createZnode(ctx, reassignZnode, data)
	}
	// Sarama's request covers all partitions from 0.
	assignment := make([][]int32, partition+1)
	for p := range assignment {
		assignment[p] = assigned[p].Replicas
	}
	assignment[partition] = replicas
	return c.withAdmin(ctx, func(a sarama.ClusterAdmin) error {
		return a.AlterPartitionReassignments(topic, assignment)
	})
}

// hasAdminRequests reports whether brokers accept requests for reassignments and their throttles.
// Older releases read znodes.
func (c *Cluster) hasAdminRequests() bool { return c.oldest().protocol.IsAtLeast(sarama.V2_4_0_0) }

// set changes dynamic settings of a topic or a broker; an empty value removes a setting.
func (c *Cluster) set(ctx context.Context, kind sarama.ConfigResourceType, name string, settings map[string]string) error {
	entries := make(map[string]sarama.IncrementalAlterConfigsEntry)
	for key, value := range settings {
		entries[key] = sarama.IncrementalAlterConfigsEntry{Operation: sarama.IncrementalAlterConfigsOperationSet, Value: &value}
		if value == "" {
			entries[key] = sarama.IncrementalAlterConfigsEntry{Operation: sarama.IncrementalAlterConfigsOperationDelete}
		}
	}
	return c.withAdmin(ctx, func(a sarama.ClusterAdmin) error {
		return a.IncrementalAlterConfig(kind, name, entries, false)
	})
}

// reassigning queries the active controller. Brokers in KRaft mode forward the request.
func (r kraftRegistry) reassigning(ctx context.Context, topic string) ([]int32, error) {
	all, err := r.partitions(ctx, topic)
	if err != nil {
		return nil, err
	}
	var ids, moving []int32
	for _, p := range all {
		ids = append(ids, p.ID)
	}
	err = r.withAdmin(ctx, func(a sarama.ClusterAdmin) error {
		moving = nil
		status, err := a.ListPartitionReassignments(topic, ids)
		if err != nil {
			return fmt.Errorf("list the reassignments: %w", err)
		}
		for id, s := range status[topic] {
			if len(s.AddingReplicas)+len(s.RemovingReplicas) > 0 {
				moving = append(moving, id)
			}
		}
		return nil
	})
	return moving, err
}

// watchLogs returns a function that waits until every running broker has logged that it applied a
// topic setting with the given value. There is no request for this: DescribeConfigs returns what
// is stored, not what is applied.
func (c *Cluster) watchLogs() func(ctx context.Context, topic, value string) error {
	brokers := c.responsive()
	from := make(map[*Server]int64)
	for _, s := range brokers {
		if info, err := os.Stat(s.log); err == nil {
			from[s] = info.Size()
		}
	}
	return func(ctx context.Context, topic, value string) error {
		// The first alternative is logged with ZooKeeper, the second in KRaft mode.
		taken := regexp.MustCompile(`(Processing override for entityPath: topics/|Updating topic )` + regexp.QuoteMeta(topic) + ` with (new )?config.*` + regexp.QuoteMeta(value))
		return c.waitFor(ctx, "wait until the brokers know the settings of topic "+topic, func() error {
			for _, s := range brokers {
				if !s.responsive() {
					continue
				}
				if err := logged(s.log, from[s], taken); err != nil {
					return err
				}
			}
			return nil
		})
	}
}

// logged returns an error until a log has a matching line after an offset.
func logged(name string, from int64, line *regexp.Regexp) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	log, err := io.ReadAll(io.NewSectionReader(f, from, 1<<30))
	if err == nil && !line.Match(log) {
		err = fmt.Errorf("%s does not show %q", name, line)
	}
	return err
}

// Throttle settings.
const (
	leaderRate       = "leader.replication.throttled.rate"
	followerRate     = "follower.replication.throttled.rate"
	leaderReplicas   = "leader.replication.throttled.replicas"
	followerReplicas = "follower.replication.throttled.replicas"
)

// throttle limits the replication rate of a partition's new replicas. It returns when all running
// brokers have applied the limit, because a fetch before that is not throttled.
func (c *Cluster) throttle(ctx context.Context, p Partition, topic string, replicas []int32, bytesPerSecond int) error {
	var leaders, followers []string
	for _, id := range p.Replicas {
		leaders = append(leaders, fmt.Sprintf("%d:%d", p.ID, id))
	}
	for _, id := range replicas {
		if !slices.Contains(p.Replicas, id) {
			followers = append(followers, fmt.Sprintf("%d:%d", p.ID, id))
		}
	}
	rate := strconv.Itoa(bytesPerSecond)
	throttled := strings.Join(leaders, ",")
	// Remove the settings first: brokers do not log unchanged settings.
	if err := c.unthrottle(ctx, topic); err != nil {
		return err
	}
	known := c.watchLogs()
	err := c.setThrottle(ctx, topic,
		map[string]string{leaderRate: rate, followerRate: rate},
		map[string]string{leaderReplicas: throttled, followerReplicas: strings.Join(followers, ",")})
	if err != nil {
		return err
	}
	return known(ctx, topic, throttled)
}

func (c *Cluster) unthrottle(ctx context.Context, topic string) error {
	if !c.hasAdminRequests() {
		return nil
	}
	return c.setThrottle(ctx, topic,
		map[string]string{leaderRate: "", followerRate: ""},
		map[string]string{leaderReplicas: "", followerReplicas: ""})
}

func (c *Cluster) setThrottle(ctx context.Context, topic string, brokers, topics map[string]string) error {
	var errs []error
	for _, s := range c.responsive() {
		errs = append(errs, c.set(ctx, sarama.BrokerResource, strconv.Itoa(s.id), brokers))
	}
	return errors.Join(append(errs, c.set(ctx, sarama.TopicResource, topic, topics))...)
}

const reassignZnode = "/admin/reassign_partitions"

// reassignments is the content of reassignZnode.
type reassignments struct {
	Version    int            `json:"version"`
	Partitions []reassignment `json:"partitions"`
}

type reassignment struct {
	Topic     string  `json:"topic"`
	Partition int32   `json:"partition"`
	Replicas  []int32 `json:"replicas"`
}

// reassigning reads the reassignment znode, which exists until a reassignment requested there is
// complete, and the topic's znode, which has the state from 2.4.
func (r zkRegistry) reassigning(ctx context.Context, topic string) ([]int32, error) {
	found := make(map[int32]bool)
	data, err := r.znode(ctx, reassignZnode)
	if err == nil {
		var requested reassignments
		if err := json.Unmarshal(data, &requested); err != nil {
			return nil, fmt.Errorf("znode %s: %w", reassignZnode, err)
		}
		for _, p := range requested.Partitions {
			if p.Topic == topic {
				found[p.Partition] = true
			}
		}
	} else if !errors.Is(err, zk.ErrNoNode) {
		return nil, err
	}
	data, err = r.znode(ctx, "/brokers/topics/"+topic)
	if err != nil {
		return nil, err
	}
	var state struct {
		Adding   map[string][]int32 `json:"adding_replicas"`
		Removing map[string][]int32 `json:"removing_replicas"`
	}
	if err := json.Unmarshal(data, &state); err != nil {
		return nil, fmt.Errorf("znode of topic %s: %w", topic, err)
	}
	for _, changes := range []map[string][]int32{state.Adding, state.Removing} {
		for key, replicas := range changes {
			id, err := strconv.ParseInt(key, 10, 32)
			if err != nil {
				return nil, fmt.Errorf("znode of topic %s: %w", topic, err)
			}
			if len(replicas) > 0 {
				found[int32(id)] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(found)), nil
}

// SetTopicConfig changes one config of a topic.
func (c *Cluster) SetTopicConfig(ctx context.Context, topic, key, value string) error {
	return c.set(ctx, sarama.TopicResource, topic, map[string]string{key: value})
}
