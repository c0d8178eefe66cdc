package brokers_test

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/alerts/problems/brokers"
	"github.com/evenkeel/evenkeel/alerts/problems/detect"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/security"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/problemstest"
)

var (
	errClosedHandshake = &security.Error{Err: io.EOF}
	errUntrusted       = &security.Error{Err: errors.New("unknown CA")}
)

func TestClosedConnectionIsNoRejection(t *testing.T) {
	closedLogin := errors.Join(cluster.ErrLoginFailed, io.EOF)
	for name, c := range map[string]struct {
		status cluster.BrokerStatus
		err    error
		want   advice.ID
	}{
		"login without any answer":     {cluster.BrokerAuthError, errors.Join(closedLogin, cluster.ErrDropped), "check process"},
		"login closed after an answer": {cluster.BrokerAuthError, closedLogin, "check SASL"},
		"closed TLS handshake":         {cluster.BrokerTLSError, errClosedHandshake, "check process"},
		"untrusted certificate":        {cluster.BrokerTLSError, errUntrusted, "check TLS"},
	} {
		s := clustertest.Unreadable(0, c.err)
		s.Brokers = []cluster.Broker{{ID: 1, Probe: cluster.Probe{Status: c.status, Err: c.err}}}
		s.BrokersProbed = 1
		s.Outcomes[cluster.SourceProbes] = cluster.Outcome{Faults: []cluster.Fault{{Target: "broker 1", Reason: string(c.status), Err: c.err}}}
		p := problemstest.Problems(s)[0]
		clustertest.Equal(t, name, p.Advice.Steps[0].ID, c.want)
		clustertest.Equal(t, name+": warns of empty disks", len(p.Advice.Warnings) > 0, c.want == "check process")
	}
}

// An instance without state cannot tell a wrong address from an outage. It alerts, but gives no advice for an outage.
func TestNoBrokerHasEverAnswered(t *testing.T) {
	for name, c := range map[string]struct {
		status  cluster.BrokerStatus
		err     error
		brokers []cluster.Broker
		want    advice.ID
		warns   bool
	}{
		"closed port":    {status: cluster.BrokerRefused, want: "check bootstrap addresses"},
		"ZooKeeper":      {status: cluster.BrokerProtocolError, err: io.EOF, want: "check bootstrap addresses"},
		"rejected login": {status: cluster.BrokerAuthError, want: "check SASL"},
		"known broker":   {status: cluster.BrokerRefused, brokers: []cluster.Broker{{ID: 1}}, want: "check process", warns: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := clustertest.Unreadable(0, io.EOF)
			s.Brokers = c.brokers
			s.BrokersProbed = 1
			fault := cluster.Fault{Target: cluster.BootstrapAddress + "k:9092", Reason: string(c.status), Err: c.err}
			s.Outcomes[cluster.SourceProbes] = cluster.Outcome{Faults: []cluster.Fault{fault}}
			p := problemstest.Problems(s)[0]
			clustertest.Equal(t, "alert", p.Alert, alert.ClusterUnreachable.Name)
			clustertest.Equal(t, "severity", p.Severity, cluster.SeverityCritical)
			clustertest.Equal(t, "first step", p.Advice.Steps[0].ID, c.want)
			clustertest.Equal(t, "warns of empty disks", p.Advice.Has("empty disk"), c.warns)
			clustertest.Equal(t, "starts brokers", p.Advice.StartsBrokers, false)
		})
	}
}

func TestSilenceOfDrainedBrokerIsTolerated(t *testing.T) {
	for status, want := range map[cluster.BrokerStatus]time.Duration{
		cluster.BrokerRefused: detect.RetryPeriod, cluster.BrokerTimeout: detect.RetryPeriod, cluster.BrokerAuthError: 0,
	} {
		s := clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 1))
		s.Broker(2).Drained = true
		s.Broker(2).Probe.Status = status
		clustertest.Equal(t, string(status), problemstest.DetectorOf(s, brokers.LivenessKinds...).Find(cluster.BrokerKey(2)).Tolerated, want)
	}
}

// silentBrokers returns a snapshot with a letter for each broker. It is up (u), down (d), times out (t), refuses
// connections (r), rejects evenkeel's login (a), or has never answered (n). All but those that are down are registered.
func silentBrokers(at time.Duration, states string) *cluster.Snapshot {
	statuses := map[rune]cluster.BrokerStatus{
		'u': cluster.BrokerAlive, 't': cluster.BrokerTimeout, 'r': cluster.BrokerRefused, 'a': cluster.BrokerAuthError, 'n': cluster.BrokerTimeout,
	}
	var all []cluster.Broker
	var replicas, isr []int32
	for i, state := range states {
		b := clustertest.Down(int32(i + 1))
		if state != 'd' {
			b = clustertest.Alive(b.ID)
			b.Probe.Status = statuses[state]
			isr = append(isr, b.ID)
		}
		b.HasAnswered = state != 'n'
		all = append(all, b)
		replicas = append(replicas, b.ID)
	}
	s := clustertest.NewSnapshot(at, clustertest.Partitions(clustertest.Part(0, replicas, isr[0], isr)), all...)
	s.BrokersProbed = len(all)
	s.BrokersResponding = strings.Count(states, "u")
	return s
}

func TestSilentBrokersCountAsDown(t *testing.T) {
	for states, want := range map[string]string{
		"utt": "check from client",
		"urr": "check from client",
		"udt": "start brokers",
		"uut": "",
		"unn": "",
		"uaa": "",
		"ttt": "",
	} {
		got := ""
		if p := problemstest.Find(silentBrokers(0, states), cluster.KeyBrokersDown); p != nil {
			got = string(p.Advice.Steps[0].ID)
		}
		clustertest.Equal(t, states, got, want)
	}
}

func TestSilentBrokerInMaintenanceDoesNotCount(t *testing.T) {
	s := silentBrokers(0, "utt")
	s.Maintenance = []cluster.Announcement{{Node: "2", Since: s.Started, Until: s.Finished.Add(time.Hour)}}
	clustertest.Equal(t, "has the problem", problemstest.Find(s, cluster.KeyBrokersDown) != nil, false)
}

// Without the registrations, the alert for the lost quorum or the unknown status reports the outage.
func TestSilentBrokerOfUnknownRegistrationDoesNotCount(t *testing.T) {
	s := silentBrokers(0, "utt")
	for i := range s.Brokers {
		s.Brokers[i].RegistryRead = false
		s.Brokers[i].Registration = nil
	}
	clustertest.Equal(t, "has the problem", problemstest.Find(s, cluster.KeyBrokersDown) != nil, false)
}

func TestSilentRack(t *testing.T) {
	s := silentBrokers(0, "tt"+strings.Repeat("u", 28))
	clustertest.Equal(t, "without racks", problemstest.Find(s, cluster.KeyBrokersDown) != nil, false)
	for i := range s.Brokers {
		s.Brokers[i].Rack = fmt.Sprint(i / 2)
	}
	clustertest.Equal(t, "a whole rack", problemstest.Find(s, cluster.KeyBrokersDown) != nil, true)
}

func TestReportedSilenceEndsWithAResponse(t *testing.T) {
	w := problemstest.NewWatched()
	for minute, states := range []string{"utt", "utt", "utt", "ttt", "uuu"} {
		w.Poll(silentBrokers(time.Duration(minute)*time.Minute, states))
		clustertest.Equal(t, states, w.Last.Problem(cluster.KeyBrokersDown) != nil, states != "uuu")
	}
}

func TestLagKeepsItsDelayBehindSilentBrokers(t *testing.T) {
	s := silentBrokers(0, "utt")
	s = clustertest.NewSnapshot(0, clustertest.Partitions(clustertest.Part(0, []int32{1, 2, 3}, 1, []int32{1, 2})), s.Brokers...)
	p := problemstest.DetectorOf(s, brokers.LivenessKinds...).Find(cluster.BrokerKey(3))
	clustertest.Equal(t, "has the condition", slices.Contains(p.Conditions, alert.UnderReplicated.Name), true)
}

func TestUnreachableCluster(t *testing.T) {
	const (
		refused = cluster.BrokerRefused
		timeout = cluster.BrokerTimeout
	)
	type statuses = []cluster.BrokerStatus
	for name, c := range map[string]struct {
		brokers, bootstrap statuses
		removed            int32
		reason, step       string
		cutsOffClients     bool
	}{
		"all refuse":        {brokers: statuses{refused, refused, refused}, reason: "brokers 1, 2, 3 are refusing", step: "each broker", cutsOffClients: true},
		"too many to list":  {brokers: statuses{refused, refused, refused, refused}, reason: "^all 4 brokers ", cutsOffClients: true},
		"with an address":   {brokers: statuses{timeout, timeout}, bootstrap: statuses{timeout, timeout}, reason: "^brokers 1, 2 .* in time", cutsOffClients: true},
		"in different ways": {brokers: statuses{refused, timeout}, reason: "^brokers 1, 2 are not responding$", cutsOffClients: true},
		"the other way":     {brokers: statuses{timeout, refused}, reason: "^brokers 1, 2 are not responding$", cutsOffClients: true},
		"one was removed":   {brokers: statuses{refused, refused, refused}, removed: 2, reason: "brokers 1, 3 ", cutsOffClients: true},
		"the only broker":   {brokers: statuses{refused}, bootstrap: statuses{refused, refused}, reason: "^it ", step: "broker 1", cutsOffClients: true},
		"no known broker":   {bootstrap: statuses{refused, refused}, reason: "k0:9092, k1:9092", step: "each bootstrap address"},
		"the only address":  {bootstrap: statuses{refused}, reason: "^it ", step: "k0:9092"},
		"rejected login":    {brokers: statuses{cluster.BrokerAuthError, cluster.BrokerAuthError}, reason: "authentication", step: "kafka.sasl"},
		"one rejects TLS":   {brokers: statuses{cluster.BrokerTLSError, refused, refused}, reason: "TLS", step: "certificates"},
	} {
		s := clustertest.Unreadable(0, io.EOF)
		var faults []cluster.Fault
		for i, status := range c.brokers {
			b := cluster.Broker{ID: int32(i + 1), Probe: cluster.Probe{Status: status}}
			if b.ID == c.removed {
				b.Drained = true
				b.DownSince = clustertest.T0
			}
			s.Brokers = append(s.Brokers, b)
			faults = append(faults, cluster.Fault{Target: cluster.BrokerTarget(b.ID), Reason: string(status)})
		}
		for i, status := range c.bootstrap {
			faults = append(faults, cluster.Fault{Target: fmt.Sprintf("%sk%d:9092", cluster.BootstrapAddress, i), Reason: string(status)})
		}
		s.BrokersProbed = len(faults)
		s.Outcomes[cluster.SourceProbes] = cluster.Outcome{Faults: faults}
		t.Run(name, func(t *testing.T) {
			p := problemstest.Problems(s)[0]
			clustertest.Equal(t, "key", p.Key, cluster.KeyUnreachable)
			d := problems.DiagnoseRow(s, &p, "")
			clustertest.WantText(t, d.Reason, c.reason)
			clustertest.WantText(t, d.FirstStep, c.step)
			clustertest.Equal(t, "cuts off clients", d.Effects != "", c.cutsOffClients)
		})
	}
}

func TestClosedHandshakeWithZooKeeper(t *testing.T) {
	for err, want := range map[error]*alert.Alert{errClosedHandshake: alert.ZooKeeperQuorumLost, errUntrusted: alert.StatusUnknown} {
		s := clustertest.Unreadable(0, err)
		s.Ensemble = &cluster.Ensemble{Servers: []cluster.Server{{Name: "zk", Mode: cluster.ModeUnreachable, Status: cluster.ServerTLSError, Err: err}}}
		p := problemstest.Problems(s)[0]
		mayBeDown := want == alert.ZooKeeperQuorumLost
		clustertest.Equal(t, "alert", p.Alert, want.Name)
		clustertest.Equal(t, "warns of empty disks", len(p.Advice.Warnings) > 0, mayBeDown)
	}
}
