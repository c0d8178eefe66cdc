package problems

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
	"github.com/evenkeel/evenkeel/internal/risks"
)

func TestSinglePollToleratesOnlyWhatIsKnownToBeNew(t *testing.T) {
	for name, c := range map[string]struct {
		savedAt      time.Time
		isSinglePoll bool
		want         cluster.Verdict
	}{
		"a running evenkeel":  {want: cluster.Healthy},
		"no state file":       {isSinglePoll: true, want: cluster.Warning},
		"a recent state file": {clustertest.T0.Add(-time.Minute), true, cluster.Healthy},
		"an old state file":   {clustertest.T0.Add(-time.Hour), true, cluster.Warning},
	} {
		lagging := clustertest.Part(0, []int32{0, 1}, 0, []int32{0})
		imbalanced := clustertest.Part(0, []int32{0, 1}, 1, []int32{0, 1})
		for _, p := range []cluster.Partition{lagging, imbalanced} {
			s := clustertest.NewSnapshot(0, clustertest.Partitions(p), clustertest.Brokers("up up")...)
			s.IsSinglePoll = c.isSinglePoll
			w := newWatched()
			w.problems.Restore(lifecycle.Saved{At: c.savedAt}, s.Finished)
			w.poll(s)
			if len(s.Problems) != 1 || s.Verdict() != c.want {
				t.Errorf("%s: got %s with %v, want %s", name, s.Verdict(), s.Problems, c.want)
			}
		}
	}
}

func TestAllBrokersHang(t *testing.T) {
	w := newWatched()
	for i, states := range []string{"up up", "down down"} {
		brokers := clustertest.Brokers(states)
		for j := range brokers {
			brokers[j].Probe.Status = cluster.BrokerTimeout
		}
		s := clustertest.NewSnapshot(time.Duration(i)*time.Second, clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0, 1})), brokers...)
		s.Controller = cluster.NewResult(cluster.Controller{Exists: i == 0})
		w.poll(s)
	}
	p := w.last.Problem(cluster.KeyBrokersDown)
	if alerts := lifecycle.ActiveAlerts(w.last.Problems); len(alerts) != 1 || p.Reason == "" || p.Advice.Has("start brokers") {
		t.Errorf("got alerts %v, problem %#v", alerts, p)
	}
}

func TestHotPartition(t *testing.T) {
	for _, status := range []cluster.GroupStatus{cluster.StatusSlow, cluster.StatusCatchingUp} {
		g := &cluster.Group{Members: 1, Verdict: cluster.GroupVerdict{Status: status}}
		for _, g.Symptom = range []cluster.GroupSymptom{"", cluster.HotPartitions} {
			if action := groupCause(&cluster.Snapshot{}, g).advice; action.Has(groupAdvice[status].Steps[0].ID) != (g.Symptom == "") {
				t.Errorf("%s with symptom %q: got %q", status, g.Symptom, action.Steps)
			}
		}
	}
}

func TestCausesOfFailedHandshakes(t *testing.T) {
	own := &x509.Certificate{Raw: []byte("own")}
	authority := &x509.Certificate{Raw: []byte("authority"), Subject: pkix.Name{CommonName: "root"}}
	for want, cause := range map[string]error{
		"CN=root":         x509.CertificateInvalidError{Cert: authority, Reason: x509.Expired},
		"broker's":        x509.CertificateInvalidError{Cert: own, Reason: x509.Expired},
		"skip_name_check": x509.HostnameError{Certificate: own},
	} {
		err := &tls.CertificateVerificationError{UnverifiedCertificates: []*x509.Certificate{own}, Err: cause}
		if e := explainError(string(cluster.BrokerTLSError), err, "broker"); !strings.Contains(e.reason+e.advice.Steps.Text(), want) {
			t.Errorf("got %+v, want it to name %s", e, want)
		}
	}
}

// TestAdviceOnUnknownSettings checks the line that check prints about the loss of a broker.
func TestAdviceOnUnknownSettings(t *testing.T) {
	for name, c := range map[string]struct {
		release string
		faults  []cluster.Fault
		isRead  bool
		want    string
	}{
		"a new topic":    {release: "3.9"},
		"a slow broker":  {release: "3.9", faults: []cluster.Fault{{Reason: "timeout"}}},
		"no permission":  {release: "3.9", faults: []cluster.Fault{{Reason: cluster.ReasonPermission}}, want: "DESCRIBE_CONFIGS"},
		"an old release": {release: "0.9", isRead: true, want: "kafka.min_insync_replicas"},
	} {
		metadata := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0, 1}))
		metadata.Topics[0].MinISR = 0
		metadata.Topics[0].HasSettings = c.isRead
		s := clustertest.NewSnapshot(0, metadata, clustertest.Brokers("up up")...)
		s.Release = c.release
		s.Outcomes = map[cluster.Source]cluster.Outcome{cluster.SourceConfigs: {Faults: c.faults}}
		line := risks.Survive(s).String()
		for _, advice := range []string{"DESCRIBE_CONFIGS", "kafka.min_insync_replicas"} {
			if !strings.Contains(line, "min.insync.replicas") || strings.Contains(line, advice) != (advice == c.want) {
				t.Errorf("%s: got %q", name, line)
			}
		}
	}
}

func TestBrokerWithoutMetadata(t *testing.T) {
	s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Brokers("up")...)
	s.Outcomes[cluster.SourceRegistry] = cluster.Outcome{Err: kafka.ErrIncomplete}
	if found := detect(s); !strings.Contains(found[0].Action, "advertised.listeners") {
		t.Errorf("got %#v", found)
	}
}
