//go:build cluster && verify

package acceptance

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// testCluster describes a cluster on which several faults are tested.
type testCluster struct {
	name string
	spec func(kafka string) testbed.Spec
	// setup creates topics and groups. If nil, it creates topic "test" with a few messages and
	// consumer groups.
	setup func(s *faultTest)
	// config returns evenkeel's configuration of the cluster without name and poll settings. If
	// nil, it has only the addresses.
	config func(s *faultTest) string
	// globalConfig returns the top-level configuration. It may be nil.
	globalConfig func(s *faultTest) string
}

// faultTest is a testCluster of one release that is monitored by evenkeel.
type faultTest struct {
	t       *testing.T // test of the current fault
	cluster *testCluster
	release string
	c       *testbed.Cluster
	p       *program
	file    string // path of evenkeel's configuration
	healthy samples
	started time.Time // start of the current fault
	broken  bool      // the last fault did not complete
	reloads int
	removed int // number of permanently removed brokers
	trusted atomic.Int32
	size    resourceUsage
	random  *rand.Rand
	victims []*testbed.Server // servers affected by the current fault
	undo    func()            // ends the current fault
	disk    *os.File          // for the state file, if it has its own disk

	watched  []string           // groups in the configuration, for releases that do not list them
	constant map[string]float64 // expected values of group metrics, by series
}

func (s *faultTest) kraft() bool { return s.release[0] >= '4' }

// open starts the cluster and evenkeel, unless they are running and healthy.
func (s *faultTest) open() {
	if s.c != nil && !s.broken {
		s.p.t = s.t
		return
	}
	s.close()
	// These tests measure how soon evenkeel shows a session that expires by itself.
	spec := s.cluster.spec(s.release)
	spec.SessionTimeout = testbed.ShortSession
	spec.MemberSessionTimeout = testbed.ShortSession
	var err error
	s.c, err = testbed.Start(s.t.Context(), spec)
	if errors.Is(err, errors.ErrUnsupported) {
		s.t.Skip(err)
	}
	must(s.t, err)
	s.trusted.Store(int32(len(s.c.Brokers()) - 1))
	setup := s.cluster.setup
	if setup == nil {
		setup = (*faultTest).createTopicsAndGroups
	}
	setup(s)
	dir, err := os.MkdirTemp("", "evenkeel-faults-")
	must(s.t, err)
	s.file = filepath.Join(dir, "evenkeel.yml")
	s.configure("")
	s.p = newProgram(s.t, "--config.file="+s.file)
	must(s.t, s.p.cmd.Start())
	s.p.awaitListening()
	s.waitUntilHealthy()
	s.recordHealthy()
	s.size = s.p.resourceUsage()
}

// createTopicsAndGroups creates partitions with each broker as preferred leader, messages, and
// consumer groups.
func (s *faultTest) createTopicsAndGroups() {
	var assignment [][]int32
	n := int32(len(s.c.Brokers()))
	for first := range n {
		var replicas []int32
		for i := range n {
			replicas = append(replicas, (first+i)%n)
		}
		assignment = append(assignment, replicas)
	}
	must(s.t, s.c.CreateTopic(s.t.Context(), "test", assignment))
	for p := range n {
		must(s.t, s.c.Produce(s.t.Context(), "test", p, testMessages))
	}
	must(s.t, s.c.CommitOffset(s.t.Context(), "readers", "test", 0, 4))
	s.createGroups(n)
}

// configure writes evenkeel's configuration. It excludes one group by name.
func (s *faultTest) configure(excluded string) {
	config := s.cluster.config
	if config == nil {
		config = (*faultTest).addresses
	}
	text := fmt.Sprintf("clusters:\n  - name: faults\n    poll: {interval: %v, timeout: %v}\n    groups: {watch: [%s], exclude: '%s'}\n%s",
		*faultInterval, *faultInterval, strings.Join(s.watched, ", "), excluded, config(s))
	if s.cluster.globalConfig != nil {
		text += s.cluster.globalConfig(s)
	}
	writeConfig(s.t, s.file, text)
}

// reload reloads evenkeel's configuration and waits until it is applied.
func (s *faultTest) reload() {
	s.t.Helper()
	const read = "evenkeel_config_last_reload_success_timestamp_seconds"
	before, err := s.p.scrape()
	must(s.t, err)
	must(s.t, s.p.cmd.Process.Signal(syscall.SIGHUP))
	s.p.waitFor("the configuration is read", 15*time.Second, func() error {
		now, err := s.p.scrape()
		if err == nil && now.values[read] == before.values[read] {
			err = errors.New("not yet")
		}
		return err
	})
}

// addresses returns the configuration of the cluster's addresses.
func (s *faultTest) addresses() string {
	if s.kraft() {
		return fmt.Sprintf("    kafka: {brokers: [%s]}\n", strings.Join(s.c.Bootstrap(), ", "))
	}
	return fmt.Sprintf("    zookeeper: {servers: [%s]}\n", s.c.ZooKeeperConnect())
}

// close stops evenkeel and the cluster, if they are running.
func (s *faultTest) close() {
	if s.p != nil {
		s.p.t = s.t
		s.p.stop()
		_ = os.RemoveAll(filepath.Dir(s.file))
	}
	if s.c != nil {
		if err := s.c.Stop(); err != nil {
			s.t.Errorf("stop the cluster: %v", err)
		}
	}
	if s.disk != nil {
		_ = s.disk.Close()
	}
	s.c = nil
	s.p = nil
	s.disk = nil
	s.broken = false
	s.removed = 0
	s.watched = nil
	s.constant = nil
}

// reader returns the source of the cluster's state: ZooKeeper, or the metadata of a broker that is
// not affected by the fault.
func (s *faultTest) reader() stateReader {
	if !s.kraft() {
		return readZooKeeper
	}
	var asked int32 = -1
	var read stateReader
	var conn *sarama.Broker
	return func(c *testbed.Cluster) (clusterState, error) {
		if id := s.trusted.Load(); id != asked || read == nil {
			if conn != nil {
				_ = conn.Close()
			}
			conf := sarama.NewConfig()
			conf.Version = sarama.V2_8_0_0
			conf.Net.DialTimeout = time.Second
			conf.Net.ReadTimeout = time.Second
			conn = sarama.NewBroker(c.Bootstrap()[id])
			if err := conn.Open(conf); err != nil {
				return clusterState{}, err
			}
			asked = id
			read = readMetadata(conn, conf)
		}
		v, err := read(c)
		if err != nil {
			read = nil // reconnect on the next read
		}
		return v, err
	}
}

// stableTime is how long the state must not change after a fault. Right after a restart, ZooKeeper
// may still have the state from before the fault.
const stableTime = time.Second

// waitUntilHealthy waits until the cluster is healthy, elects preferred leaders if necessary, and
// returns when the cluster became healthy.
func (s *faultTest) waitUntilHealthy() (since time.Time) {
	s.t.Helper()
	read := s.reader()
	var asked time.Time
	s.p.waitFor("the cluster is healthy", 2*time.Minute, func() error {
		v, err := read(s.c)
		if err == nil {
			err = v.healthError(s.removed)
		}
		if err == nil {
			if since.IsZero() {
				since = v.from
			}
			if time.Since(since) > stableTime {
				return nil
			}
			return errors.New("it is, for some moments")
		}
		since = time.Time{}
		if errors.Is(err, errNonPreferredLeaders) && time.Since(asked) > 2*time.Second {
			asked = time.Now()
			for topic := range v.nonPreferredLeaders() {
				err = errors.Join(err, s.c.ElectPreferred(s.t.Context(), topic))
			}
		}
		return err
	})
	return since
}

// errNonPreferredLeaders means that the cluster is healthy except for its leaders.
var errNonPreferredLeaders = errors.New("others than the preferred leaders lead")

// nonPreferredLeaders returns the number of partitions per topic that are not led by their
// preferred leader.
func (v clusterState) nonPreferredLeaders() map[string]int {
	all := map[string]int{}
	for name, p := range v.partitions {
		if p.Leader != p.replicas[0] {
			all[name.topic]++
		}
	}
	return all
}

// healthError returns an error if the cluster is not healthy. gone is the number of brokers that
// were removed permanently.
func (v clusterState) healthError(gone int) error {
	var errs []error
	if len(v.registered) != v.brokers-gone {
		errs = append(errs, fmt.Errorf("brokers %v are registered, of %d", v.registered, v.brokers-gone))
	}
	if v.controller == -1 {
		errs = append(errs, errors.New("there is no controller"))
	}
	for name, p := range v.partitions {
		if p.Leader < 0 || len(p.ISR) != len(p.replicas) {
			errs = append(errs, fmt.Errorf("%v: leader %d, ISR %v of %v", name, p.Leader, p.ISR, p.replicas))
		}
	}
	if misplaced := v.nonPreferredLeaders(); len(errs) == 0 && len(misplaced) > 0 {
		return fmt.Errorf("%w: %v", errNonPreferredLeaders, misplaced)
	}
	return errors.Join(errs...)
}

// volatileMetrics are names and suffixes of metrics that change by themselves or when another
// server takes over.
var volatileMetrics = []string{
	"kafka_broker_response_seconds",
	"_messages_in_per_second",
	"kafka_broker_is_controller",
	"kafka_quorum_node_role",
	"kafka_quorum_lag_records",
	"kafka_quorum_leader_id",
	"kafka_quorum_leader_epoch",
	"kafka_quorum_high_watermark",
	"_total",
	"_timestamp_seconds",
}

// stableMetrics are ZooKeeper metrics that must have the same values after a fault.
var stableMetrics = []string{"zk_up", "zk_server_status", "zk_ensemble_"}

// differencesFromHealthy returns the differences between a sample and the healthy state.
func (s *faultTest) differencesFromHealthy(now samples) error {
	moved := now.differences(s.healthy, "kafka_")
	for _, family := range stableMetrics {
		moved = append(moved, now.differences(s.healthy, family)...)
	}
	var wrong []string
	for _, series := range moved {
		family, _, _ := strings.Cut(series, "{")
		ofOffsets := strings.HasSuffix(family, "_offset") && strings.Contains(series, `topic="__consumer_offsets"`) // changes with every commit
		was, had := s.healthy.values[series]
		is, has := now.values[series]
		// After a scan during a fault, this risk is unknown until the next one, two minutes later.
		awaitsScan := strings.Contains(series, `kind="hanging_transaction"`) && is == 0
		// The sum of a topic's end offsets is absent after it has decreased. awaitForEachTopic limits that time.
		awaitsSum := family == "kafka_topic_current_offset" && has != had
		if !endsWithAny(family, volatileMetrics) && !ofOffsets && !awaitsScan && !awaitsSum {
			wrong = append(wrong, fmt.Sprintf("%s: %v (%v), was %v (%v)", series, is, has, was, had))
		}
	}
	for series, value := range now.values {
		if strings.HasPrefix(series, "evenkeel_collector_success") && value != 1 {
			wrong = append(wrong, series+" is 0")
		}
	}
	if len(wrong) > 0 {
		return errors.New(strings.Join(wrong, "; "))
	}
	return nil
}

func endsWithAny(name string, endings []string) bool {
	for _, ending := range endings {
		if strings.HasSuffix(name, ending) {
			return true
		}
	}
	return false
}

// recordHealthy records the healthy state from two identical polls.
func (s *faultTest) recordHealthy() {
	s.t.Helper()
	const polled = "evenkeel_poll_timestamp_seconds"
	s.healthy = samples{}
	s.p.waitFor("two polls show the same healthy cluster", 60*time.Second, func() error {
		now, err := s.p.scrape()
		if err == nil {
			err = now.missing(
				fmt.Sprintf("kafka_brokers %d", len(s.c.Brokers())-s.removed),
				"kafka_offline_partitions 0",
				`kafka_under_replicated_partitions{reason="lagging"} 0`,
			)
		}
		if err != nil || now.values[polled] == s.healthy.values[polled] {
			return fmt.Errorf("no other poll than %v: %w", s.healthy.values[polled], err)
		}
		err = errors.Join(s.differencesFromHealthy(now), s.missingGroups(now))
		s.healthy = now
		return err
	})
}

// resourceUsage is the resource usage of a process.
type resourceUsage struct {
	goroutines float64
	files      int
	kilobytes  int     // resident memory
	heap       float64 // Go heap in bytes
}

func (p *program) resourceUsage() resourceUsage {
	p.t.Helper()
	z := resourceUsage{goroutines: p.goroutines()}
	pid := p.cmd.Process.Pid
	files, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
	must(p.t, err)
	z.files = len(files)
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	must(p.t, err)
	for line := range strings.Lines(string(status)) {
		if value, found := strings.CutPrefix(line, "VmRSS:"); found {
			_, err = fmt.Sscan(value, &z.kilobytes)
			must(p.t, err)
		}
	}
	s, err := p.scrape()
	must(p.t, err)
	z.heap = s.values["go_memstats_heap_inuse_bytes"]
	return z
}

// Allowed growth: a poll in progress, idle connections, garbage, and memory that the race detector
// never releases (170 MB after 200 concurrent scrapes, with a heap of 6 MB).
const (
	spareGoroutines = 8
	spareFiles      = 8
	spareKilobytes  = 256 << 10
	spareHeap       = 32 << 20
)

// checkResources checks that evenkeel released all resources after the faults.
func (s *faultTest) checkResources() {
	if s.p == nil || s.broken {
		return
	}
	s.p.t = s.t
	was := s.size
	now := s.p.resourceUsage()
	s.t.Logf("%s: %+v before the faults, %+v after", s.cluster.name, was, now)
	if now.goroutines > was.goroutines+spareGoroutines || now.files > was.files+spareFiles ||
		now.kilobytes > was.kilobytes+spareKilobytes || now.heap > was.heap+spareHeap {
		s.t.Errorf("resources leaked: %+v before the faults, %+v after", was, now)
	}
}
