//go:build cluster && verify

package acceptance

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/test/testbed"
)

func startSingleNode(t *testing.T, kafka string) *testbed.Cluster {
	spec := testbed.Spec{Kafka: kafka, Brokers: 1, Properties: map[string]string{"offsets.topic.replication.factor": "1"}}
	if strings.HasPrefix(kafka, "3.") {
		spec.ZooKeepers = 1
	}
	return testbed.StartT(t, spec)
}

func createUsedTopic(t *testing.T, c *testbed.Cluster, topic string) {
	t.Helper()
	must(t, c.CreateTopic(t.Context(), topic, [][]int32{{0}, {0}}))
	must(t, c.Produce(t.Context(), topic, 0, 10))
	must(t, c.CommitOffset(t.Context(), "billing", topic, 0, 10))
}

func wantAccept(t *testing.T, config string, status int) {
	t.Helper()
	got, out, errs := run(t, "accept", "--cluster=prod", config)
	if got != status {
		t.Fatalf("accept exits with %d, want %d: %s%s", got, status, out, errs)
	}
	t.Logf("accept: %s%s", out, errs)
}

// wantOnlyWatchdog fails if an Alertmanager has any other alert. An alert that has fired stays for five minutes. The
// watchdog proves that alerts arrive, but the rules for Prometheus do not have it.
func (m *pagedCluster) wantOnlyWatchdog() {
	m.t.Helper()
	for way, in := range m.inboxes {
		response, err := http.Get(in.alertmanager.url + "/api/v2/alerts")
		must(m.t, err)
		var alerts []struct{ Labels map[string]string }
		must(m.t, errors.Join(json.NewDecoder(response.Body).Decode(&alerts), response.Body.Close()))
		var names []string
		for _, a := range alerts {
			names = append(names, a.Labels["alertname"])
		}
		want := map[string]string{"evenkeel": "EvenkeelWatchdog"}[way]
		if got := strings.Join(names, ", "); got != want {
			m.t.Errorf("%s has sent %q, want %q", way, got, want)
		}
	}
}

// TestSelfIdentity_RecreatedCluster watches one cluster as disposable and as usual.
func TestSelfIdentity_RecreatedCluster(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		c := startSingleNode(t, kafka)
		createUsedTopic(t, c, "orders")
		createUsedTopic(t, c, "payments")
		addresses := fmt.Sprintf("kafka: {brokers: [%s]}", c.Bootstrap()[0])
		if len(c.ZooKeepers()) > 0 {
			addresses = fmt.Sprintf("zookeeper: {servers: [%s]}", c.ZooKeeperConnect())
		}
		rules, err := filepath.Abs("../../alerts/rules.yml")
		must(t, err)
		usual := monitorWithPager(t, addresses, rules)
		disposable := monitorWithPager(t, "disposable: true, "+addresses, "")
		wantAccept(t, usual.config, 1)

		must(t, c.Recreate(t.Context()))
		createUsedTopic(t, c, "orders")
		usual.repeatUntilNotified(3*time.Minute, func() { time.Sleep(time.Second) }, "/alertmanager", "KafkaMetadataLost", "Do NOT delete meta.properties")
		must(t, usual.check(2, "lost its metadata"))
		must(t, usual.check(2, "evenkeel accept --cluster=prod"))
		must(t, disposable.check(0, ""))

		createUsedTopic(t, c, "payments")
		usual.waitFor("the replacement is critical", time.Minute, func() error { return usual.check(2, "was replaced") })
		usual.restart()
		usual.waitForMetrics("the first poll", time.Minute, "kafka_brokers 1")
		must(t, usual.check(2, "was replaced"))
		must(t, usual.check(2, "KafkaMetadataLost has been firing"))
		if status, out, errs := run(t, "elect", "--yes", usual.config); status != 0 {
			t.Errorf("elect exits with %d: %s%s", status, out, errs)
		}

		wantAccept(t, usual.config, 0)
		must(t, usual.check(0, ""))
		usual.restart()
		usual.waitForMetrics("the first poll", time.Minute, "kafka_brokers 1")
		must(t, usual.check(0, ""))
		disposable.wantOnlyWatchdog()
	}, "3.9.2", "4.4.0")
}

// startBalancer forwards each new connection to the current target, and returns its own address.
func startBalancer(t *testing.T, target *atomic.Pointer[testbed.Cluster]) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	forward := func(client net.Conn) {
		defer client.Close()
		broker, err := net.Dial("tcp", target.Load().Bootstrap()[0])
		if err != nil {
			return
		}
		go func() {
			defer broker.Close()
			_, _ = io.Copy(broker, client)
		}()
		_, _ = io.Copy(client, broker)
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(client)
		}
	}()
	return listener.Addr().String()
}

// TestSelfIdentity_SwitchedAddress moves the bootstrap address from a cluster with ZooKeeper to one with KRaft and
// other topics.
func TestSelfIdentity_SwitchedAddress(t *testing.T) {
	t.Parallel()
	blue := startSingleNode(t, "3.9.2")
	green := startSingleNode(t, "4.4.0")
	createUsedTopic(t, blue, "retired")
	createUsedTopic(t, green, "orders")
	var target atomic.Pointer[testbed.Cluster]
	target.Store(blue)
	address := startBalancer(t, &target)
	monitor := func(settings string) *pagedCluster {
		config := "--config.file=" + tempFile(t, fmt.Sprintf(
			"{clusters: [{name: prod, kafka: {brokers: [%s]}, poll: {interval: 5s, timeout: 5s}, %s}], state_file: %q}",
			address, settings, filepath.Join(t.TempDir(), "state.json")))
		m := &pagedCluster{program: start(t, config), config: config}
		m.waitForMetrics("the first poll", time.Minute, "kafka_brokers 1")
		return m
	}
	watches := func(m *pagedCluster, c *testbed.Cluster, problems int) error {
		var state api.Cluster
		m.getJSON("/api/v1/clusters/prod", &state)
		if len(state.Brokers) != 1 || state.Brokers[0].Address != c.Bootstrap()[0] || len(state.Troubles) != problems {
			return fmt.Errorf("got brokers %+v and problems %+v", state.Brokers, state.Troubles)
		}
		return nil
	}
	usual := monitor("")
	disposable := monitor("disposable: true")
	pinned := monitor(fmt.Sprintf("zookeeper: {servers: [%s]}", blue.ZooKeeperConnect()))

	target.Store(green)
	usual.waitFor("the switch is reported", 2*time.Minute, func() error { return watches(usual, blue, 1) })
	// Each instance asks the bootstrap address once a minute, and they did not start together.
	pinned.waitFor("the switch is reported with ZooKeeper", 2*time.Minute, func() error { return watches(pinned, blue, 1) })
	for range 10 {
		must(t, usual.check(1, "lead to another cluster"))
		must(t, pinned.check(1, "zookeeper.servers"))
	}
	must(t, usual.check(3, "lead to another cluster", "--restart=0"))
	wantAccept(t, pinned.config, 1)
	usual.restart()
	usual.waitForMetrics("the first poll", time.Minute, "kafka_brokers 1")
	must(t, watches(usual, blue, 1))

	wantAccept(t, usual.config, 0)
	must(t, watches(usual, green, 0))
	must(t, usual.check(0, "KRaft"))
	disposable.waitFor("the disposable cluster is followed", 2*time.Minute, func() error { return watches(disposable, green, 0) })

	target.Store(blue)
	wantAccept(t, usual.config, 0)
	must(t, watches(usual, blue, 0))
}

// TestSelfIdentity_TwoClusters configures two KRaft nodes that each list only themselves as a voter. Both have node ID 0.
func TestSelfIdentity_TwoClusters(t *testing.T) {
	t.Parallel()
	first := startSingleNode(t, "4.4.0")
	second := startSingleNode(t, "4.4.0")
	createUsedTopic(t, first, "orders")
	var target atomic.Pointer[testbed.Cluster]
	target.Store(first)
	balancer := startBalancer(t, &target)
	configure := func(addresses ...string) string {
		return "--config.file=" + tempFile(t, fmt.Sprintf("{clusters: [{name: prod, kafka: {brokers: [%s]}}], state_file: %q}",
			strings.Join(addresses, ", "), filepath.Join(t.TempDir(), "state.json")))
	}
	wantCheck := func(address string, status int, text string) {
		t.Helper()
		got, out, errs := run(t, "check", configure(first.Bootstrap()[0], address))
		t.Logf("check: %s%s", out, errs)
		if got != status || !strings.Contains(out, text) {
			t.Errorf("check exits with %d, want %d and %q", got, status, text)
		}
	}
	wantCheck(balancer, 0, "healthy")
	wantCheck(second.Bootstrap()[0], 1, "leads to another cluster")

	must(t, second.RecreateWithIDOf(t.Context(), first))
	wantCheck(second.Bootstrap()[0], 1, "has the same cluster ID")

	config := configure(balancer)
	m := &pagedCluster{program: start(t, config), config: config}
	m.waitForMetrics("the first poll", time.Minute, "kafka_brokers 1")
	target.Store(second)
	m.restart()
	m.waitForMetrics("the first poll", time.Minute, "kafka_brokers 1")
	must(t, m.check(1, "lead to another cluster"))
	wantAccept(t, config, 0)
	must(t, m.check(0, "0 partitions"))
}
