//go:build cluster && verify

package acceptance

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
)

// bothEnds are the oldest and the newest release, for faults that do not depend on the release.
var bothEnds = []string{"0.9.0.1", "4.4.0"}

// concurrentScrapes is the number of concurrent scrapes.
const concurrentScrapes = 200

// expectHealthyIfPolled returns the expectations of expectHealthy, but allows missing samples,
// because evenkeel may be too busy to poll.
func (s *faultTest) expectHealthyIfPolled() (expectations []expectation) {
	for _, c := range s.expectHealthy() {
		if strings.HasPrefix(c.want, "kafka_") {
			expectations = append(expectations, eventuallyIfPresent(c.want, c.within))
		}
	}
	return expectations
}

// expectHealthy returns expectations for a healthy, reachable cluster.
func (s *faultTest) expectHealthy() []expectation {
	expectations := []expectation{
		eventually(fmt.Sprintf("kafka_brokers %d", len(s.c.Brokers())), 0),
		eventually("kafka_cluster_reachable 1", 0),
	}
	for _, want := range []string{
		"kafka_offline_partitions 0",
		`kafka_under_replicated_partitions{reason="broker_down"} 0`,
		`kafka_under_replicated_partitions{reason="lagging"} 0`,
		"kafka_active_controllers 1",
		`evenkeel_collector_success{collector="isr"} 1`,
		`evenkeel_collector_success{collector="lag"} 1`,
	} {
		expectations = append(expectations, eventually(want, 0))
	}
	for _, b := range s.c.Brokers() {
		expectations = append(
			expectations,
			eventually(brokerSeries("kafka_broker_up", b.ID())+" 1", 0),
			eventually(brokerSeries("kafka_broker_registered", b.ID())+" 1", 0),
		)
	}
	return expectations
}

func init() {
	registerFaults(
		&fault{
			name: "two_hundred_scrapes_at_once", cluster: defaultCluster, releases: bothEnds, duration: time.Second,
			begin: func(s *faultTest) []expectation {
				client := &http.Client{Timeout: 15 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
				var all sync.WaitGroup
				s.markStarted()
				for range concurrentScrapes {
					all.Go(func() {
						res, err := client.Get(s.p.url + "/metrics")
						if err != nil {
							s.t.Error(err)
							return
						}
						defer res.Body.Close()
						body, err := io.ReadAll(res.Body)
						if err != nil || res.StatusCode != http.StatusOK || !strings.Contains(string(body), "\nkafka_brokers{") {
							s.t.Errorf("one of many scrapes: %s, %d bytes, %v", res.Status, len(body), err)
						}
					})
				}
				all.Wait()
				return s.expectHealthyIfPolled()
			},
		},
		&fault{
			name: "scrape_clients_that_read_slowly", cluster: defaultCluster, releases: bothEnds,
			begin: func(s *faultTest) []expectation {
				var conns []net.Conn
				s.undo = func() {
					for _, c := range conns {
						_ = c.Close() // unread responses are discarded
					}
				}
				s.markStarted()
				for range 5 {
					conn, err := net.Dial("tcp", strings.TrimPrefix(s.p.url, "http://"))
					must(s.t, err)
					conns = append(conns, conn)
					// The responses must exceed the kernel's socket buffers.
					_, err = io.WriteString(conn, strings.Repeat("GET /metrics HTTP/1.1\r\nHost: evenkeel\r\n\r\n", 200))
					must(s.t, err)
					go func() {
						for one := make([]byte, 1); ; time.Sleep(time.Second) {
							if _, err := conn.Read(one); err != nil {
								return
							}
						}
					}()
				}
				return s.expectHealthy()
			},
		},
		&fault{
			name: "invalid_configuration", cluster: defaultCluster, releases: bothEnds,
			begin: func(s *faultTest) []expectation {
				good, err := os.ReadFile(s.file)
				must(s.t, err)
				s.undo = func() {
					writeConfig(s.t, s.file, string(good))
					s.reload()
				}
				writeConfig(s.t, s.file, string(good)+"nonsense: true\n")
				s.markStarted()
				must(s.t, s.p.cmd.Process.Signal(syscall.SIGHUP))
				return append([]expectation{eventually("evenkeel_config_last_reload_successful 0", nextPollTimeout())}, s.expectHealthy()...)
			},
		},
	)
}
