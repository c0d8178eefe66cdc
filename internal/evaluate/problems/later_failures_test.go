package problems_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/evaluate/alertstate"
	"github.com/evenkeel/evenkeel/internal/evaluate/analysis/replication"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems/detect"
	"github.com/evenkeel/evenkeel/internal/run/config"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
	"github.com/evenkeel/evenkeel/internal/testutil/problemstest"
)

// messyCluster returns a cluster of twelve brokers with faults such as "down1". Broker 0 leads a partition that all
// others follow. Brokers 1 to 3 have a topic without other replicas, and writes need each of the brokers 4 to 6.
func messyCluster(at time.Duration, faults []string) *cluster.Snapshot {
	has := func(fault string, id any) bool { return slices.Contains(faults, fmt.Sprint(fault, id)) }
	if has("blind", "") {
		return clustertest.Unreadable(at, os.ErrDeadlineExceeded)
	}
	var topics []cluster.Topic
	failed := map[int32][]cluster.LogDir{}
	isDown := func(id int32) bool { return has("down", id) || has("stop", id) }
	add := func(minISR int, replicas ...int32) {
		isr := slices.DeleteFunc(slices.Clone(replicas), func(id int32) bool {
			return isDown(id) || has("lag", id) || has(fmt.Sprintf("t%02d-lacks", len(topics)), id)
		})
		p := clustertest.Part(0, replicas, cluster.NoLeader, replicas[:1])
		if len(isr) > 0 {
			p = clustertest.Part(0, replicas, isr[0], isr)
		}
		if has(fmt.Sprintf("t%02d-disk", len(topics)), replicas[0]) {
			p.Leader = cluster.NoLeader
			p.Offline = replicas[:1]
			failed[replicas[0]] = append(failed[replicas[0]], cluster.LogDir{Path: fmt.Sprint("/", len(topics)), Failed: true})
		}
		if has(fmt.Sprintf("t%02d-adds", len(topics)), 11) {
			p.Reassigning = true
			p.Adding = []int32{11}
			p.Replicas = slices.Concat(replicas, p.Adding)
		}
		t := clustertest.WithMinISR(clustertest.Topic(fmt.Sprintf("t%02d", len(topics)), p), minISR)
		t.StrictMinISR = true
		topics = append(topics, t)
	}
	add(1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11)
	for id := range int32(3) {
		add(1, 1+id)
		add(2, 0, 4+id)
	}
	if has("pair", "") {
		add(2, 10, 11)
	}
	if has("more", "") {
		add(2, 0, 4)
		add(1, 1)
	}
	if has("small", "") {
		add(2, 9)
	}
	if has("shared", "") {
		add(2, 0, 7, 8)
	}
	for n := range 2 {
		if has("topic", n) {
			add(2, 0)
		}
	}
	var brokers []cluster.Broker
	restarts := map[string][]cluster.Restart{}
	for id := range int32(12) {
		brokers = append(brokers, clustertest.Alive(id))
		brokers[id].LogDirs = failed[id]
		if isDown(id) {
			brokers[id] = clustertest.Down(id)
			restarts[cluster.NodeName(id)] = []cluster.Restart{{Stopped: clustertest.T0, IsSuspect: has("down", id)}}
		}
	}
	s := clustertest.NewSnapshot(at, clustertest.Metadata(topics...), brokers...)
	s.Restarts = restarts
	s.Components = map[cluster.Component]error{}
	for _, fault := range faults {
		addOtherFault(s, fault)
	}
	return s
}

// addOtherFault adds a fault that changes no partition, such as "loss=5m". Times count from the start of the script.
func addOtherFault(s *cluster.Snapshot, fault string) {
	kind, value, _ := strings.Cut(fault, "=")
	after, _ := time.ParseDuration(value)
	at := clustertest.T0.Add(after)
	switch kind {
	case "loss":
		s.History.DataLoss = cluster.DataLoss{At: at, Topics: []string{"t00"}}
	case "broken":
		s.Components[cluster.Component(value)] = os.ErrInvalid
	case "announced":
		s.Maintenance = append(s.Maintenance, cluster.Announcement{Node: value, Since: clustertest.T0, Until: clustertest.T0.Add(problemstest.Day)})
	case "isr-unknown":
		s.Summary.StatesKnown = false
	case "no-metadata":
		s.Metadata = cluster.FailedResult[*cluster.TopicMetadata](os.ErrDeadlineExceeded)
		s.Summary = nil
	case "no-controller":
		s.Controller = cluster.NewResult(cluster.Controller{})
		s.Mode = cluster.ModeKRaft
	case "voter":
		q, _ := clustertest.WithVoters(s, 101, 102, 103).Quorum.Get()
		q.Voters[2].Behind = cluster.AgeOf(time.Hour)
	case "metadata":
		s.LostMetadata = &cluster.LostMetadata{IsReplaced: value == "replaced"}
	case "expires":
		chain := cluster.Chain{Holder: "0", Certificates: []cluster.Certificate{problemstest.Certificate(365*problemstest.Day, after)}}
		if value == "" {
			chain.Certificates = nil
		}
		s.Certificates = map[cluster.CertificateRole][]cluster.Chain{cluster.RoleBroker: append(s.Certificates[cluster.RoleBroker], chain)}
	case "copying":
		progress := cluster.CatchUp{Since: s.Finished, Measured: clustertest.T0, Progressed: s.Finished, FirstGap: 100, Gap: 1}
		s.History.CatchUps = map[int32]cluster.CatchUp{7: {}, detect.BrokerID(value): progress}
	case "silent":
		s.Traffic.Topics = map[string]cluster.TopicTraffic{"t01": {IsCurrent: true, MaxSilence: time.Minute, Severity: "warning", SilentSince: at}}
	case "unready":
		f := cluster.Fault{Target: cluster.BrokerTarget(detect.BrokerID(value)), Reason: cluster.ReasonRetriable, Err: sarama.ErrOffsetNotAvailable}
		s.Outcomes[cluster.SourceOffsets] = cluster.Outcome{Faults: []cluster.Fault{f}}
	case "group":
		g := clustertest.LateGroup("g")
		g.Critical = true
		g.LateSince = clustertest.T0
		if after > 0 {
			g.LostAt = at
		}
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
	}
}

// playFaults plays phases such as "5m down1, 10m down1 down2". It returns when Alertmanager sees which new alert.
// Unless restart is nil, it edits the state with which evenkeel restarts after each poll.
func playFaults(t *testing.T, table alert.Table, script string, restart func(*alertstate.Saved)) (string, *cluster.Snapshot) {
	tracker := &problems.Tracker{Table: table}
	var replicas replication.Tracker
	lastFired := map[string]time.Time{}
	var notifications []string
	var s *cluster.Snapshot
	var at time.Duration
	for phase := range strings.SplitSeq(script, ",") {
		words := strings.Fields(phase)
		length, err := time.ParseDuration(words[0])
		if err != nil {
			t.Fatal(err)
		}
		for end := at + length; at < end; at += 30 * time.Second {
			s = messyCluster(at, words[1:])
			tracked := *s
			replicas.Update(&tracked, replication.Changes{})
			s.History.IsLeaderBlamed = tracked.History.IsLeaderBlamed
			s.Problems, _, _ = tracker.Update(s)
			for _, a := range alertstate.ActiveAlerts(s.Problems) {
				labels := strings.ReplaceAll(strings.TrimSpace(a.Name+" "+a.Subject), "Kafka", "")
				if s.Finished.Before(a.Fires) {
					continue
				}
				clustertest.Equal(t, labels, a.Severity, cmp.Or(table[a.Name].Severity, table[problems.OwnAlert(a)].Severity, a.Severity))
				if s.Finished.Sub(lastFired[labels]) > alertstate.KeepFiring {
					notifications = append(notifications, fmt.Sprint(at.Minutes(), " ", labels))
				}
				lastFired[labels] = s.Finished
			}
			if firing(s) != "" && s.Verdict() == cluster.Healthy && maps.Equal(table, detect.BuiltInAlerts) {
				t.Errorf("%s fires on a healthy cluster", firing(s))
			}
			if restart != nil {
				var saved alertstate.Saved
				data, _ := json.Marshal(tracker.Save(s))
				if err := json.Unmarshal(data, &saved); err != nil {
					t.Fatal(err)
				}
				if slices.ContainsFunc(alertstate.ActiveAlerts(saved.Problems), func(a cluster.AlertState) bool { return a.Name == alert.NewFailure.Name }) {
					t.Error("the saved problems have an alert that 0.7.0 does not know")
				}
				restart(&saved)
				tracker = &problems.Tracker{Table: table}
				tracker.Restore(saved, s.Finished)
			}
		}
	}
	return strings.Join(notifications, ", "), s
}

func TestLaterFailures(t *testing.T) {
	for name, c := range map[string]struct{ script, want string }{
		"together":                              {"30s down2, 20m down1 down2", "1 OfflinePartitions"},
		"the same alert":                        {"10m down1, 20m down1 down2", "1 OfflinePartitions, 11 NewFailure OfflinePartitions: broker 2"},
		"a replaced alert":                      {"10m down1, 20m down1 down4", "1 OfflinePartitions, 12 UnderMinISR"},
		"shorter than the delay":                {"10m topic0, 90s topic0 down4, 20m topic0", "2 UnderMinISR"},
		"two later ones together":               {"10m topic0, 30s topic0 down5, 20m topic0 down4 down5", "2 UnderMinISR, 12 NewFailure UnderMinISR: broker 4"},
		"together in two problems":              {"10m topic0, 10m topic0 down5 lag4", "2 UnderMinISR, 12 NewFailure UnderMinISR: broker 5"},
		"a third":                               {"10m down1, 10m down1 down2, 20m down1 down2 down3", "1 OfflinePartitions, 11 NewFailure OfflinePartitions: broker 2, 21 NewFailure OfflinePartitions: broker 3"},
		"recovery":                              {"10m topic0, 5m topic0 down4 down5, 5m topic0 lag4 down5, 5m topic0 lag5, 20m topic0", "2 UnderMinISR, 12 NewFailure UnderMinISR: broker 4"},
		"from offline to rejecting":             {"10m pair down1 down10 down11, 10m pair down1 down11", "1 OfflinePartitions"},
		"a crash as the leader returns":         {"5m more down0 t02-lacks4, 12m more down4", "1 OfflinePartitions, 7 UnderMinISR"},
		"a stale replica after an outage":       {"5m down0 down4, 4m blind, 9m down4", "1 OfflinePartitions"},
		"many soon after a recovery":            {"10m down4, 4m, 5m down4 down11", "2 UnderMinISR, 16 ManyBrokersDown"},
		"problems split while ISRs are unknown": {"5m topic0 down4 down5, 10m topic0 down4 no-metadata, 5m topic0 down4", "2 UnderMinISR, 10 BrokerDown 4, 10 StatusUnknown"},
		"a lagging broker dies":                 {"5m more t02-lacks4, 5m more down4", "2 UnderMinISR, 7 NewFailure UnderMinISR: broker 4"},
		"it dies again":                         {"5m more down4, 10m more t02-lacks4, 30s more lag4, 5m more down4", "2 UnderMinISR, 17.5 NewFailure UnderMinISR: broker 4"},
		"a stop for a repair":                   {"5m lag4, 15m stop4", "2 UnderMinISR, 15 BrokerDown 4"},
		"a second disk":                         {"5m more t01-disk1, 5m more t01-disk1 t08-disk1", "1 OfflinePartitions, 6 NewFailure OfflinePartitions: broker 1"},
		"an old topic was offline":              {"5m topic0 small, 20m topic0 small down9, 5m topic0 small", "2 UnderMinISR, 6 OfflinePartitions"},
		"the harm of many ends":                 {"5m down7 down8, 5m down7 down8 down1 down9 down10, 10m down7 down8 down9 down10", "2 ManyBrokersDown, 6 OfflinePartitions"},
		"beside an old lagging broker":          {"5m topic0 shared lag7, 5m topic0 shared lag7 lag8", "2 UnderMinISR, 7 NewFailure UnderMinISR: broker 8"},
		"beside an old dead broker":             {"5m topic0 shared down7, 3m topic0 shared down7 down8", "2 UnderMinISR, 7 NewFailure UnderMinISR: broker 8"},
		"again under a taken name":              {"5m topic0, 5m topic0 down4 down5, 6m topic0 down5, 5m topic0 down4 down5", "2 UnderMinISR, 7 NewFailure UnderMinISR: broker 4, 18 NewFailure UnderMinISR: broker 4 (2)"},
		"while the rules keep it":               {"10m down1, 1m, 5m down2", "1 OfflinePartitions, 12 NewFailure OfflinePartitions: broker 2"},
		"after it has resolved":                 {"10m down1, 6m, 5m down2", "1 OfflinePartitions, 17 OfflinePartitions"},
		"the same one returns":                  {"10m topic0 down4, 2m topic0, 5m topic0 down4", "2 UnderMinISR"},
		"recurring":                             {"10m topic0" + strings.Repeat(", 1m topic0 down4, 1m topic0", 8), "2 UnderMinISR, 17 NewFailure UnderMinISR: broker 4"},
		"across unreadable polls":               {"10m down1 down2, 8m blind, 10m down1 down2", "1 OfflinePartitions, 15 StatusUnknown"},
		"unreadable while pending":              {"10m topic0, 1m topic0 down4, 3m blind", "2 UnderMinISR, 12 NewFailure UnderMinISR: broker 4"},
		"a second topic":                        {"10m topic0, 5m topic0 topic1", "2 UnderMinISR, 12 NewFailure UnderMinISR: topic t08"},
		"a second lagging broker":               {"20m lag7, 20m lag7 lag8", "15 UnderReplicated, 35 NewFailure UnderReplicated: broker 8"},
		"lag behind rejected writes":            {"20m lag4, 20m lag4 lag8", "2 UnderMinISR, 35 UnderReplicated"},
		"lag in maintenance":                    {"20m lag7, 20m lag7 lag8 announced=8", "15 UnderReplicated"},
		"one more of many":                      {"10m down7 down8, 20m down7 down8 down9", "2 ManyBrokersDown, 20 BrokerDown 9"},
		"many more":                             {"10m down7 down8, 20m down7 down8 down9 down10", "2 ManyBrokersDown, 12 NewFailure ManyBrokersDown: broker 10"},
		"an orderly roll":                       {"5m down7 stop8 stop9 stop10", ""},
		"more than a third":                     {"5m stop7 stop8 stop9 stop10 stop11", "2 ManyBrokersDown"},
		"a second loss":                         {"5m loss=0s, 20m loss=5m", "0 UncleanElection, 5 NewFailure UncleanElection: lost messages"},
		"one loss in two polls":                 {"30s loss=0s, 20m loss=30s", "0 UncleanElection"},
		"a copy that is on course":              {"20m lag7, 20m lag7 lag8 copying=8", "15 UnderReplicated"},
		"a lagging group loses messages":        {"10m group, 5m group=10m", "5 ConsumerGroupLagging g, 10 ConsumerGroupLostMessages g"},
		"a later one across unknown ISRs":       {"5m down1, 5m down1 down2, 10m down1 down2 no-metadata, 5m down1 down2", "1 OfflinePartitions, 6 NewFailure OfflinePartitions: broker 2, 15 StatusUnknown"},
		"two effects, of which one ends":        {"5m topic0 down1, 5m topic0 down1 down2 down4, 10m topic0 down1 down4", "1 OfflinePartitions, 2 UnderMinISR, 6 NewFailure OfflinePartitions: broker 2"},
		"a second certificate": {
			"10m expires=1h, 10m expires=1h expires=48h",
			"5 CertificateExpiring, 15 NewFailure CertificateExpiring: broker certificate that expires on " + clustertest.T0.Add(2*problemstest.Day).UTC().Format(time.DateOnly),
		},
		"unreadable parts":             {"5m down7 down8, 10m blind", "2 ManyBrokersDown, 10 StatusUnknown"},
		"another way to be blind":      {"10m isr-unknown, 10m blind", "5 StatusUnknown"},
		"a certificate cannot be read": {"10m expires=1h expires=48h, 10m expires=1h expires, 10m expires=1h expires=48h", "5 CertificateExpiring"},
		"recurring, and then only a copy": {
			"20m lag7" + strings.Repeat(", 12m lag7 lag8, 1m lag7", 3) + ", 1m lag7, 10m lag9 announced=9",
			"15 UnderReplicated, 52 NewFailure UnderReplicated: broker 8",
		},
		"a dead replica is replaced":        {"5m down4, 10m down4 t02-adds11", "2 UnderMinISR"},
		"a topic gets more replicas":        {"5m topic0, 10m topic0 t07-adds11", "2 UnderMinISR"},
		"a new topic waits for replicas":    {"5m down4, 5m down4 topic0 t07-adds11", "2 UnderMinISR, 7 NewFailure UnderMinISR: topic t07"},
		"unknown before the quorum is lost": {"1m isr-unknown, 10m isr-unknown no-controller", "2 NoController"},
		"a lost cluster is replaced":        {"5m metadata=lost, 5m metadata=replaced", "1 MetadataLost"},
		"a second component": {
			fmt.Sprintf("15m broken=%s, 15m broken=%[1]s broken=%s", cluster.ComponentRules, cluster.ComponentMetrics),
			"10 EvenkeelDegraded, 25 NewFailure EvenkeelDegraded: component metrics",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, _ := playFaults(t, alert.Defaults(), c.script, nil)
			clustertest.Equal(t, "notifications", got, c.want)
			got, _ = playFaults(t, alert.Defaults(), c.script, func(*alertstate.Saved) {})
			clustertest.Equal(t, "notifications with restarts", got, c.want)
		})
	}
}

func TestLaterProblemIsNotInhibited(t *testing.T) {
	for script, want := range map[string]string{
		"10m down1, 10m down1 isr-unknown":       "1 OfflinePartitions, 15 StatusUnknown",
		"10m down1, 5m down1 silent=8m":          "1 OfflinePartitions, 12 TopicSilent t01",
		"10m down1 silent=0s":                    "1 OfflinePartitions",
		"10m t01-disk1, 10m t01-disk1 unready=1": "1 OfflinePartitions, 15 BrokerNotReady 1",
		"10m t01-disk1 unready=1":                "1 OfflinePartitions",
		"20m down1 isr-unknown":                  "1 OfflinePartitions",
	} {
		got, _ := playFaults(t, alert.Defaults(), script, nil)
		clustertest.Equal(t, script, got, want)
	}
}

func TestLaterLossOfQuorum(t *testing.T) {
	for script, want := range map[string]string{
		"2m voter, 10m no-controller": "KafkaNoController",
		"6m voter, 10m no-controller": "KafkaNoController, KafkaQuorumAtRisk",
	} {
		_, s := playFaults(t, alert.Defaults(), script, nil)
		clustertest.Equal(t, script, firing(s), want)
	}
}

func TestSilentZooKeeperDoesNotInhibit(t *testing.T) {
	s := clustertest.Unreadable(0, os.ErrDeadlineExceeded)
	s.BrokersProbed = 1
	s.Ensemble = &cluster.Ensemble{Servers: []cluster.Server{{Name: "zk", Mode: cluster.ModeUnreachable, Status: cluster.ServerTimeout}}}
	problemstest.Problems(s)
	clustertest.Equal(t, "alerts on the brokers", len(s.Problem(cluster.KeyUnreachable).ActiveAlerts()), 1)
}

func TestLaterFailureKeepsItsDelay(t *testing.T) {
	old := cluster.AlertState{Name: alert.UnderMinISR.Name, Start: clustertest.T0}
	later := cluster.AlertState{Name: old.Name, Start: old.Start.Add(time.Hour), Active: true, Later: &cluster.LaterFailure{}}
	for _, states := range [][]cluster.AlertState{{old, later}, {later, old}} {
		clustertest.Equal(t, "start", alertstate.ActiveAlerts([]cluster.Problem{{Alerts: states}})[0].Start, later.Start)
	}
}

func TestClockGoesBackIsNoNews(t *testing.T) {
	var tracker problems.Tracker
	for _, minute := range []time.Duration{60, 62, 0, 2, 70} {
		s := messyCluster(minute*time.Minute, []string{"down1"})
		s.Problems, _, _ = tracker.Update(s)
		clustertest.WantText(t, firing(s), "!"+alert.NewFailure.Name)
	}
}

func TestAcceptedOutageIsNoNews(t *testing.T) {
	tracker := problems.Tracker{Accepted: config.Risks{Accept: []config.AcceptedRisk{{Kind: "broker_loss", Topics: regexp.MustCompile("t03")}}}}
	for minute, faults := range []string{"down1", "down1", "down1 down2", "down1 down2"} {
		s := messyCluster(time.Duration(minute)*time.Minute, strings.Fields(faults))
		s.Broker(2).DownSince = s.Finished
		s.Problems, _, _ = tracker.Update(s)
		clustertest.WantText(t, firing(s), "!"+alert.NewFailure.Name)
	}
}

func TestUpgradeIsNoNews(t *testing.T) {
	got, _ := playFaults(t, alert.Defaults(), "10m down1 down2, 2m blind, 10m down1 down2", func(saved *alertstate.Saved) {
		if saved.At.Sub(clustertest.T0) <= 10*time.Minute {
			saved.Failures = nil
			saved.Fired = nil
		}
	})
	clustertest.Equal(t, "notifications", got, "1 OfflinePartitions")
}

// The files contain what 0.8.0 has saved in the middle of each script.
func TestStateOfPreviousRelease(t *testing.T) {
	blips := "1m" + strings.Repeat(", 1m down4, 1m", 8)
	for name, script := range map[string]string{
		"repair":           "5m lag4, 15m stop4",
		"new-failure":      "10m down1, 10m down1 down2",
		"pending":          "20m lag7, 20m lag7 lag8",
		"recurring":        blips,
		"almost-recurring": blips,
	} {
		data, err := os.ReadFile("testdata/0.8.0/" + name + ".json")
		if err != nil {
			t.Fatal(err)
		}
		var earlier alertstate.Saved
		if err := json.Unmarshal(data, &earlier); err != nil {
			t.Fatal(err)
		}
		upgrades := 0
		got, last := playFaults(t, alert.Defaults(), script, func(saved *alertstate.Saved) {
			if saved.At.Equal(earlier.At) {
				*saved = earlier
				upgrades++
			}
		})
		want, twin := playFaults(t, alert.Defaults(), script, nil)
		clustertest.Equal(t, name+": upgrades", upgrades, 1)
		clustertest.Equal(t, name+": notifications", got, want)
		for i, a := range alertstate.ActiveAlerts(twin.Problems) {
			clustertest.Equal(t, name+": "+a.Name, alertstate.ActiveAlerts(last.Problems)[i].Fires.Equal(a.Fires), true)
		}
	}
}

func TestOverriddenCauseHidesNothing(t *testing.T) {
	slow := func(a *alert.Alert) { a.After = time.Hour }
	mild := func(a *alert.Alert) { a.Severity = "info" }
	for _, c := range []struct {
		cause        *alert.Alert
		override     func(*alert.Alert)
		script, want string
	}{
		{alert.Offline, slow, "15m down1", "10 BrokerDown 1"},
		{alert.ManyBrokersDown, slow, "15m down7 down8", "10 BrokerDown 7, 10 BrokerDown 8"},
		{alert.ManyBrokersDown, mild, "15m down7 down8", "2 ManyBrokersDown, 10 BrokerDown 7, 10 BrokerDown 8"},
		{alert.UncleanElection, mild, "10m loss=0s isr-unknown", "0 UncleanElection, 5 StatusUnknown"},
		{alert.NoController, mild, "10m no-controller isr-unknown", "1 NoController, 5 StatusUnknown"},
		{alert.NewFailure, mild, "10m down1, 5m down1 down2 down3", "1 OfflinePartitions, 11 NewFailure OfflinePartitions: broker 2"},
		{alert.NewFailure, func(a *alert.Alert) { a.Disabled = true }, "10m down1, 15m down1 down2", "1 OfflinePartitions, 20 BrokerDown 2"},
	} {
		table := alert.Defaults()
		a := *c.cause
		c.override(&a)
		table[a.Name] = a
		got, _ := playFaults(t, table, c.script, nil)
		clustertest.Equal(t, a.Name, got, c.want)
	}
}

func TestOldOutageIsNotTheFirstStep(t *testing.T) {
	for later, isOldFirst := range map[int32]bool{4: false, 7: true} {
		s := messyCluster(time.Hour, []string{"down1", fmt.Sprint("down", later)})
		s.Broker(1).DownSince = clustertest.T0
		s.Broker(later).DownSince = s.Finished
		clustertest.Equal(t, fmt.Sprint("broker ", later), problemstest.Problems(s)[0].Advice.Has("start last brokers"), isOldFirst)
	}
}

func TestLaterFailureComesFirst(t *testing.T) {
	for script, pattern := range map[string]string{
		"10m down1, 5m down1 down4":              `(?s)^New: broker 4\..*Effect: producers with acks=all fail for 1 partition \(t02-0\)`,
		"10m down1, 5m down1 down2":              `(?s)^New: broker 2\..*Effect: 1 partition is offline \(t03-0\)`,
		"15m shared down7, 5m shared down7 lag8": `^Repl.*broker 8`,
		"10m topic0, 5m topic0 topic1":           `(?s)^New: topic t08\..*Why: t08 has`,
	} {
		_, s := playFaults(t, alert.Defaults(), script, nil)
		a := s.Problems[0].ActiveAlerts()[0]
		clustertest.WantText(t, problems.Diagnose(s, "")[alertstate.AlertKey{Name: a.Name, Subject: a.Subject}].Explanation(), pattern)
	}
}
