package testbed

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

// Offset storages of the old consumer.
const (
	offsetsInZooKeeper = "zookeeper"
	offsetsInKafka     = "kafka"
)

// StartOldConsumer starts the old consumer, which registers in ZooKeeper and stores its offsets in
// storage: "zookeeper" or "kafka". It runs the console consumer of a release before 2.0 as a
// separate process. It returns when the consumer owns partitions, so the topic needs at least one
// partition per member. On 0.9, it connects through the proxies of Spec.Proxies.
func (c *Cluster) StartOldConsumer(ctx context.Context, group, storage, topic string) (*Consumer, error) {
	name := c.nextConsumer()
	consumer, err := c.startOldProgram(ctx, name, group, storage, topic)
	if err != nil {
		return nil, fmt.Errorf("testbed: old consumer of group %s: %w", group, err)
	}
	return consumer.awaitJoin(ctx, "wait until a member of group "+group+" owns partitions", func() error {
		return c.ownsPartition(ctx, group, oldID(group, name), topic)
	})
}

func (c *Cluster) startOldProgram(ctx context.Context, name, group, storage, topic string) (*Consumer, error) {
	_, classpath, err := c.clientJars(ctx)
	if err != nil {
		return nil, err
	}
	args := []string{"--zookeeper", c.ZooKeeperConnect(), "--topic", topic}
	fresh, err := c.hasNoOldOffsets(ctx, group, storage)
	if err != nil {
		return nil, err
	}
	// The console consumer rejects this option if the group has offsets in ZooKeeper. It continues
	// from them in that case.
	if fresh {
		args = append(args, "--from-beginning")
	}
	return c.startProgram(consumerProgram{
		name: name, group: group, properties: oldProperties(name, group, storage, c.spec.MemberSessionTimeout),
		classpath: classpath, main: "kafka.tools.ConsoleConsumer", silent: true,
		args: func(file string) []string { return append([]string{"--consumer.config", file}, args...) },
	})
}

// oldProperties returns the settings of the old consumer.
func oldProperties(name, group, storage string, session time.Duration) map[string]string {
	const backoff = 500 * time.Millisecond
	return map[string]string{
		"group.id":                     group,
		"consumer.id":                  name,
		"offsets.storage":              storage,
		"dual.commit.enabled":          "false",
		"auto.commit.interval.ms":      "200",
		"zookeeper.session.timeout.ms": millis(session),
		"zookeeper.sync.time.ms":       "200",
		"rebalance.backoff.ms":         millis(backoff),
		// Retry for longer than the session timeout of a killed member, which keeps its partitions
		// until then.
		"rebalance.max.retries": strconv.Itoa(int(3 * session / backoff)),
	}
}

// oldID returns the ID under which a member with a consumer.id registers.
func oldID(group, name string) string { return group + "_" + name }

// ownsPartition returns an error until a member is registered and owns a partition of the topic.
func (c *Cluster) ownsPartition(ctx context.Context, group, id, topic string) error {
	base := "/consumers/" + group
	if _, err := c.znode(ctx, base+"/ids/"+id); err != nil {
		return err
	}
	partitions, err := c.children(ctx, base+"/owners/"+topic)
	if err != nil && !errors.Is(err, zk.ErrNoNode) {
		return err
	}
	for _, partition := range partitions {
		owner, err := c.znode(ctx, base+"/owners/"+topic+"/"+partition)
		if err == nil && strings.HasPrefix(string(owner), id+"-") { // followed by the thread
			return nil
		}
	}
	return fmt.Errorf("%s owns no partition of %s", id, topic)
}
