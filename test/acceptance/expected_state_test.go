//go:build cluster

package acceptance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// clusterState is the state of the cluster, read independently of evenkeel: from ZooKeeper or, in
// KRaft mode, from the metadata of a broker that stays up.
type clusterState struct {
	from, to            time.Time // start and end of the first read with this result
	confirmed           time.Time // start of the last read with this result
	brokers             int       // IDs are below this number
	registered          []int
	registrationChanges int32 // cversion of /brokers/ids, incremented when a broker registers or unregisters
	controller          int   // -1: none; or controllerUnknown
	election            int64 // czxid of /controller, which changes with every election
	partitions          map[partitionID]partitionState
}

type partitionID struct {
	topic string
	id    int
}

type partitionState struct {
	Leader   int   `json:"leader"`
	ISR      []int `json:"isr"`
	replicas []int
	version  int32 // version of the state znode
}

// controllerUnknown is the value of controller if brokers do not report it.
const controllerUnknown = -2

// stateReader reads the state once.
type stateReader func(c *testbed.Cluster) (clusterState, error)

// stateRecorder reads the state many times a second.
type stateRecorder struct {
	mu     sync.Mutex
	states []clusterState
	done   chan struct{}
	cancel context.CancelFunc
}

// record starts reading. Failed reads, for example without a quorum, are skipped.
func record(t *testing.T, c *testbed.Cluster, read stateReader) *stateRecorder {
	ctx, cancel := context.WithCancel(context.Background())
	r := &stateRecorder{done: make(chan struct{}), cancel: cancel}
	go func() {
		defer close(r.done)
		for ; ctx.Err() == nil; time.Sleep(30 * time.Millisecond) {
			if v, err := read(c); err == nil {
				r.add(v)
			}
		}
	}()
	t.Cleanup(r.stop)
	return r
}

// add adds a state, or confirms the last one if nothing has changed.
func (r *stateRecorder) add(v clusterState) {
	r.mu.Lock()
	defer r.mu.Unlock()
	v.confirmed = v.from
	if n := len(r.states); n > 0 {
		same := r.states[n-1]
		same.from = v.from
		same.to = v.to
		same.confirmed = v.confirmed
		if reflect.DeepEqual(same, v) {
			r.states[n-1].confirmed = v.confirmed
			return
		}
	}
	r.states = append(r.states, v)
}

// lastElection returns when a new controller was last seen, or zero if it has not changed.
func (r *stateRecorder) lastElection() (at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := 1; i < len(r.states); i++ {
		if r.states[i].election != r.states[i-1].election {
			at = r.states[i].from
		}
	}
	return at
}

// stop waits for at most a few seconds, because a read blocks without a quorum until the cluster
// is stopped.
func (r *stateRecorder) stop() {
	r.cancel()
	select {
	case <-r.done:
	case <-time.After(5 * time.Second):
	}
}

// readZooKeeper reads the state from ZooKeeper.
func readZooKeeper(c *testbed.Cluster) (clusterState, error) {
	v := clusterState{from: time.Now(), brokers: len(c.Brokers()), controller: -1, partitions: map[partitionID]partitionState{}}
	ids, stat, err := c.ZK().Children(c.Path("/brokers/ids"))
	if err != nil {
		return v, err
	}
	v.registrationChanges = stat.Cversion
	for _, id := range ids {
		n, err := strconv.Atoi(id)
		if err != nil {
			return v, err
		}
		v.registered = append(v.registered, n)
	}
	topics, _, err := c.ZK().Children(c.Path("/brokers/topics"))
	if err != nil {
		return v, err
	}
	for _, topic := range topics {
		if err := v.readTopic(c, topic); err != nil {
			return v, err
		}
	}
	var controller struct{ BrokerID int }
	stat, err = readJSON(c, "/controller", &controller)
	if err == nil {
		v.controller = controller.BrokerID
		v.election = stat.Czxid
	} else if !errors.Is(err, zk.ErrNoNode) {
		return v, err
	}
	v.to = time.Now()
	return v, nil
}

func (v *clusterState) readTopic(c *testbed.Cluster, topic string) error {
	var assigned struct{ Partitions map[string][]int }
	if _, err := readJSON(c, "/brokers/topics/"+topic, &assigned); err != nil {
		return err
	}
	for key, replicas := range assigned.Partitions {
		id, err := strconv.Atoi(key)
		if err != nil {
			return err
		}
		p := partitionState{replicas: replicas}
		stat, err := readJSON(c, "/brokers/topics/"+topic+"/partitions/"+key+"/state", &p)
		if err != nil {
			return err
		}
		p.version = stat.Version
		v.partitions[partitionID{topic, id}] = p
	}
	return nil
}

func readJSON(c *testbed.Cluster, znode string, into any) (*zk.Stat, error) {
	data, stat, err := c.ZK().Get(c.Path(znode))
	if err != nil {
		return nil, err
	}
	return stat, json.Unmarshal(data, into)
}

// between returns all states that were current at some time in the interval, including the last
// one before it. It returns nil if the interval starts before the first read.
func (r *stateRecorder) between(from, to time.Time) []clusterState {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.states) == 0 || from.Before(r.states[0].from) {
		return nil
	}
	first := 0
	for i, v := range r.states {
		if v.to.Before(from) {
			first = i
		}
	}
	var all []clusterState
	for _, v := range r.states[first:] {
		all = append(all, v)
		if v.confirmed.After(to) {
			break
		}
	}
	return all
}

// possible returns all values that each series may have had in the interval. Series that may have
// had another value between two reads are omitted.
func (r *stateRecorder) possible(from, to time.Time) map[string][]float64 {
	states := r.between(from, to)
	values := map[string][]float64{}
	for _, v := range states {
		for series, value := range v.metrics() {
			if !slices.Contains(values[series], value) {
				values[series] = append(values[series], value)
			}
		}
	}
	for i := 1; i < len(states); i++ {
		for series, extremes := range states[i].partialCounts(states[i-1]) {
			values[series] = append(values[series], extremes[:]...)
		}
	}
	for i := 1; i < len(states); i++ {
		for _, series := range states[i].ambiguousSince(states[i-1]) {
			delete(values, series)
		}
	}
	return values
}

// ambiguousSince returns the series that may have had another value between two reads.
func (v clusterState) ambiguousSince(before clusterState) (series []string) {
	missed := v.registrationChanges-before.registrationChanges > 1 || len(v.partitions) != len(before.partitions)
	moved := false
	for name, p := range v.partitions {
		was, there := before.partitions[name]
		moved = moved || p.version != was.version
		if !there || p.version-was.version > 1 {
			missed = true
			for _, metric := range stateMetrics {
				series = append(series, partitionSeries(metric, name))
			}
		}
	}
	if moved && len(v.registered) != len(before.registered) {
		missed = true // partition counts depend on the order of the changes
	}
	if v.registrationChanges-before.registrationChanges > 1 {
		for id := range v.brokers {
			series = append(series, brokerSeries("kafka_broker_registered", id))
		}
	}
	if v.election != before.election && v.controller >= 0 && before.controller >= 0 {
		series = append(series, "kafka_active_controllers")
		for id := range v.brokers {
			series = append(series, brokerSeries("kafka_broker_is_controller", id))
		}
	}
	if missed {
		series = slices.AppendSeq(series, maps.Keys(countSeries))
	}
	return series
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

func brokerSeries(metric string, id int) string { return fmt.Sprintf(`%s{broker="%d"}`, metric, id) }

func partitionSeries(metric string, p partitionID) string {
	return fmt.Sprintf(`kafka_topic_partition_%s{partition="%d",topic="%s"}`, metric, p.id, p.topic)
}

// stateMetrics are the metrics of a partition's state.
var stateMetrics = []string{"leader", "in_sync_replica", "leader_is_preferred", "under_replicated_partition"}

// metrics returns the expected values of all series that follow from the state.
func (v clusterState) metrics() map[string]float64 {
	want := v.counts()
	for name, p := range v.partitions {
		want[partitionSeries("leader", name)] = float64(p.Leader)
		want[partitionSeries("replicas", name)] = float64(len(p.replicas))
		want[partitionSeries("in_sync_replica", name)] = float64(len(p.ISR))
		want[partitionSeries("leader_is_preferred", name)] = boolToFloat(p.Leader == p.replicas[0])
		want[partitionSeries("under_replicated_partition", name)] = boolToFloat(len(p.ISR) < len(p.replicas))
	}
	for id := range v.brokers {
		want[brokerSeries("kafka_broker_registered", id)] = boolToFloat(slices.Contains(v.registered, id))
		if v.controller != controllerUnknown {
			want[brokerSeries("kafka_broker_is_controller", id)] = boolToFloat(v.controller == id)
		}
	}
	if v.controller != controllerUnknown {
		want["kafka_active_controllers"] = boolToFloat(v.controller >= 0)
	}
	return want
}

// maxBrokers is the maximum number of brokers in these tests.
const maxBrokers = 3

// countSeries are the series that aggregate partitions.
var countSeries = func() map[string]bool {
	all := map[string]bool{}
	for series := range (clusterState{brokers: maxBrokers}).counts() {
		all[series] = true
	}
	for id := range maxBrokers { // absent for a broker without preferred partitions
		all[brokerSeries("kafka_broker_leader_imbalance_ratio", id)] = true
	}
	return all
}()

// counts returns the expected values of series that aggregate partitions. evenkeel may read
// partitions before and after a change, so any value between the minimum and maximum is valid.
func (v clusterState) counts() map[string]float64 {
	want := map[string]float64{
		"kafka_offline_partitions":                                0,
		`kafka_under_replicated_partitions{reason="broker_down"}`: 0,
		`kafka_under_replicated_partitions{reason="lagging"}`:     0,
		`kafka_not_preferred_partitions{electable="true"}`:        0,
		`kafka_not_preferred_partitions{electable="false"}`:       0,
	}
	preferred := map[int]float64{}
	for id := range v.brokers {
		for _, metric := range []string{"kafka_broker_leaders", "kafka_broker_leader_imbalance_ratio", "kafka_broker_out_of_sync_replicas"} {
			want[brokerSeries(metric, id)] = 0
		}
	}
	for _, p := range v.partitions {
		v.count(p, want)
		preferred[p.replicas[0]]++
	}
	for id := range v.brokers {
		if ratio := brokerSeries("kafka_broker_leader_imbalance_ratio", id); preferred[id] == 0 {
			delete(want, ratio)
		} else {
			want[ratio] /= preferred[id]
		}
	}
	return want
}

// partialCounts returns the lowest and highest value of each count while the controller changes one partition after
// the other. If some changes raise a count and others lower it, these lie outside the values before and after.
func (v clusterState) partialCounts(before clusterState) map[string][2]float64 {
	extremes := map[string][2]float64{}
	for id, p := range v.partitions {
		old, existed := before.partitions[id]
		if !existed {
			old = p
		}
		from := map[string]float64{}
		to := map[string]float64{}
		v.count(old, from)
		v.count(p, to)
		for series := range countSeries {
			sum := extremes[series]
			extremes[series] = [2]float64{sum[0] + min(from[series], to[series]), sum[1] + max(from[series], to[series])}
		}
	}
	// The ratios are not sums over partitions.
	after := v.counts()
	maps.DeleteFunc(extremes, func(series string, _ [2]float64) bool {
		_, exists := after[series]
		return !exists || strings.Contains(series, "_ratio")
	})
	return extremes
}

// count adds a partition to the aggregated values.
func (v clusterState) count(p partitionState, want map[string]float64) {
	if p.Leader >= 0 {
		want[brokerSeries("kafka_broker_leaders", p.Leader)]++
	}
	if !slices.Contains(v.registered, p.Leader) {
		want["kafka_offline_partitions"]++
	}
	if first := p.replicas[0]; p.Leader != first {
		want[brokerSeries("kafka_broker_leader_imbalance_ratio", first)]++
		if slices.Contains(v.registered, first) && slices.Contains(p.ISR, first) {
			want[`kafka_not_preferred_partitions{electable="true"}`]++
		} else {
			want[`kafka_not_preferred_partitions{electable="false"}`]++
		}
	}
	reason := ""
	for _, r := range p.replicas {
		if slices.Contains(p.ISR, r) {
			continue
		}
		want[brokerSeries("kafka_broker_out_of_sync_replicas", r)]++
		if slices.Contains(v.registered, r) {
			reason = "lagging"
		} else if reason == "" {
			reason = "broker_down"
		}
	}
	if reason != "" {
		want[`kafka_under_replicated_partitions{reason="`+reason+`"}`]++
	}
}

func TestPartialCounts(t *testing.T) {
	ledBy := func(leaders ...int) clusterState {
		v := clusterState{brokers: 2, registered: []int{0, 1}, partitions: map[partitionID]partitionState{}}
		for id, leader := range leaders {
			v.partitions[partitionID{"t", id}] = partitionState{Leader: leader, ISR: []int{0, 1}, replicas: []int{0, 1}}
		}
		return v
	}
	before := ledBy(0, 1, 0, 1)
	for name, c := range map[string]struct {
		after clusterState
		want  [2]float64
	}{
		"no change":        {before, [2]float64{2, 2}},
		"one leader moves": {ledBy(0, 0, 0, 1), [2]float64{2, 3}},
		"two leaders swap": {ledBy(1, 0, 0, 1), [2]float64{1, 3}},
	} {
		if got := c.after.partialCounts(before)[brokerSeries("kafka_broker_leaders", 0)]; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
