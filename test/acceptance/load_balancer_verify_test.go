//go:build cluster && verify

package acceptance

import (
	"bytes"
	"flag"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// balancer forwards each connection to the next of several servers, as a Kubernetes Service does.
type balancer struct {
	net.Listener
	next, queries atomic.Int64 // queries are connections that send srvr
}

func balance(t *testing.T, targets ...string) *balancer {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	b := &balancer{Listener: l}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			target := targets[int(b.next.Add(1))%len(targets)]
			wg.Go(func() { b.forward(client, target) })
		}
	})
	t.Cleanup(func() { _ = l.Close() })
	return b
}

func (b *balancer) forward(client net.Conn, target string) {
	defer client.Close()
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer server.Close()
	go func() {
		defer server.Close()
		word := make([]byte, 4)
		n, _ := io.ReadFull(client, word)
		if bytes.Equal(word, []byte("srvr")) {
			b.queries.Add(1)
		}
		if _, err := server.Write(word[:n]); err == nil {
			_, _ = io.Copy(server, client)
		}
	}()
	_, _ = io.Copy(client, server)
}

// testZooKeeperLoadBalancer configures one address for three ZooKeeper servers.
func testZooKeeperLoadBalancer(t *testing.T, c *testbed.Cluster) {
	var servers []string
	for _, z := range c.ZooKeepers() {
		servers = append(servers, z.Addr())
	}
	b := balance(t, servers...)
	address := b.Addr().String()
	if code, out, _ := run(t, "check", "--zookeeper.servers="+address); code != 0 {
		t.Errorf("check exits with %d:\n%s", code, out)
	}
	p := start(t, "--zookeeper.servers="+address, "--poll.interval=1s")
	p.waitForMetrics("the address is recognized", 30*time.Second, `zk_server_mode{mode="shared",zk_server="`+address+`"} 1`,
		"zk_ensemble_has_quorum 1", "zk_ensemble_leaders 1", "zk_ensemble_voters 3", "!zk_ensemble_serving_voters", "kafka_brokers 2")
	before, err := p.scrape()
	must(t, err)
	queries := b.queries.Load()
	p.waitForPolls(15)
	queries = b.queries.Load() - queries
	after, err := p.scrape()
	must(t, err)
	polls := 0.0
	for _, trigger := range []string{"interval", "zookeeper_watch", "connection_lost", "followup"} {
		name := `evenkeel_polls_total{trigger="` + trigger + `"}`
		polls += after.values[name] - before.values[name]
	}
	if n := float64(queries); polls < 10 || n > polls+1 {
		t.Errorf("%v queries in %v polls", n, polls)
	}
	if name := `zk_mode_changes_total{zk_server="` + address + `"}`; after.values[name] != before.values[name] {
		t.Errorf("%s rose from %v to %v", name, before.values[name], after.values[name])
	}
}

var quietTime = flag.Duration("quiet", time.Minute, "how long TestQuorumFailures_ZooKeeperLoadBalancerFailures observes a healthy ensemble")

// TestQuorumFailures_ZooKeeperLoadBalancerFailures polls one address for three ZooKeeper servers at the default
// interval: while nothing happens, with one server less, and without a quorum.
func TestQuorumFailures_ZooKeeperLoadBalancerFailures(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2"})
	var servers []string
	for _, z := range c.ZooKeepers() {
		servers = append(servers, z.Addr())
	}
	b := balance(t, servers...)
	address := b.Addr().String()
	shared := `zk_server_mode{mode="shared",zk_server="` + address + `"} 1`
	p := start(t, "--zookeeper.servers="+address)
	p.waitForMetrics("the address is recognized", time.Minute, shared, "zk_ensemble_has_quorum 1", "kafka_brokers 2")
	scrape := func() samples {
		t.Helper()
		s, err := p.scrape()
		must(t, err)
		return s
	}
	before := scrape()
	log := p.log.String()
	queries := b.queries.Load()
	time.Sleep(*quietTime)
	after := scrape()
	if name := `zk_mode_changes_total{zk_server="` + address + `"}`; after.values[name] != before.values[name] {
		t.Errorf("%s rose from %v to %v", name, before.values[name], after.values[name])
	}
	const interval = 15 * time.Second
	n := b.queries.Load() - queries
	most := int64(*quietTime/interval) + 2
	if n > most {
		t.Errorf("%d queries in %v, want at most %d", n, *quietTime, most)
	}
	if more := strings.TrimPrefix(p.log.String(), log); more != "" {
		t.Errorf("logged while nothing happened:\n%s", more)
	}

	must(t, c.ZooKeeper(0).Kill())
	p.waitForPolls(1)
	for range 4 { // until its turn comes
		p.waitForPolls(1)
		if err := scrape().missing(shared, `zk_up{zk_server="`+address+`"} 1`, "zk_ensemble_has_quorum 1", "kafka_brokers 2"); err != nil {
			t.Errorf("one server is down: %v", err)
		}
	}
	must(t, c.ZooKeeper(1).Kill())
	p.waitForMetrics("no quorum", time.Minute, "zk_ensemble_has_quorum 0", "kafka_cluster_reachable 1")
	must(t, c.ZooKeeper(1).Start(ctx))
	p.waitForMetrics("a quorum again", time.Minute, shared, "zk_ensemble_has_quorum 1", "kafka_brokers 2")
	if name := `zk_mode_changes_total{zk_server="` + address + `"}`; scrape().values[name] != before.values[name] {
		t.Errorf("%s has changed", name)
	}
}
