package testbed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"

	"github.com/IBM/sarama"
	"github.com/go-zookeeper/zk"
)

// registry accesses the cluster's metadata, in ZooKeeper or in KRaft's metadata log. Every method
// makes one attempt.
type registry interface {
	// unregistered returns an error while a broker is still registered from its previous run.
	unregistered(ctx context.Context, id int) error
	// registered returns an error until a broker is registered.
	registered(ctx context.Context, s *Server) error
	// expire ends the session of a killed broker, and waits for the controller if necessary.
	expire(ctx context.Context, s *Server) error
	// expiryLine returns what is logged when the current session of a broker expires.
	expiryLine(ctx context.Context, s *Server) (logLine, error)
	// hasController returns an error while there is no controller.
	hasController(ctx context.Context) error
	createTopic(ctx context.Context, name string, assignment [][]int32, config map[string]string) error
	// addPartitions adds partitions to a topic that has present partitions.
	addPartitions(ctx context.Context, topic string, present int, assignment [][]int32) error
	deleteTopic(ctx context.Context, name string) error
	// partitions returns errNoTopic if the topic does not exist.
	partitions(ctx context.Context, topic string) ([]Partition, error)
	// elect requests a preferred leader election and returns when the request is accepted.
	elect(ctx context.Context, topic string, partitions []int32) error
	// reassigning returns the IDs of partitions that are being reassigned.
	reassigning(ctx context.Context, topic string) ([]int32, error)
}

var errNoTopic = errors.New("no such topic")

// Partition is the state of one partition in the cluster's registry.
type Partition struct {
	ID       int32
	Replicas []int32 // in the order of the assignment: the first is preferred
	Leader   int32   // -1: none
	ISR      []int32
}

// kraftRegistry sends requests to brokers.
type kraftRegistry struct{ *Cluster }

func (r kraftRegistry) registered(_ context.Context, s *Server) error {
	metadata, err := r.metadata(s.addr)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(metadata.Brokers, func(b *sarama.Broker) bool { return int(b.ID()) == s.id }) {
		return fmt.Errorf("%s does not name itself among the brokers", s.name)
	}
	return nil
}

// unregistered returns nil: a KRaft node can reuse its registration.
func (r kraftRegistry) unregistered(context.Context, int) error { return nil }

// hasController returns nil: a KRaft broker cannot complete startup without a controller.
func (r kraftRegistry) hasController(context.Context) error { return nil }

// withAdmin calls f with an admin client.
func (c *Cluster) withAdmin(ctx context.Context, f func(sarama.ClusterAdmin) error) error {
	return c.withClient(ctx, func(client sarama.Client) error {
		admin, err := sarama.NewClusterAdminFromClient(client)
		if err != nil {
			return err
		}
		return f(admin)
	})
}

func (r kraftRegistry) createTopic(ctx context.Context, name string, assignment [][]int32, config map[string]string) error {
	detail := &sarama.TopicDetail{
		NumPartitions:     -1, // both follow from the assignment
		ReplicationFactor: -1,
		ReplicaAssignment: make(map[int32][]int32),
		ConfigEntries:     make(map[string]*string),
	}
	for p, replicas := range assignment {
		detail.ReplicaAssignment[int32(p)] = replicas
	}
	for key, value := range config {
		detail.ConfigEntries[key] = &value
	}
	err := r.withAdmin(ctx, func(a sarama.ClusterAdmin) error { return a.CreateTopic(name, detail, false) })
	// The request is repeated if the controller resigns, although it may have been committed.
	if errors.Is(err, sarama.ErrTopicAlreadyExists) {
		return nil
	}
	return err
}

func (r kraftRegistry) addPartitions(ctx context.Context, topic string, present int, assignment [][]int32) error {
	total := int32(present + len(assignment))
	return r.withAdmin(ctx, func(a sarama.ClusterAdmin) error { return a.CreatePartitions(topic, total, assignment, false) })
}

func (r kraftRegistry) deleteTopic(ctx context.Context, name string) error {
	return r.withAdmin(ctx, func(a sarama.ClusterAdmin) error { return a.DeleteTopic(name) })
}

func (r kraftRegistry) partitions(_ context.Context, topic string) ([]Partition, error) {
	brokers := r.responsive()
	if len(brokers) == 0 {
		return nil, errors.New("no broker runs")
	}
	metadata, err := r.metadata(brokers[0].addr)
	if err != nil {
		return nil, err
	}
	for _, t := range metadata.Topics {
		if t.Name != topic {
			continue
		}
		out := make([]Partition, len(t.Partitions))
		for _, p := range t.Partitions {
			if int(p.ID) >= len(out) {
				return nil, fmt.Errorf("topic %s: partition %d of %d", topic, p.ID, len(out))
			}
			out[p.ID] = Partition{ID: p.ID, Replicas: p.Replicas, Leader: p.Leader, ISR: p.Isr}
		}
		return out, nil
	}
	return nil, errNoTopic
}

func (r kraftRegistry) elect(ctx context.Context, topic string, partitions []int32) error {
	return r.withAdmin(ctx, func(a sarama.ClusterAdmin) error {
		results, err := a.ElectLeaders(sarama.PreferredElection, map[string][]int32{topic: partitions})
		if err != nil {
			return err
		}
		var errs []error
		for p, result := range results[topic] {
			if result.ErrorCode != sarama.ErrNoError && result.ErrorCode != sarama.ErrElectionNotNeeded {
				errs = append(errs, fmt.Errorf("%s/%d: %w", topic, p, result.ErrorCode))
			}
		}
		return errors.Join(errs...)
	})
}

// zkRegistry reads and writes ZooKeeper like Kafka's own tools of the supported releases.
type zkRegistry struct{ *Cluster }

func brokerZnode(id int) string { return "/brokers/ids/" + strconv.Itoa(id) }

// controllerID returns the ID in the controller's znode.
func (c *Cluster) controllerID(ctx context.Context) (int, error) {
	data, err := c.znode(ctx, "/controller")
	if err != nil {
		return 0, err
	}
	var holder struct{ BrokerID int }
	if err := json.Unmarshal(data, &holder); err != nil {
		return 0, fmt.Errorf("znode /controller: %w", err)
	}
	return holder.BrokerID, nil
}

func (r zkRegistry) registered(ctx context.Context, s *Server) error {
	_, err := r.znode(ctx, brokerZnode(s.id))
	return err
}

func (r zkRegistry) unregistered(ctx context.Context, id int) error {
	switch _, err := r.znode(ctx, brokerZnode(id)); {
	case err == nil:
		return fmt.Errorf("broker %d is still registered by its former session", id)
	case errors.Is(err, zk.ErrNoNode):
		return nil
	default:
		return err
	}
}

func (r zkRegistry) hasController(ctx context.Context) error {
	_, err := r.znode(ctx, "/controller")
	return err
}

func (r zkRegistry) createTopic(ctx context.Context, name string, assignment [][]int32, config map[string]string) error {
	partitions := make(map[string][]int32)
	for p, replicas := range assignment {
		partitions[strconv.Itoa(p)] = replicas
	}
	if config == nil {
		config = map[string]string{}
	}
	// Write the settings first, because the controller reacts to the topic's znode.
	settings, err := json.Marshal(map[string]any{"version": 1, "config": config})
	if err != nil {
		return err
	}
	topic, err := json.Marshal(map[string]any{"version": 1, "partitions": partitions})
	if err != nil {
		return err
	}
	if err := r.createZnode(ctx, "/config/topics/"+name, settings); err != nil {
		return err
	}
	return r.createZnode(ctx, "/brokers/topics/"+name, topic)
}

// addPartitions preserves fields that newer releases add to the topic's znode.
func (r zkRegistry) addPartitions(ctx context.Context, topic string, present int, assignment [][]int32) error {
	name := "/brokers/topics/" + topic
	data, version, err := r.versioned(ctx, name)
	if err != nil {
		return err
	}
	var topicData map[string]json.RawMessage
	if err := json.Unmarshal(data, &topicData); err != nil {
		return fmt.Errorf("znode of topic %s: %w", topic, err)
	}
	var partitions map[string][]int32
	if err := json.Unmarshal(topicData["partitions"], &partitions); err != nil {
		return fmt.Errorf("znode of topic %s: %w", topic, err)
	}
	for i, replicas := range assignment {
		partitions[strconv.Itoa(present+i)] = replicas
	}
	topicData["partitions"], err = json.Marshal(partitions)
	if err != nil {
		return err
	}
	data, err = json.Marshal(topicData)
	if err != nil {
		return err
	}
	return r.setZnode(ctx, name, data, version)
}

// deleteTopic waits until the controller removes the request. It does that last, after the topic and its settings.
func (r zkRegistry) deleteTopic(ctx context.Context, name string) error {
	request := "/admin/delete_topics/" + name
	if err := r.createZnode(ctx, request, nil); err != nil {
		return err
	}
	return r.waitFor(ctx, "wait for the controller", func() error {
		_, err := r.znode(ctx, request)
		if errors.Is(err, zk.ErrNoNode) {
			return nil
		}
		return errors.Join(errors.New(request+" is still there"), err)
	})
}

func (r zkRegistry) partitions(ctx context.Context, topic string) ([]Partition, error) {
	data, err := r.znode(ctx, "/brokers/topics/"+topic)
	if errors.Is(err, zk.ErrNoNode) {
		return nil, errNoTopic
	}
	if err != nil {
		return nil, err
	}
	var assigned struct{ Partitions map[string][]int32 }
	if err := json.Unmarshal(data, &assigned); err != nil {
		return nil, fmt.Errorf("znode of topic %s: %w", topic, err)
	}
	out := make([]Partition, len(assigned.Partitions))
	for i := range out {
		out[i] = Partition{ID: int32(i), Leader: -1, Replicas: assigned.Partitions[strconv.Itoa(i)]}
		data, err := r.znode(ctx, fmt.Sprintf("/brokers/topics/%s/partitions/%d/state", topic, i))
		if errors.Is(err, zk.ErrNoNode) {
			continue // the controller has not got to it yet
		}
		if err != nil {
			return nil, err
		}
		if err := json.Unmarshal(data, &out[i]); err != nil {
			return nil, fmt.Errorf("znode of partition %s/%d: %w", topic, i, err)
		}
	}
	return out, nil
}

const electionZnode = "/admin/preferred_replica_election"

func (r zkRegistry) elect(ctx context.Context, topic string, partitions []int32) error {
	type partition struct {
		Topic     string `json:"topic"`
		Partition int32  `json:"partition"`
	}
	var list []partition
	for _, p := range partitions {
		list = append(list, partition{topic, p})
	}
	data, err := json.Marshal(map[string]any{"version": 1, "partitions": list})
	if err != nil {
		return err
	}
	// Another election may be in progress; it takes milliseconds.
	err = r.waitFor(ctx, "ask for an election", func() error {
		err := r.createZnode(ctx, electionZnode, data)
		if err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return permanent{err}
		}
		return err
	})
	if err != nil {
		return err
	}
	return r.waitFor(ctx, "wait until the controller has taken the election", func() error {
		_, err := r.znode(ctx, electionZnode)
		if errors.Is(err, zk.ErrNoNode) {
			return nil
		}
		return errors.Join(errors.New("the election is still there"), err)
	})
}

// ZK returns a connection to the ensemble, which is opened on the first call and closed by Stop,
// or nil in KRaft mode. It expects full paths; see Path. Its methods block while there is no
// quorum.
func (c *Cluster) ZK() *zk.Conn {
	if len(c.zookeepers) == 0 {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.zk == nil {
		// Connect fails only if the list is empty.
		conn, _, err := zk.Connect(addresses(c.zookeepers), c.spec.SessionTimeout, zk.WithLogger(quiet{}), zk.WithLogInfo(false))
		if err != nil {
			panic("testbed: " + err.Error())
		}
		c.authorize(conn)
		c.zk = conn
	}
	return c.zk
}

type quiet struct{}

func (quiet) Printf(string, ...any) {}

// CloseZK ends the session of ZK, which opens another one when it is called again. Call it before you replace
// ZooKeeper's data, because a server refuses clients that have seen later transactions.
func (c *Cluster) CloseZK() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.zk != nil {
		c.zk.Close()
		c.zk = nil
	}
}

// Path returns the full path of a Kafka znode, including the chroot.
func (c *Cluster) Path(znode string) string { return c.spec.Chroot + znode }

// onZnode calls f with the full path of a Kafka znode. It has its own timeout, because the client
// blocks while there is no quorum.
func onZnode[T any](ctx context.Context, c *Cluster, name string, f func(conn *zk.Conn, path string) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, c.spec.requestTimeout())
	defer cancel()
	value, err := await(ctx, func() (T, error) { return f(c.ZK(), c.Path(name)) })
	if err != nil {
		return value, fmt.Errorf("znode %s: %w", c.Path(name), err)
	}
	return value, nil
}

// znode reads a Kafka znode.
func (c *Cluster) znode(ctx context.Context, name string) ([]byte, error) {
	data, _, err := c.versioned(ctx, name)
	return data, err
}

// versioned reads a znode and its version for setZnode.
func (c *Cluster) versioned(ctx context.Context, name string) (data []byte, version int32, err error) {
	type content struct {
		data []byte
		stat *zk.Stat
	}
	got, err := onZnode(ctx, c, name, func(conn *zk.Conn, path string) (content, error) {
		data, stat, err := conn.Get(path)
		return content{data, stat}, err
	})
	if err != nil {
		return nil, 0, err
	}
	return got.data, got.stat.Version, nil
}

// children returns the children of a Kafka znode.
func (c *Cluster) children(ctx context.Context, name string) ([]string, error) {
	return onZnode(ctx, c, name, func(conn *zk.Conn, path string) ([]string, error) {
		children, _, err := conn.Children(path)
		return children, err
	})
}

// setZnode updates a Kafka znode, unless it was changed since the given version.
func (c *Cluster) setZnode(ctx context.Context, name string, data []byte, version int32) error {
	_, err := onZnode(ctx, c, name, func(conn *zk.Conn, path string) (*zk.Stat, error) { return conn.Set(path, data, version) })
	return err
}

// createZnode creates one of Kafka's znodes, persistent and open to all.
func (c *Cluster) createZnode(ctx context.Context, name string, data []byte) error {
	_, err := onZnode(ctx, c, name, func(conn *zk.Conn, path string) (string, error) {
		return conn.Create(path, data, 0, zk.WorldACL(zk.PermAll))
	})
	return err
}

// deleteZnode deletes one of Kafka's znodes, if it exists.
func (c *Cluster) deleteZnode(ctx context.Context, name string) error {
	_, err := onZnode(ctx, c, name, func(conn *zk.Conn, path string) (struct{}, error) { return struct{}{}, conn.Delete(path, -1) })
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	return err
}

// createPath creates a path and what lies above it, the chroot not added.
func (c *Cluster) createPath(ctx context.Context, fullPath string) error {
	if fullPath == "" || fullPath == "/" {
		return nil
	}
	if err := c.createPath(ctx, path.Dir(fullPath)); err != nil {
		return err
	}
	_, err := await(ctx, func() (string, error) {
		return c.ZK().Create(fullPath, nil, 0, zk.WorldACL(zk.PermAll))
	})
	if err != nil && !errors.Is(err, zk.ErrNodeExists) {
		return fmt.Errorf("testbed: create znode %s: %w", fullPath, err)
	}
	return nil
}
