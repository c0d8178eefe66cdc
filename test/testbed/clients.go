package testbed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

// clientConfig returns sarama's configuration for the oldest release in the cluster.
func (c *Cluster) clientConfig() *sarama.Config {
	conf := sarama.NewConfig()
	conf.ClientID = "testbed"
	conf.Version = c.oldest().protocol
	conf.ApiVersionsRequest = c.oldest().apiVersions()
	timeout := c.spec.requestTimeout()
	conf.Net.DialTimeout = timeout
	conf.Net.ReadTimeout = timeout
	conf.Net.WriteTimeout = timeout
	if c.spec.Proxies && !c.release.hasNamedListeners() {
		conf.Net.Proxy.Enable = true
		conf.Net.Proxy.Dialer = directDialer{c}
	}
	conf.Metadata.Timeout = 3 * timeout
	conf.Producer.RequiredAcks = sarama.WaitForAll
	// Brokers must give up before the client does.
	conf.Producer.Timeout = c.spec.SessionTimeout
	conf.Admin.Timeout = c.spec.SessionTimeout
	conf.Producer.Return.Successes = true
	conf.Producer.Retry.Max = 1200
	conf.Producer.Retry.Backoff = 250 * time.Millisecond
	return conf
}

// metadata requests metadata for all topics from one broker. Requesting a topic by name could
// create it.
func (c *Cluster) metadata(addr string) (*sarama.MetadataResponse, error) {
	conf := c.clientConfig()
	b := sarama.NewBroker(addr)
	if err := b.Open(conf); err != nil {
		return nil, err
	}
	defer b.Close()
	return b.GetMetadata(sarama.NewMetadataRequest(conf.Version, nil))
}

// knowsBrokers returns an error until the broker's metadata lists n brokers.
func (c *Cluster) knowsBrokers(s *Server, n int) error {
	metadata, err := c.metadata(s.addr)
	if err != nil {
		return fmt.Errorf("metadata of %s: %w", s.name, err)
	}
	if len(metadata.Brokers) != n {
		return fmt.Errorf("%s knows %d of %d brokers", s.name, len(metadata.Brokers), n)
	}
	return nil
}

// withClient calls f with a client connected to the responsive brokers.
func (c *Cluster) withClient(ctx context.Context, f func(sarama.Client) error) error {
	_, err := await(ctx, func() (struct{}, error) {
		client, err := sarama.NewClient(addresses(c.responsive()), c.clientConfig())
		if err != nil {
			return struct{}{}, err
		}
		return struct{}{}, errors.Join(f(client), client.Close())
	})
	return err
}

// Produce writes n messages to a partition with acks=all. It retries for about a minute while the
// partition has no leader.
func (c *Cluster) Produce(ctx context.Context, topic string, partition int32, n int) error {
	values := make([]string, n)
	for i := range values {
		values[i] = fmt.Sprintf("message %d", i)
	}
	return c.produce(ctx, topic, partition, values)
}

// ProduceValue writes one message.
func (c *Cluster) ProduceValue(ctx context.Context, topic string, partition int32, value string) error {
	return c.produce(ctx, topic, partition, []string{value})
}

// ProduceBytes writes messages of 64 KiB until at least the given number of bytes is written.
func (c *Cluster) ProduceBytes(ctx context.Context, topic string, partition int32, bytes int) error {
	const size = 64 << 10
	value := strings.Repeat("0123456789abcdef", size/16)
	return c.produce(ctx, topic, partition, slices.Repeat([]string{value}, (bytes+size-1)/size))
}

func (c *Cluster) produce(ctx context.Context, topic string, partition int32, values []string) error {
	conf := c.clientConfig()
	conf.Producer.Partitioner = sarama.NewManualPartitioner
	// A retry after a late response would write the messages twice.
	conf.Producer.Timeout = time.Minute
	conf.Net.ReadTimeout = 2 * time.Minute
	var messages []*sarama.ProducerMessage
	for _, value := range values {
		messages = append(messages, &sarama.ProducerMessage{Topic: topic, Partition: partition, Value: sarama.StringEncoder(value)})
	}
	_, err := await(ctx, func() (struct{}, error) {
		producer, err := sarama.NewSyncProducer(addresses(c.responsive()), conf)
		if err != nil {
			return struct{}{}, err
		}
		return struct{}{}, errors.Join(producer.SendMessages(messages), producer.Close())
	})
	if err != nil {
		return fmt.Errorf("testbed: produce to %s/%d: %w", topic, partition, err)
	}
	return nil
}

// TryProduce writes a message with acks=all to partition 0 of each topic, without retries. It returns the errors by
// topic.
func (c *Cluster) TryProduce(ctx context.Context, topics []string) (map[string]error, error) {
	conf := c.clientConfig()
	conf.Producer.Partitioner = sarama.NewManualPartitioner
	conf.Producer.Retry.Max = 0
	conf.Metadata.Retry.Max = 0
	return await(ctx, func() (map[string]error, error) {
		producer, err := sarama.NewSyncProducer(addresses(c.responsive()), conf)
		if err != nil {
			return nil, fmt.Errorf("testbed: start a producer: %w", err)
		}
		failed := map[string]error{}
		for _, topic := range topics {
			if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder("message")}); err != nil {
				failed[topic] = err
			}
		}
		return failed, producer.Close()
	})
}

// CommitOffset commits an offset to Kafka for a group without members, like a consumer that uses
// assign(). The first commit in a cluster creates the offsets topic, which takes a few seconds.
func (c *Cluster) CommitOffset(ctx context.Context, group, topic string, partition int32, offset int64) error {
	request := &sarama.OffsetCommitRequest{
		Version:                 2, // v0 commits to ZooKeeper
		ConsumerGroup:           group,
		ConsumerGroupGeneration: sarama.GroupGenerationUndefined,
		RetentionTime:           -1,
	}
	request.AddBlock(topic, partition, offset, sarama.ReceiveTime, "")
	err := c.withClient(ctx, func(client sarama.Client) error {
		return c.waitFor(ctx, "commit", func() error {
			return commit(client, request, topic, partition)
		})
	})
	if err != nil {
		return fmt.Errorf("testbed: commit offset %d of %s/%d for group %s: %w", offset, topic, partition, group, err)
	}
	return nil
}

// CreateOffsetsTopic makes the brokers create __consumer_offsets. Unlike a commit, it leaves no group that could fall
// behind. Without this topic, the first election would create it for its lock, and place leaders on every broker.
func (c *Cluster) CreateOffsetsTopic(ctx context.Context) error {
	err := c.withClient(ctx, func(client sarama.Client) error {
		return c.waitFor(ctx, "find a coordinator", func() error { return client.RefreshCoordinator("testbed") })
	})
	if err != nil {
		return fmt.Errorf("testbed: create the offsets topic: %w", err)
	}
	return nil
}

// commit makes one attempt after refreshing the coordinator.
func commit(client sarama.Client, request *sarama.OffsetCommitRequest, topic string, partition int32) error {
	if err := client.RefreshCoordinator(request.ConsumerGroup); err != nil {
		return err
	}
	broker, err := client.Coordinator(request.ConsumerGroup)
	if err != nil {
		return err
	}
	response, err := broker.CommitOffset(request)
	if err != nil {
		_ = broker.Close() // Coordinator opens it again
		return err
	}
	code, ok := response.Errors[topic][partition]
	if !ok {
		return errors.New("the response does not include the partition")
	}
	if code != sarama.ErrNoError {
		return code
	}
	return nil
}

// CreateTopic creates a topic. Partition p is assigned to the brokers in assignment[p]; the first
// one is the preferred leader. It returns when every partition has that leader and a full ISR, and
// every responsive broker has the topic in its metadata.
func (c *Cluster) CreateTopic(ctx context.Context, name string, assignment [][]int32) error {
	return c.CreateTopicWith(ctx, name, assignment, nil)
}

// CreateTopicWith is CreateTopic with topic settings, such as min.insync.replicas.
func (c *Cluster) CreateTopicWith(ctx context.Context, name string, assignment [][]int32, config map[string]string) error {
	if err := c.registry.createTopic(ctx, name, assignment, config); err != nil {
		return fmt.Errorf("testbed: create topic %s: %w", name, err)
	}
	return c.awaitLeaders(ctx, name, 0, len(assignment))
}

// AddPartitions adds partitions to a topic. See CreateTopic for assignment. With ZooKeeper, it
// writes the topic's znode without validation, as Kafka's own tool did: partitions assigned to
// stopped brokers have no leader. It returns when the new partitions have their preferred leaders
// and full ISRs.
func (c *Cluster) AddPartitions(ctx context.Context, topic string, assignment [][]int32) error {
	present, err := c.Partitions(ctx, topic)
	if err != nil {
		return err
	}
	if err := c.registry.addPartitions(ctx, topic, len(present), assignment); err != nil {
		return fmt.Errorf("testbed: add partitions to topic %s: %w", topic, err)
	}
	return c.awaitLeaders(ctx, topic, len(present), len(present)+len(assignment))
}

// awaitLeaders waits until a topic has count partitions, those starting at first have their preferred leaders and
// full ISRs, and every responsive broker has these leaders in its metadata.
func (c *Cluster) awaitLeaders(ctx context.Context, topic string, first, count int) error {
	var added []Partition
	err := c.WaitForTopic(ctx, topic, func(partitions []Partition) bool {
		if len(partitions) != count {
			return false
		}
		added = partitions[first:]
		return !slices.ContainsFunc(added, func(p Partition) bool { return p.Leader < 0 || len(p.ISR) != len(p.Replicas) })
	})
	if err != nil {
		return err
	}
	// The controller chooses another leader if the preferred one has only just been restarted.
	for _, p := range added {
		if p.Leader == p.Replicas[0] {
			continue
		}
		if err := c.ElectPreferred(ctx, topic, p.ID); err != nil {
			return err
		}
	}
	return c.waitFor(ctx, "wait until the brokers know topic "+topic, func() error {
		for _, s := range c.responsive() {
			if err := c.knowsPreferredLeaders(s, topic, added); err != nil {
				return err
			}
		}
		return nil
	})
}

// DeleteTopic deletes a topic and waits until it is removed from the registry. All brokers with a
// replica must be running.
func (c *Cluster) DeleteTopic(ctx context.Context, name string) error {
	if err := c.registry.deleteTopic(ctx, name); err != nil {
		return fmt.Errorf("testbed: delete topic %s: %w", name, err)
	}
	return c.waitFor(ctx, "wait until topic "+name+" is deleted", func() error {
		_, err := c.registry.partitions(ctx, name)
		if errors.Is(err, errNoTopic) {
			return nil
		}
		return errors.Join(errors.New("it is still there"), err)
	})
}

// Partitions returns the state of a topic's partitions, ordered by ID. The source is ZooKeeper or,
// in KRaft mode, the metadata of a running broker. The caller owns the slice.
func (c *Cluster) Partitions(ctx context.Context, topic string) ([]Partition, error) {
	partitions, err := c.registry.partitions(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("testbed: topic %s: %w", topic, err)
	}
	return partitions, nil
}

// WaitForTopic waits until ok returns true for the result of Partitions.
func (c *Cluster) WaitForTopic(ctx context.Context, topic string, ok func([]Partition) bool) error {
	return c.waitFor(ctx, "wait for topic "+topic, func() error {
		partitions, err := c.registry.partitions(ctx, topic)
		if err != nil {
			return err
		}
		if !ok(partitions) {
			return fmt.Errorf("%+v", partitions)
		}
		return nil
	})
}

// ElectPreferred triggers a preferred leader election for the given partitions of a topic, or for
// all of them. It writes the election znode or, in KRaft mode, sends a request to the controller.
// It returns when the controller has accepted the request, which may be before leaders change; see
// WaitForTopic.
func (c *Cluster) ElectPreferred(ctx context.Context, topic string, partitions ...int32) error {
	if len(partitions) == 0 {
		all, err := c.Partitions(ctx, topic)
		if err != nil {
			return err
		}
		for _, p := range all {
			partitions = append(partitions, p.ID)
		}
	}
	if err := c.registry.elect(ctx, topic, partitions); err != nil {
		return fmt.Errorf("testbed: elect the preferred leaders of %s: %w", topic, err)
	}
	return nil
}

// knowsPreferredLeaders returns an error until the broker's metadata has the preferred leaders of the partitions.
func (c *Cluster) knowsPreferredLeaders(s *Server, topic string, partitions []Partition) error {
	metadata, err := c.metadata(s.addr)
	if err != nil {
		return fmt.Errorf("metadata of %s: %w", s.name, err)
	}
	leaders := make(map[int32]int32)
	for _, t := range metadata.Topics {
		if t.Name != topic {
			continue
		}
		for _, p := range t.Partitions {
			leaders[p.ID] = p.Leader
		}
	}
	for _, p := range partitions {
		leader, known := leaders[p.ID]
		if !known || leader != p.Replicas[0] {
			return fmt.Errorf("the metadata of %s does not have broker %d as the leader of %s/%d", s.name, p.Replicas[0], topic, p.ID)
		}
	}
	return nil
}

const kraftAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

// authorizerProperties returns the settings that enable the release's authorizer, if requested by
// the spec. Clients of the plain listener (brokers and the testbed) are anonymous and have full
// access.
func (s Spec) authorizerProperties(rel kafkaRelease) map[string]string {
	p := make(map[string]string)
	if !s.Authorizer {
		return p
	}
	p["super.users"] = "User:ANONYMOUS"
	switch {
	case rel.kraft():
		p["authorizer.class.name"] = kraftAuthorizer
	case rel.protocol.IsAtLeast(sarama.V2_4_0_0):
		p["authorizer.class.name"] = "kafka.security.authorizer.AclAuthorizer"
	default:
		p["authorizer.class.name"] = "kafka.security.auth.SimpleAclAuthorizer"
	}
	return p
}

// Allow adds ACLs that allow a user, such as "alice" or "CN=alice", to perform operations on a
// resource from any host. The name "*" matches all resources of the type; the cluster resource is
// named "kafka-cluster". It returns when every responsive broker has loaded the ACLs. It requires
// Spec.Authorizer and Kafka 0.11 or later.
func (c *Cluster) Allow(
	ctx context.Context,
	user string,
	resource sarama.AclResourceType,
	name string,
	operations ...sarama.AclOperation,
) error {
	acls := &sarama.ResourceAcls{
		ResourceType: resource, ResourceName: name, ResourcePatternType: sarama.AclPatternLiteral,
	}
	for _, operation := range operations {
		acls.Acls = append(acls.Acls, &sarama.Acl{
			Principal: "User:" + user, Host: "*", Operation: operation, PermissionType: sarama.AclPermissionAllow,
		})
	}
	err := c.withAdmin(ctx, func(admin sarama.ClusterAdmin) error {
		return admin.CreateACLs([]*sarama.ResourceAcls{acls})
	})
	if err != nil {
		return fmt.Errorf("testbed: allow %s on %s %s: %w", user, resource.String(), name, err)
	}
	return c.waitFor(ctx, "wait until the brokers have loaded the ACLs of "+user, func() error {
		for _, s := range c.responsive() {
			if err := c.knowsACLs(s, acls); err != nil {
				return fmt.Errorf("%s: %w", s.name, err)
			}
		}
		return nil
	})
}

// knowsACLs returns an error until the broker lists all ACLs.
func (c *Cluster) knowsACLs(s *Server, want *sarama.ResourceAcls) error {
	b := sarama.NewBroker(s.addr)
	if err := b.Open(c.clientConfig()); err != nil {
		return err
	}
	defer b.Close()
	for _, acl := range want.Acls {
		request := &sarama.DescribeAclsRequest{
			ResourceType:              want.ResourceType,
			ResourceName:              &want.ResourceName,
			ResourcePatternTypeFilter: want.ResourcePatternType,
			Principal:                 &acl.Principal,
			Host:                      &acl.Host,
			Operation:                 acl.Operation,
			PermissionType:            acl.PermissionType,
		}
		if c.release.protocol.IsAtLeast(sarama.V2_0_0_0) {
			request.Version = 1
		}
		response, err := b.DescribeAcls(request)
		if err != nil {
			return err
		}
		if response.Err != sarama.ErrNoError {
			return response.Err
		}
		if len(response.ResourceAcls) == 0 {
			return fmt.Errorf("%s is not allowed", acl.Operation.String())
		}
	}
	return nil
}
