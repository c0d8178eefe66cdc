//go:build cluster && verify

package acceptance

import (
	wire "encoding/binary"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// faultyPeers are servers that do anything but what they should. Healthy is the address of a
// real server of the kind that they pretend to be.
var faultyPeers = map[string]func(healthy string) func(net.Conn) error{
	"hangs":   func(string) func(net.Conn) error { return discard },
	"repeats": func(string) func(net.Conn) error { return echo },
	"floods": func(string) func(net.Conn) error {
		return flood(strings.Repeat("\x00\x00\x00\x10garbage!garbage!", 1000))
	},
	"large-length":    func(string) func(net.Conn) error { return reply(wire.BigEndian.AppendUint32(nil, 1<<31-1)) },
	"negative-length": func(string) func(net.Conn) error { return reply(wire.BigEndian.AppendUint32(nil, 1<<32-1)) },
	"slow":            slow,
	"breaks-off":      breakOff,
}

func discard(conn net.Conn) error {
	_, err := io.Copy(io.Discard, conn)
	return err
}

// reply sends the same bytes after each request.
func reply(data []byte) func(net.Conn) error {
	return func(conn net.Conn) error {
		request := make([]byte, 64<<10)
		for {
			if _, err := conn.Read(request); err != nil {
				return err
			}
			if _, err := conn.Write(data); err != nil {
				return err
			}
		}
	}
}

func flood(data string) func(net.Conn) error {
	return func(conn net.Conn) error {
		for {
			if _, err := io.WriteString(conn, data); err != nil {
				return err
			}
			time.Sleep(time.Millisecond) // leaves the processor to others
		}
	}
}

// slow forwards the responses of a real server, one byte a second.
func slow(healthy string) func(net.Conn) error {
	return forward(healthy, func(to io.Writer, from io.Reader) error {
		for {
			if _, err := io.CopyN(to, from, 1); err != nil {
				return err
			}
			time.Sleep(time.Second)
		}
	})
}

// breakOff forwards the responses of a real server and closes the connection after one byte,
// the next one after two, and so on.
func breakOff(healthy string) func(net.Conn) error {
	var connections atomic.Int64
	return forward(healthy, func(to io.Writer, from io.Reader) error {
		_, err := io.CopyN(to, from, connections.Add(1))
		return errors.Join(err, io.EOF)
	})
}

func forward(address string, responses func(to io.Writer, from io.Reader) error) func(net.Conn) error {
	return func(client net.Conn) error {
		server, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		go func() {
			_, _ = io.Copy(server, client) // ends with either connection
			_ = server.Close()
		}()
		defer server.Close()
		return responses(client, server)
	}
}

// faultySecret is the password for all faulty peers.
const faultySecret = "n0t-f0r-the-l0g"

// faultyConfig returns a configuration with the given cluster, whose servers are those of c, and
// with clusters and Alertmanagers that are faulty in every way.
func faultyConfig(t *testing.T, c *testbed.Cluster, name, poll string) string {
	t.Helper()
	clusters := fmt.Sprintf("clusters:\n  - name: %s\n    poll: %s\n    zookeeper: {servers: [%s]}\n", name, poll, c.ZooKeeperConnect())
	entry := func(name, text string) {
		clusters += fmt.Sprintf("  - name: %s\n    poll: {interval: 1s, timeout: 1s}\n%s", name, text)
	}
	alerts := "alerts:\n  evaluate: true\n  alertmanagers:\n"
	for name, peer := range faultyPeers {
		start := func(healthy string) string { return startTCPServer(t, peer(healthy)) }
		broker := c.Bootstrap()[0]
		entry("kafka-"+name, fmt.Sprintf("    kafka: {brokers: [%q]}\n", start(broker)))
		entry("zookeeper-"+name, fmt.Sprintf("    zookeeper: {servers: [%q]}\n", start(c.ZooKeeper(0).Addr())))
		entry(
			"token-"+name,
			fmt.Sprintf("    kafka:\n      brokers: [%q]\n      sasl: {mechanism: OAUTHBEARER, oauth: {token_url: %q, client_id: evenkeel, client_secret: %s}}\n",
				broker, "http://"+start(broker)+"/token", faultySecret),
		)
		alerts += fmt.Sprintf("    - {url: %q, basic_auth: {username: evenkeel, password: %s}}\n", "http://"+start(broker), faultySecret)
	}
	return clusters + alerts
}

var faultyFor = flag.Duration("peers.duration", 30*time.Second, "how long TestCollectorsPeers_FaultyPeers lasts")

// TestCollectorsPeers_FaultyPeers watches a healthy cluster beside many that are faulty, while the disk of the
// state file hangs and nobody reads the log. The values of the healthy one stay right.
func TestCollectorsPeers_FaultyPeers(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{OneJVM: true})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1}, {1, 0}}))
	must(t, c.Produce(ctx, "test", 0, 10))

	dir := t.TempDir()
	state := filepath.Join(dir, "state.json")
	must(t, syscall.Mkfifo(state+".tmp", 0o600)) // blocks whoever opens it
	file := filepath.Join(dir, "evenkeel.yml")
	writeConfig(t, file, faultyConfig(t, c, "healthy", "{interval: 5s, timeout: 5s}")+"state_file: "+state+"\n")

	p := launchUnread(t, "--config.file="+file, "--log.level=debug")
	p.cluster = "healthy"
	p.awaitListening()
	want := []string{
		"kafka_cluster_reachable 1", "kafka_brokers 2", "kafka_offline_partitions 0", "zk_ensemble_has_quorum 1",
		partitionSample("kafka_topic_partition_leader", 0, 0), partitionSample("kafka_topic_partition_current_offset", 0, 10),
	}
	first := p.waitForMetrics("all in order", time.Minute, want...)
	deadline := time.Now().Add(*faultyFor)
	var memory []float64
	for time.Now().Before(deadline) {
		time.Sleep(250 * time.Millisecond)
		s, err := p.scrape()
		must(t, err)
		if err := s.missing(want...); err != nil {
			t.Fatalf("the healthy cluster: %v", err)
		}
		if _, err := p.get("/-/healthy"); err != nil {
			t.Fatal(err)
		}
		memory = append(memory, s.values["go_memstats_heap_inuse_bytes"])
	}
	last, err := p.scrape()
	must(t, err)
	polls := last.values[`evenkeel_polls_total{trigger="interval"}`] - first.values[`evenkeel_polls_total{trigger="interval"}`]
	if polls < faultyFor.Seconds()/10 {
		t.Errorf("%v polls of the healthy cluster in %s", polls, *faultyFor)
	}
	if most := slices.Max(memory); most > 300<<20 {
		t.Errorf("heap of %.0f MB", most/(1<<20))
	}
	for _, path := range []string{"/", "/api/v1/clusters", "/metrics"} {
		if text, err := p.get(path); err != nil || strings.Contains(text, faultySecret) {
			t.Errorf("%s contains a secret, or fails: %v", path, err)
		}
	}
	stopped := time.Now()
	must(t, p.cmd.Process.Signal(syscall.SIGTERM))
	_ = p.cmd.Wait()
	if took := time.Since(stopped); took > 30*time.Second {
		t.Errorf("stopping took %s", took)
	}
}

// launchUnread starts evenkeel with a standard error that is full and that nobody reads.
func launchUnread(t *testing.T, flags ...string) *program {
	t.Helper()
	r, w, err := os.Pipe()
	must(t, err)
	t.Cleanup(func() { _ = r.Close() })
	p := newProgram(t, flags...)
	p.cmd.Stderr = w
	must(t, p.cmd.Start())
	must(t, w.Close())
	t.Cleanup(func() { _ = p.cmd.Process.Kill() })
	return p
}
