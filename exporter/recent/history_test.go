package recent

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

var t0 = time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)

// testState is a cluster of two brokers and two partitions.
type testState struct {
	at         time.Duration
	down       bool // broker 1 is not registered
	lagging    bool // broker 1 is in no ISR
	unreadable bool // the partitions could not be read
}

func (c testState) snapshot() *cluster.Snapshot {
	registered := map[int32]*cluster.Registration{2: {ID: 2}}
	b1 := cluster.Broker{ID: 1, RegistryRead: true, Probe: cluster.Probe{Status: cluster.BrokerRefused}}
	if !c.down {
		registered[1] = &cluster.Registration{ID: 1}
		b1.Registration = registered[1]
		b1.Probe = cluster.Probe{Status: cluster.BrokerAlive, Took: 7 * time.Millisecond}
	}
	b2 := cluster.Broker{ID: 2, RegistryRead: true, Registration: registered[2], Probe: cluster.Probe{Status: cluster.BrokerAlive, Took: 3 * time.Millisecond}}
	isr := []int32{2}
	if !c.lagging {
		isr = []int32{1, 2}
	}
	metadata := &cluster.TopicMetadata{Topics: []cluster.Topic{{Name: "t", Partitions: []cluster.Partition{
		{ID: 0, State: cluster.StateRecorded, Replicas: []int32{1, 2}, Leader: 2, ISR: isr},
		{ID: 1, State: cluster.StateRecorded, Replicas: []int32{2, 1}, Leader: 2, ISR: isr},
	}}}}
	s := &cluster.Snapshot{
		Cluster: "c", Trigger: cluster.TriggerInterval, Started: t0.Add(c.at - time.Second), Finished: t0.Add(c.at),
		Registrations: cluster.NewResult(registered), Brokers: []cluster.Broker{b1, b2}, BrokersProbed: 2, BrokersResponding: 2,
		Metadata: cluster.NewResult(metadata), Groups: cluster.NewResult(&cluster.Groups{}), Outcomes: map[cluster.Source]cluster.Outcome{},
	}
	if c.unreadable {
		err := errors.New("no answer in time")
		s.Metadata = cluster.FailedResult[*cluster.TopicMetadata](err)
		s.Outcomes[cluster.SourcePartitions] = cluster.Outcome{Err: err}
		return s
	}
	s.Summary = cluster.Summarize(metadata, s.Brokers)
	return s
}

// TestSamples checks unknown values, short peaks, expiry and a clock that is set back.
func TestSamples(t *testing.T) {
	h := New()
	h.Observe(testState{at: 0}.snapshot())
	update := testState{at: time.Second, down: true, lagging: true}.snapshot()
	h.Observe(update)
	h.Observe(testState{at: 2 * time.Second}.snapshot())
	h.Observe(testState{at: time.Minute, unreadable: true}.snapshot())
	now := t0.Add(time.Minute)
	for figure, want := range map[Figure][]Value{
		BrokersUp:                 {{Last: 2, Min: 1, Max: 2, Known: true}, {Last: 2, Min: 2, Max: 2, Known: true}},
		UnderReplicatedPartitions: {{Last: 0, Min: 0, Max: 2, Known: true}, {}},
		LagSeconds:                {{}, {}},
		ResponseMillis:            {{Last: 7, Min: 3, Max: 7, Known: true}, {Last: 7, Min: 7, Max: 7, Known: true}},
	} {
		got := h.Samples(figure, now)
		if len(got) != 2 || got[0] != (Sample{t0, want[0]}) || got[1] != (Sample{now, want[1]}) {
			t.Errorf("figure %d: %+v, want %+v", figure, got, want)
		}
	}
	if n := len(h.Samples(BrokersUp, t0.Add(Span+time.Second))); n != 1 {
		t.Errorf("%d samples, want 1", n)
	}
	for i := range 3 * int(Span/time.Second) {
		h.Observe(testState{at: time.Minute + time.Duration(i)*time.Second}.snapshot())
	}
	if n := len(h.points); n > 362 {
		t.Errorf("%d points in an hour", n)
	}
	h.Observe(testState{at: -24 * time.Hour}.snapshot())
	if n := len(h.Samples(BrokersUp, t0.Add(-24*time.Hour))); n != 1 {
		t.Errorf("%d samples after the clock was set back", n)
	}
}

func TestFailedPolls(t *testing.T) {
	h := New()
	h.Observe(testState{unreadable: true}.snapshot())
	for i := range 100 {
		h.Observe(testState{at: time.Duration(i+1) * time.Minute}.snapshot())
	}
	now := t0.Add(100 * time.Minute)
	failed := h.FailedPolls(now)
	if len(failed) != 1 || failed[0].Took != time.Second || !strings.Contains(strings.Join(failed[0].Failed, ""), "no answer in time") {
		t.Errorf("failed: %+v", failed)
	}
	if failed := h.FailedPolls(t0.Add(24 * time.Hour)); len(failed) > 0 {
		t.Errorf("after a day: %+v", failed)
	}
}

func TestIdenticalFailedPollsAreOneRow(t *testing.T) {
	h := New()
	for minute := range 100 {
		s := testState{at: time.Duration(minute) * time.Minute, unreadable: minute != 90}.snapshot()
		if minute == 99 {
			s.Outcomes[cluster.SourceGroups] = cluster.Outcome{Err: errors.New("another error")}
		}
		h.Observe(s)
	}
	var got []string
	for _, p := range h.FailedPolls(t0.Add(100 * time.Minute)) {
		got = append(got, fmt.Sprint(p.Earlier, " in ", p.At.Sub(cmp.Or(p.Since, p.At))))
	}
	if want := []string{"0 in 0s", "7 in 7m0s", "89 in 1h29m0s"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSavedIsBounded(t *testing.T) {
	long := strings.Repeat("€", 10_000)
	h := New()
	now := t0
	for i := range 2 * maxFailedPolls {
		failed := map[cluster.Source]cluster.Outcome{cluster.SourceGroups: {Err: fmt.Errorf("%d: %s", i, long)}}
		now = now.Add(time.Second)
		h = Restore(h.Save())
		h.Observe(&cluster.Snapshot{Finished: now, Outcomes: failed})
	}
	saved := h.Save()
	clustertest.Equal(t, "polls", len(saved.FailedPolls), maxFailedPolls)
	clustertest.Equal(t, "error is shortened", len(saved.FailedPolls[0].Failed[0]) < 2*maxTextBytes, true)

	h.Observe(&cluster.Snapshot{Finished: now.Add(Retention)})
	later := h.Save()
	clustertest.Equal(t, "entries a day later", len(later.FailedPolls), 0)
	clustertest.Equal(t, "first poll", later.FirstPoll, t0.Add(time.Second))
}
