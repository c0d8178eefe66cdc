package poll

import (
	"crypto/x509"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/exporter/snapshottest"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems"
	"github.com/evenkeel/evenkeel/internal/security"
)

func TestNewConnectionsAreSpread(t *testing.T) {
	f := newFake()
	p := poller(t, f)
	p.poll(t)
	var turns []string
	for i := 1; i <= 2*connectPolls; i++ {
		f.requests = nil
		p.poll(t)
		for _, call := range f.calls("connect") {
			turns = append(turns, fmt.Sprintf("%d: %s", i, call))
		}
	}
	if want := []string{"10: connect 1", "20: connect 0", "30: connect 1", "40: connect 0"}; !slices.Equal(turns, want) {
		t.Errorf("new connections in polls %q, want %q", turns, want)
	}
}

func TestNewConnectionsFail(t *testing.T) {
	expired := &security.Error{Err: x509.CertificateInvalidError{Reason: x509.Expired}}
	for name, c := range map[string]struct {
		failing []int
		verdict cluster.Verdict
		alert   string
		metrics []string
	}{
		"one broker":  {[]int{0}, cluster.Warning, "KafkaBrokerUnreachable", []string{`kafka_cluster_reachable{kafka_cluster="c"} 1`}},
		"all brokers": {[]int{0, 1}, cluster.Critical, "KafkaClusterUnreachable", []string{`kafka_cluster_reachable{kafka_cluster="c"} 0`}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake()
				f.setOffsets(3)
				p := poller(t, f)
				p.HasExcluded = func(int32) bool { return true } // the fake's leaders are imbalanced
				p.poll(t)
				for _, id := range c.failing {
					f.fail[fmt.Sprint("connect ", id)] = expired
				}
				var s *cluster.Snapshot
				for range connectPolls + 1 {
					time.Sleep(15 * time.Second)
					s = p.poll(t)
				}
				active := problems.ActiveAlerts(s.Problems)
				if s.Verdict() != c.verdict || len(active) != 1 || active[0].Name != c.alert || !s.Groups.OK() {
					t.Errorf("%s with alerts %v, want %s with %s, and the groups from the old connections", s.Verdict(), active, c.verdict, c.alert)
				}
				snapshottest.Contains(t, s.Problems[0].Reason, "expired")
				snapshottest.Contains(t, metricsOf(t, p.cfg, s), append(c.metrics, `kafka_broker_up{kafka_cluster="c",broker="0"} 0`)...)
				clear(f.fail)
				if s := p.poll(t); s.Verdict() != cluster.Healthy {
					t.Errorf("in the first poll after the repair: %v", s.Problems)
				}
			})
		})
	}
}
