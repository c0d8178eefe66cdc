package page

import (
	"fmt"
	"testing"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// A broker that is down must not look as if it were safe.
func TestRestartOfBrokerThatIsDown(t *testing.T) {
	s := &cluster.Snapshot{
		Registrations: cluster.NewResult(map[int32]*cluster.Registration{}),
		Brokers:       []cluster.Broker{{ID: 2, RegistryRead: true, Probe: cluster.Probe{Status: cluster.BrokerRefused}}},
	}
	if got := restartAnswers(s)[2]; got != (restartAnswer{Text: "it is down", Class: classUnknown}) {
		t.Errorf("got %+v", got)
	}
}

func TestStateAfterFailedTrial(t *testing.T) {
	for proof, want := range map[cluster.Proof]string{cluster.OnTrial: classGood, cluster.FailedTrial: classWarn} {
		partition := clustertest.Part(0, []int32{0, 1}, 0, []int32{0})
		s := clustertest.NewSnapshot(0, clustertest.Partitions(partition), clustertest.Brokers("up up")...)
		s.History.Leadership = map[int32]cluster.Leadership{0: {Proof: proof}}
		row := brokerRow{Broker: api.DescribeBroker(s, s.Broker(0))}
		clustertest.Equal(t, "failed_trial", row.FailedTrial, proof == cluster.FailedTrial)
		var c current
		c.Snapshot = s
		_, class := c.stateOf(&row, s.Broker(0))
		clustertest.Equal(t, "class", class, want)
	}
}

func TestMissingReplicas(t *testing.T) {
	lagging := cluster.Partition{State: cluster.StateRecorded, Replicas: []int32{0, 1}, ISR: []int32{0}}
	adding := lagging
	adding.Adding = []int32{1}
	s := &cluster.Snapshot{Metadata: cluster.NewResult(&cluster.TopicMetadata{Topics: []cluster.Topic{
		{Name: "adding", Partitions: []cluster.Partition{adding}},
		{Name: "deleting", Partitions: []cluster.Partition{lagging}, Deleting: true},
		{Name: "lagging", Partitions: []cluster.Partition{lagging}},
		{Name: "unknown", Partitions: []cluster.Partition{{State: cluster.StateUnknown, Replicas: []int32{0, 1}}}},
	}})}
	for broker, want := range []string{"[]", "[lagging-0]"} {
		if got := fmt.Sprint(missingReplicas(s, int32(broker))); got != want {
			t.Errorf("broker %d: got %s, want %s", broker, got, want)
		}
	}
}

func TestDiskUsed(t *testing.T) {
	if used := diskUsed([]cluster.LogDir{{Total: 100, Usable: 90}, {Total: 100, Usable: 20}, {Failed: true}}); used == nil || *used != 0.8 {
		t.Errorf("got %v, want the fullest disk", used)
	}
	if used := diskUsed([]cluster.LogDir{{Path: "/data"}}); used != nil {
		t.Errorf("got %v although no size is known", *used)
	}
}

func TestAilmentOfBroker(t *testing.T) {
	b := &cluster.Broker{ID: 2}
	p := &cluster.Problem{Key: cluster.KindWrites.OfBroker(2), Text: "any wording"}
	if got := ailmentOf(b, p); got != ailments[cluster.KindWrites] {
		t.Errorf("got %q", got)
	}
	p.Recurrence = &cluster.Recurrence{IsAbsent: true}
	if got := ailmentOf(b, p); got == ailments[cluster.KindWrites] {
		t.Errorf("got %q between two occurrences", got)
	}
}

func TestUnfinishedUpgrade(t *testing.T) {
	behind := cluster.Feature{Supported: 2, Finalized: 1}
	for name, c := range map[string]struct {
		snapshot cluster.Snapshot
		want     bool
	}{
		"ZooKeeper":        {cluster.Snapshot{Mode: cluster.ModeZooKeeper}, false},
		"optional feature": {cluster.Snapshot{Features: map[string]cluster.Feature{"kraft.version": behind}}, false},
		"metadata version": {cluster.Snapshot{Features: map[string]cluster.Feature{"metadata.version": behind}}, true},
		"two releases":     {cluster.Snapshot{Brokers: []cluster.Broker{{ID: 1, Release: "3.8"}, {ID: 2, Release: "3.9"}}}, true},
	} {
		if got := unfinishedUpgrade(&c.snapshot) != nil; got != c.want {
			t.Errorf("%s: shown is %v, want %v", name, got, c.want)
		}
	}
}
