package oldformat_test

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alertstate"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// readProblems opens a state file whose last poll ended at clustertest.T0.
func readProblems(t *testing.T, fields string) alertstate.Saved {
	t.Helper()
	return readCluster(t, `{"problems": {"at": "2026-01-02T03:04:05Z", `+fields+`}}`).Problems
}

func restore(saved alertstate.Saved) *alertstate.Tracker {
	var tracker alertstate.Tracker
	tracker.Restore(saved, saved.At, func(*cluster.Problem) {})
	return &tracker
}

func TestProblemsOfEarlierReleases(t *testing.T) {
	for text, want := range map[string]cluster.ProblemKey{
		"ensemble":                  cluster.KeyEnsemble,
		"ensemble leaders":          {Kind: "ensemble leaders"},
		"brokers down":              cluster.KeyBrokersDown,
		"broker 2":                  cluster.BrokerKey(2),
		"log directory 2":           cluster.KindLogDir.OfBroker(2),
		"slow writes":               {Kind: "slow writes"},
		"slow z1:2181":              {Kind: "slow", Subject: "z1:2181"},
		"group ":                    cluster.GroupKey(""),
		"group  broker 1 ":          cluster.GroupKey(" broker 1 "),
		"disk 1 /my data":           {Kind: cluster.KindDisk, Subject: "1", Item: "/my data"},
		"fault groups broker 1":     {Kind: cluster.KindFault, Subject: "groups", Item: "broker 1"},
		"bootstrap address k1:9092": {Kind: "bootstrap address", Subject: "k1:9092"},
	} {
		got := readProblems(t, fmt.Sprintf(`"problems": [{"key": %q, "severity": 1, "rank": 5, "text": "x"}]`, text))
		saved := alertstate.Saved{At: clustertest.T0, Problems: []cluster.Problem{{Key: want, Severity: cluster.SeverityCritical, Text: "x"}}}
		if !reflect.DeepEqual(got, saved) {
			t.Errorf("%q: got %#v, want %#v", text, got, saved)
		}
	}
}

// An upgrade must not start an alert again.
func TestProblemsGetTheirAlerts(t *testing.T) {
	tracker := restore(readProblems(t, `"problems": [
		{"key": "broker 1", "alert": "KafkaBrokerDown", "severity": 2, "since": "2026-01-02T02:04:05Z"},
		{"key": "broker 2", "alert": "KafkaBrokerDown", "severity": 2, "since": "2026-01-02T03:04:00Z"},
		{"key": "broker 3", "alert": "KafkaBrokerDown", "severity": 3, "since": "2026-01-02T02:04:05Z"},
		{"key": "group a b", "alert": "KafkaConsumerGroupLagging", "severity": 2, "since": "2026-01-02T02:04:05Z"}
	]`))
	for key, want := range map[alertstate.AlertKey]bool{
		{Name: "KafkaBrokerDown", Subject: "1"}:             true,
		{Name: "KafkaBrokerDown", Subject: "2"}:             false,
		{Name: "KafkaBrokerDown", Subject: "3"}:             false,
		{Name: "KafkaConsumerGroupLagging", Subject: "a b"}: true,
	} {
		clustertest.Equal(t, fmt.Sprint(key), tracker.IsFiring(key), want)
	}
}

// Release 0.2.0 stored a command without steps.
func TestUncheckedRiskLosesItsCommand(t *testing.T) {
	risks := readCluster(t, `{"risks": [{
		"key": {"kind": "risk", "subject": "unclean_election"}, "action": "Turn the setting off.", "command": "kafka-configs.sh --alter"
	}]}`).Risks
	clustertest.Equal(t, "stored command", risks[0].Steps().Command(), "kafka-configs.sh --alter")
	now := time.Now()
	tracker := restore(alertstate.Saved{At: now, Problems: risks})
	current := tracker.Update(&alertstate.Detection{Snapshot: &cluster.Snapshot{Finished: now}, Sees: func(*cluster.Problem) bool { return false }}).Current
	if len(current) != 1 {
		t.Fatalf("got %d risks, want 1", len(current))
	}
	clustertest.Equal(t, "command", current[0].Steps().Command(), "")
}

// Release 0.3.0 stored steps without IDs.
func TestStepsGetTheirIDs(t *testing.T) {
	p := readProblems(t, `"current": [{"key": {"kind": "offline"}, "action": "Put ...", "steps": [
		{"text": "Put the TLS and login settings of an administrator into admin.properties, for Kafka's tools."},
		{"text": "Check.", "command": "tool --command-config admin.properties"},
		{"text": "evenkeel has not been able to check this for over a day."}
	]}]`).Problems[0]
	clustertest.Equal(t, "first action", p.Advice.Brief().Steps.String(), "Check.")
	clustertest.Equal(t, "says how to clear the problem", p.Advice.Has(advice.LongUnchecked), true)
}

func TestAdviceOutranksItsText(t *testing.T) {
	p := readProblems(t, `"current": [{"key": {"kind": "offline"}, "action": "Old.", "advice": {"steps": [{"id": "new", "text": "New."}]}}]`).Problems[0]
	clustertest.Equal(t, "advice", p.Action(), "New.")
}
