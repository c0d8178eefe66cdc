package poll

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// simulatedCluster is a KRaft cluster of three brokers whose producers and consumers follow a clock. It
// answers the requests of a Poller.
type simulatedCluster struct {
	*fakeCluster
	started time.Time
	brokers map[int32]bool // whether they run
	topics  map[string]*simulatedTopic
	groups  map[string]*simulatedGroup
	disk    int64 // size of each broker's disk; 0 if log directories are not reported
	// offsetsRetention is how long Kafka keeps the offsets of inactive groups; 0: for ever.
	offsetsRetention time.Duration
}

type simulatedTopic struct {
	id        string
	rate      float64 // messages per second
	due       float64 // part of the next message
	retention time.Duration
	replicas  []int32
	isr       []int32
	offline   []int32 // replicas on a failed disk
	leader    int32
	// ends are the end offsets after each minute.
	ends []int64
	// aborted is where the last aborted transaction starts and ends.
	aborted [2]int64
}

type simulatedGroup struct {
	topics   []string
	protocol string
	members  int
	commits  map[string]int64 // by topic
	active   time.Duration    // last time that it had members or committed
	deleted  bool
	step     func() // before each poll; may be nil
}

func newSimulatedCluster() *simulatedCluster {
	s := &simulatedCluster{
		fakeCluster: newFake(),
		started:     time.Now(),
		brokers:     map[int32]bool{0: true, 1: true, 2: true},
		topics:      map[string]*simulatedTopic{},
		groups:      map[string]*simulatedGroup{},
	}
	s.identity = kraftIdentity
	s.identity.Timestamps = true
	s.identity.StableOffsets = true
	s.quorum = &cluster.Quorum{
		Leader: 1,
		Voters: []cluster.QuorumReplica{
			{ID: 0, LogEnd: cluster.OffsetAt(7)},
			{ID: 1, LogEnd: cluster.OffsetAt(7)},
			{ID: 2, LogEnd: cluster.OffsetAt(7)},
		},
	}
	s.addTopic(cluster.OffsetsTopic, 0, 0)
	return s
}

func (s *simulatedCluster) addTopic(name string, rate float64, retention time.Duration) *simulatedTopic {
	t := &simulatedTopic{
		id:        name,
		rate:      rate,
		retention: retention,
		replicas:  []int32{1, 2, 0},
		isr:       []int32{1, 2, 0},
		leader:    1,
		ends:      []int64{0},
	}
	s.topics[name] = t
	return t
}

func (s *simulatedCluster) now() time.Duration { return time.Since(s.started) }

// produce adds the messages of all minutes that have begun.
func (s *simulatedCluster) produce() {
	minute := int(s.now()/time.Minute) + 1
	for _, t := range s.topics {
		for len(t.ends) <= minute {
			t.due += t.rate * 60
			produced := int64(t.due)
			t.due -= float64(produced)
			t.ends = append(t.ends, t.ends[len(t.ends)-1]+produced)
		}
	}
}

// endAt returns the end of the log at a time.
func (t *simulatedTopic) endAt(at time.Duration) int64 {
	if at < 0 {
		return 0
	}
	minute := min(int(at/time.Minute), len(t.ends)-2)
	from := t.ends[minute]
	to := t.ends[minute+1]
	return from + int64(float64(to-from)*float64(at%time.Minute)/float64(time.Minute))
}

// readTo returns up to where a consumer reads. It does not commit past an aborted transaction before it gets the
// next message.
func (t *simulatedTopic) readTo(at time.Duration) int64 {
	end := t.endAt(at)
	if end > t.aborted[0] && end <= t.aborted[1] {
		return t.aborted[0]
	}
	return end
}

// abort writes an aborted transaction to the end of the log.
func (t *simulatedTopic) abort(records int64) {
	last := len(t.ends) - 1
	t.aborted = [2]int64{t.ends[last], t.ends[last] + records}
	t.ends[last] += records
}

// recreate deletes the topic and creates it again.
func (t *simulatedTopic) recreate() {
	t.id += "'"
	clear(t.ends)
}

// startAt returns the start of the log. Kafka deletes whole segments.
func (t *simulatedTopic) startAt(at time.Duration) int64 {
	if t.retention == 0 {
		return 0
	}
	segment := max(t.retention/24, time.Minute)
	return t.endAt((at - t.retention).Truncate(segment))
}

// written returns when a message was written.
func (t *simulatedTopic) written(offset int64) time.Duration {
	minute := sort.Search(len(t.ends), func(i int) bool { return t.ends[i] > offset })
	if minute == 0 || minute == len(t.ends) {
		return time.Duration(minute) * time.Minute
	}
	from := t.ends[minute-1]
	to := t.ends[minute]
	fraction := float64(offset-from) / float64(to-from)
	return time.Duration((float64(minute-1) + fraction) * float64(time.Minute))
}

// elect makes the first replica the leader that can lead.
func (s *simulatedCluster) elect() {
	for _, t := range s.topics {
		t.leader = cluster.NoLeader
		for _, r := range t.replicas {
			if s.brokers[r] && slices.Contains(t.isr, r) && !slices.Contains(t.offline, r) {
				t.leader = r
				break
			}
		}
	}
}

// setBroker starts or stops a broker.
func (s *simulatedCluster) setBroker(id int32, running bool) {
	s.brokers[id] = running
	for _, t := range s.topics {
		t.isr = slices.DeleteFunc(slices.Clone(t.replicas), func(r int32) bool { return !s.brokers[r] })
	}
	s.elect()
}

// Probe implements brokerClient, like the following methods.
func (s *simulatedCluster) Probe(_ context.Context, n kafka.Node) (time.Duration, error) {
	if n.ID >= 0 && !s.brokers[n.ID] {
		return 0, errors.New("connection refused")
	}
	return time.Millisecond, nil
}

func (s *simulatedCluster) registration(id int32) *cluster.Registration {
	return &cluster.Registration{ID: id, Fenced: !s.brokers[id], Endpoints: []cluster.Endpoint{{Host: "b", Port: int(9000 + id)}}}
}

func (s *simulatedCluster) Metadata(context.Context, kafka.Node) (*kafka.Metadata, error) {
	m := &kafka.Metadata{
		Brokers:       map[int32]*cluster.Registration{},
		ClusterID:     "id",
		Controller:    0,
		TopicMetadata: &cluster.TopicMetadata{OfflineReplicasKnown: true},
	}
	for id, running := range s.brokers {
		if running {
			m.Brokers[id] = s.registration(id)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.topics)) {
		t := s.topics[name]
		p := cluster.Partition{
			State:    cluster.StateRecorded,
			Replicas: t.replicas,
			Leader:   t.leader,
			ISR:      t.isr,
			Version:  cluster.NoVersion,
			Offline:  slices.Clone(t.offline),
		}
		for _, r := range t.replicas {
			if !s.brokers[r] {
				p.Offline = append(p.Offline, r)
			}
		}
		m.TopicMetadata.Topics = append(m.TopicMetadata.Topics, cluster.Topic{Name: name, ID: t.id, Partitions: []cluster.Partition{p}})
	}
	return m, nil
}

func (s *simulatedCluster) DescribeCluster(context.Context, kafka.Node) (*kafka.ClusterDescription, error) {
	d := &kafka.ClusterDescription{Brokers: map[int32]*cluster.Registration{}}
	for id := range s.brokers {
		d.Brokers[id] = s.registration(id)
	}
	return d, nil
}

func (s *simulatedCluster) Reassignments(context.Context, kafka.Node) (kafka.Moves, error) {
	return nil, nil
}

func (s *simulatedCluster) TopicConfigs(
	_ context.Context,
	_ kafka.Node,
	topics []string,
	_ ...string,
) (map[string]map[string]string, map[string]error, error) {
	all := map[string]map[string]string{}
	for _, name := range topics {
		t := s.topics[name]
		retention := t.retention.Milliseconds()
		if retention == 0 {
			retention = -1
		}
		all[name] = map[string]string{
			minISRKey:         "1",
			retentionBytesKey: "-1",
			tieredKey:         "false",
			cleanupPolicyKey:  "delete",
			retentionKey:      fmt.Sprint(retention),
		}
	}
	return all, nil, nil
}

func (s *simulatedCluster) ListGroups(_ context.Context, n kafka.Node) (listed []kafka.ListedGroup, err error) {
	if n.ID != s.topics[cluster.OffsetsTopic].leader {
		return nil, nil
	}
	for _, name := range slices.Sorted(maps.Keys(s.groups)) {
		g := s.groups[name]
		if !g.deleted && (g.members > 0 || s.identity.EmptyGroups) {
			listed = append(listed, kafka.ListedGroup{Name: name, ProtocolType: g.protocol, Type: cluster.GroupTypeClassic})
		}
	}
	return listed, nil
}

func (s *simulatedCluster) DescribeGroups(_ context.Context, _ kafka.Node, _ string, groups []string) (map[string]kafka.DescribedGroup, error) {
	all := map[string]kafka.DescribedGroup{}
	for _, name := range groups {
		g := s.groups[name]
		d := kafka.DescribedGroup{State: "Empty", Members: g.members}
		if g.members > 0 {
			d.State = "Stable"
		}
		for i := range g.members {
			client := cluster.GroupClient{ID: fmt.Sprint("client", i), Host: "h"}
			if i == 0 && g.protocol == "consumer" {
				client.Assigned = map[string][]int32{}
				for _, topic := range g.topics {
					client.Assigned[topic] = []int32{0}
				}
				d.Topics = g.topics
				d.Assigned = client.Assigned
			}
			d.Clients = append(d.Clients, client)
		}
		all[name] = d
	}
	return all, nil
}

func (s *simulatedCluster) CommittedOffsetsOf(_ context.Context, _ kafka.Node, groups []string) (map[string]kafka.GroupCommits, error) {
	all := map[string]kafka.GroupCommits{}
	for _, name := range groups {
		all[name] = kafka.GroupCommits{Topics: s.committed(name, nil)}
	}
	return all, nil
}

func (s *simulatedCluster) CommittedOffsets(
	_ context.Context,
	_ kafka.Node,
	group string,
	requested map[string][]int32,
) ([]cluster.GroupOffsets, error) {
	return s.committed(group, requested), nil
}

// committed returns the committed offsets of a group, for all topics or for the requested ones.
func (s *simulatedCluster) committed(group string, requested map[string][]int32) (all []cluster.GroupOffsets) {
	g := s.groups[group]
	if g == nil || g.deleted {
		return nil
	}
	for _, topic := range slices.Sorted(maps.Keys(g.commits)) {
		if requested != nil && requested[topic] == nil {
			continue
		}
		all = append(all, cluster.GroupOffsets{Topic: topic, Commits: []cluster.Commit{{Offset: cluster.OffsetAt(g.commits[topic])}}})
	}
	return all
}

// expireOffsets deletes the offsets of groups that have been inactive for too long.
func (s *simulatedCluster) expireOffsets() {
	for _, g := range s.groups {
		if g.members > 0 {
			g.active = s.now()
		}
		if s.offsetsRetention > 0 && s.now()-g.active >= s.offsetsRetention {
			clear(g.commits)
			g.deleted = true
		}
	}
}

// updateRegistry stores the brokers and topics in ZooKeeper.
func (s *simulatedCluster) updateRegistry() {
	m, _ := s.Metadata(context.Background(), kafka.Node{})
	s.registry = fakeRegistry{
		Registrations: cluster.NewResult(m.Brokers),
		Controller:    cluster.NewResult(cluster.Controller{Exists: true, Named: true}),
		Metadata:      cluster.NewResult(m.TopicMetadata),
	}
}

func (s *simulatedCluster) ListOffsets(
	_ context.Context,
	_ kafka.Node,
	position kafka.Position,
	requested map[string][]int32,
) (kafka.LogOffsets, error) {
	all := kafka.LogOffsets{Offsets: map[string][]cluster.Offset{}}
	for name := range requested {
		t := s.topics[name]
		offset := t.endAt(s.now())
		if position == kafka.Earliest {
			offset = t.startAt(s.now())
		}
		all.Offsets[name] = []cluster.Offset{cluster.OffsetAt(offset)}
	}
	return all, nil
}

// messageSize is the size of each message.
const messageSize = 1000

func (s *simulatedCluster) LogDirs(_ context.Context, n kafka.Node) ([]cluster.LogDir, error) {
	dir := cluster.LogDir{Path: "/data", Logs: map[string]cluster.TopicLogs{}, Total: s.disk}
	for name, t := range s.topics {
		if slices.Contains(t.replicas, n.ID) {
			messages := t.endAt(s.now()) - t.startAt(s.now())
			dir.Logs[name] = cluster.TopicLogs{Replicas: 1, Bytes: messageSize * messages}
		}
	}
	dir.Usable = max(s.disk-dir.Size(), 0)
	return []cluster.LogDir{dir}, nil
}

func (s *simulatedCluster) OffsetsSince(_ context.Context, _ kafka.Node, requested map[string]map[int32]time.Time) (kafka.Offsets, error) {
	all := kafka.Offsets{}
	for name, partitions := range requested {
		t := s.topics[name]
		all[name] = map[int32]kafka.PartitionOffset{}
		for id, since := range partitions {
			offset := max(t.endAt(since.Sub(s.started)), t.startAt(s.now()))
			if offset >= t.endAt(s.now()) {
				all[name][id] = kafka.PartitionOffset{Offset: cluster.UnknownOffset}
				continue
			}
			at := s.started.Add(t.written(offset))
			if at.Before(since) {
				at = since
			}
			all[name][id] = kafka.PartitionOffset{Offset: cluster.OffsetAt(offset), At: at}
		}
	}
	return all, nil
}
