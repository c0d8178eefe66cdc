//go:build linux && verify

package fieldcases

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

const (
	podLimit      = 384 << 20 // memory limit of the shipped pod
	largestScrape = 100 << 20 // twice as large as without long names
)

// loopback is the real network, which another process can reach.
var loopback = network{"127.0.0.1", net.Listen}

// TestCollectorsPeers_PeakMemory runs evenkeel on a cluster with 20,000 partitions and 1,000 groups, while others
// try to exhaust its memory.
func TestCollectorsPeers_PeakMemory(t *testing.T) {
	evenkeel := filepath.Join(t.TempDir(), "evenkeel")
	if out, err := exec.Command("go", "build", "-o", evenkeel, "../..").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, c := range []struct {
		name      string
		responses uint32 // size of the responses of three other brokers; 0 for none
		requests  int    // half-sent requests
		groups    int    // with names of 32 KB
	}{
		{name: "nothing"},
		{name: "responses of 100 MB", responses: 100 << 20},
		{name: "responses that are just allowed", responses: podLimit / 10 * 9 / 24},
		{name: "half-sent requests", requests: 4000},
		{name: "long names", groups: 100},
		{name: "all", responses: podLimit / 10 * 9 / 24, requests: 4000, groups: 100},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := largeWorld(c.groups)
			fake := newCluster(t, loopback, w)
			text := "clusters:\n  - name: large\n    poll: {interval: 5s, timeout: 5s}\n    metrics: {per_partition: true}\n    kafka: {brokers: [" + fake.brokerServer[0].addr + "]}\n"
			for i := range 3 {
				if c.responses > 0 {
					s := newFakeServer(t, loopback, func(conn net.Conn) { fake.serveLarge(t, conn, c.responses) })
					text += fmt.Sprintf("  - name: hostile-%d\n    poll: {interval: 1s, timeout: 1s}\n    kafka: {brokers: [%q]}\n", i, s.addr)
				}
			}
			p := startProcess(t, evenkeel, text)
			p.waitFor("kafka_consumergroup_current_offset", committed)
			for range c.requests {
				conn, err := net.Dial("tcp", p.address)
				if err != nil {
					t.Fatal(err)
				}
				defer conn.Close()
				_, _ = io.WriteString(conn, "GET /metrics HTTP/1.1\r\nX: "+strings.Repeat("x", 32_000)) // fails if it is closed
			}
			p.waitFor("evenkeel_polls_total", 4)
			scraped := p.waitFor("kafka_consumergroup_current_offset", committed)
			peak := p.peakMemory()
			t.Logf("peak memory %d MB, metrics of %d MB", peak>>20, scraped>>20)
			if peak > podLimit || scraped > largestScrape {
				t.Errorf("peak memory %d MB, want %d; metrics of %d MB, want %d", peak>>20, podLimit>>20, scraped>>20, largestScrape>>20)
			}
		})
	}
}

const (
	partitionsPerTopic = 70
	groups             = 1000
	committed          = groups * partitionsPerTopic * (partitionsPerTopic - 1) / 2 // sum of all offsets
)

// largeWorld returns a cluster of three brokers. Some groups have names of 32 KB.
func largeWorld(longNames int) *world {
	w := &world{Brokers: map[int32]*broker{0: {}, 1: {}, 2: {}}, Topics: map[string]*topic{}, Groups: map[string]*group{}}
	for i := range 285 {
		t := &topic{}
		for p := range int32(partitionsPerTopic) {
			t.Partitions = append(t.Partitions, partition{Replicas: []int32{p % 3, (p + 1) % 3, (p + 2) % 3}, End: 1000})
		}
		w.Topics[fmt.Sprintf("topic-%03d", i)] = t
	}
	for i := range groups {
		name := fmt.Sprintf("group-%04d", i)
		if i < longNames {
			name += strings.Repeat("x", 32_000)
		}
		commits := map[int32]int64{}
		for p := range int32(partitionsPerTopic) {
			commits[p] = int64(p)
		}
		w.Groups[name] = &group{Coordinator: int32(i % 3), Commits: map[string]map[int32]int64{fmt.Sprintf("topic-%03d", i%285): commits}}
	}
	return w
}

// serveLarge answers like a broker, except that all responses but that to ApiVersions have the
// given size.
func (c *fakeCluster) serveLarge(t *testing.T, conn net.Conn, size uint32) {
	b := fakekafka.Broker{Errorf: t.Errorf, Handle: func(r fakekafka.Request) fakekafka.Response {
		if r.Key == kmsg.ApiVersions {
			return c.respond(0, r)
		}
		return r.AnswerWithZeros(size)
	}}
	b.Serve(conn)
}

// process is a running evenkeel with the memory limit of the pod.
type process struct {
	t       *testing.T
	address string
	cmd     *exec.Cmd
}

func startProcess(t *testing.T, evenkeel, config string) *process {
	t.Helper()
	file := filepath.Join(t.TempDir(), "evenkeel.yml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &process{t: t, address: listener.Addr().String()}
	_ = listener.Close()
	p.cmd = exec.Command(evenkeel, "--config.file="+file, "--web.listen-address="+p.address)
	p.cmd.Env = append(os.Environ(), fmt.Sprintf("GOMEMLIMIT=%d", podLimit/10*9), "STATE_DIRECTORY="+filepath.Dir(file))
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = p.cmd.Process.Kill()
		_ = p.cmd.Wait()
	})
	return p
}

// waitFor waits until a metric of the large cluster has at least a value, and returns the size of
// all metrics in bytes.
func (p *process) waitFor(metric string, want float64) int {
	p.t.Helper()
	var got float64
	for deadline := time.Now().Add(3 * time.Minute); time.Now().Before(deadline); time.Sleep(200 * time.Millisecond) {
		response, err := http.Get("http://" + p.address + "/metrics")
		if err != nil {
			continue
		}
		text, err := io.ReadAll(response.Body)
		_ = response.Body.Close()
		if err != nil {
			p.t.Fatal(err)
		}
		got = 0
		for line := range strings.Lines(string(text)) {
			if strings.HasPrefix(line, metric+`{kafka_cluster="large"`) {
				var v float64
				_, _ = fmt.Sscan(line[strings.LastIndexByte(line, ' ')+1:], &v)
				got += v
			}
		}
		if got >= want {
			return len(text)
		}
	}
	p.t.Fatalf("%s is %v, want %v", metric, got, want)
	return 0
}

// peakMemory returns the largest resident size so far in bytes, without the pages of files, which
// the kernel can drop.
func (p *process) peakMemory() (peak int) {
	p.t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if err != nil {
		p.t.Fatal(err)
	}
	for line := range strings.Lines(string(status)) {
		var kilobytes int
		if n, _ := fmt.Sscanf(line, "VmHWM: %d kB", &kilobytes); n == 1 {
			peak += kilobytes << 10
		}
		if n, _ := fmt.Sscanf(line, "RssFile: %d kB", &kilobytes); n == 1 {
			peak -= kilobytes << 10
		}
	}
	return peak
}
