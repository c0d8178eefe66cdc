package problems

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// logSize returns the size of a replica in megabytes at some minute. A negative size is unknown.
type logSize func(minute int64) int64

const wholeLog = 100000

func growing(from, perMinute int64) logSize {
	return func(minute int64) int64 { return from + perMinute*minute }
}

func (f logSize) then(from int64, next logSize) logSize {
	return func(minute int64) int64 {
		if minute < from {
			return f(minute)
		}
		return next(minute)
	}
}

// catchUpScene has two partitions on brokers 1 to 4, which broker 1 leads. Broker 2 is out of sync in both.
type catchUpScene struct {
	// The leader has wholeLog by default, and the follower copies 100 MB a minute. Second is its other replica, if that differs.
	leader, follower, second logSize
	// Broker 3 is out of sync and copies nothing from minute otherFrom until otherUntil.
	otherFrom, otherUntil int64
	// joins is the minute at which the first replica of broker 2 joins the ISR.
	joins int64
	// stale is a broker whose log directories cannot be read.
	stale  int32
	minISR int
}

func (c catchUpScene) snapshot(minute int64) *cluster.Snapshot {
	all := []int32{1, 2, 3, 4}
	isr := []int32{1, 3, 4}
	if minute >= c.otherFrom && minute < c.otherUntil {
		isr = []int32{1, 4}
	}
	topic := clustertest.Topic("t", clustertest.Part(0, all, 1, isr), clustertest.Part(1, all, 1, isr))
	if c.joins > 0 && minute >= c.joins {
		topic.Partitions[0].ISR = all
	}
	metadata := clustertest.Metadata(clustertest.WithMinISR(topic, max(c.minISR, 1)))
	brokers := []cluster.Broker{clustertest.Alive(1), clustertest.Alive(2), clustertest.Alive(3), clustertest.Alive(4)}
	s := clustertest.NewSnapshot(time.Duration(minute)*time.Minute, metadata, brokers...)
	// Each broker is read every two minutes, and the leader and the follower take turns.
	setSizes(s.Broker(1), minute-(minute+1)%2, growing(wholeLog, 0), c.leader, c.leader)
	setSizes(s.Broker(2), minute-minute%2, growing(0, 100), c.follower, c.second)
	setSizes(s.Broker(3), minute, growing(wholeLog/2, 0), nil, nil)
	if c.stale > 0 {
		fault := cluster.Fault{Target: cluster.BrokerTarget(c.stale), Err: errors.New("timeout")}
		s.Outcomes[cluster.SourceLogDirs] = cluster.Outcome{Faults: []cluster.Fault{fault}}
	}
	return s
}

// setSizes sets the sizes of both replicas. One without a size of its own has the one before.
func setSizes(b *cluster.Broker, minute int64, size logSize, own ...logSize) {
	b.LogDirs = []cluster.LogDir{{}}
	for partition := range own {
		if own[partition] != nil {
			size = own[partition]
		}
		if megabytes := size(minute); megabytes >= 0 {
			name := cluster.PartitionName{Topic: "t", Partition: int32(partition)}
			b.LogDirs[0].Replicas = append(b.LogDirs[0].Replicas, cluster.ReplicaSize{PartitionName: name, Bytes: megabytes * 1e6})
		}
	}
}

func TestCatchUpAlerts(t *testing.T) {
	steady := growing(0, 100)
	for name, c := range map[string]struct {
		scene catchUpScene
		// fires is the first minute in which KafkaUnderReplicated fires.
		fires int64
	}{
		"steady copy":                    {catchUpScene{}, 360},
		"faster than a growing leader":   {catchUpScene{leader: growing(wholeLog, 80)}, 360},
		"first sizes of the old disk":    {catchUpScene{follower: growing(wholeLog, 0).then(2, steady)}, 360},
		"one replica joins the ISR":      {catchUpScene{joins: 60}, 360},
		"another broker lags briefly":    {catchUpScene{otherFrom: 60, otherUntil: 70}, 360},
		"another broker keeps lagging":   {catchUpScene{otherFrom: 60, otherUntil: 999}, 75},
		"another broker never copies":    {catchUpScene{otherUntil: 999}, 15},
		"copies nothing":                 {catchUpScene{follower: growing(5, 0)}, 15},
		"stalls early":                   {catchUpScene{follower: steady.then(6, growing(600, 0))}, 15},
		"stalls late":                    {catchUpScene{follower: steady.then(60, growing(6000, 0))}, 65},
		"stuck replica beside a copy":    {catchUpScene{second: growing(5, 0), joins: 60}, 65},
		"slower than the leader":         {catchUpScene{leader: growing(wholeLog, 120)}, 15},
		"as fast as the leader":          {catchUpScene{leader: growing(wholeLog, 100)}, 15},
		"retention shrinks the leader":   {catchUpScene{leader: growing(wholeLog, -100), follower: growing(5, 0)}, 15},
		"unknown size of the leader":     {catchUpScene{leader: growing(-1, 0)}, 15},
		"unknown size of one replica":    {catchUpScene{second: growing(-1, 0)}, 15},
		"sizes become unknown":           {catchUpScene{follower: steady.then(61, growing(-1, 0))}, 65},
		"stale sizes of the leader":      {catchUpScene{stale: 1}, 15},
		"starts over every half an hour": {catchUpScene{follower: func(minute int64) int64 { return steady(minute % 30) }}, 33},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWatched()
			for minute := int64(0); minute <= c.fires; minute++ {
				s := c.scene.snapshot(minute)
				if minute%7 == 6 {
					w.restart(t, s.Finished)
				}
				w.poll(s)
				isDue := minute == c.fires
				p := s.Problem(cluster.KeyReplicasLag)
				// Nothing shows the first poll how old the problem is.
				isShownRight := minute == 0 || (p.Severity != cluster.SeverityInfo) == isDue
				if isFiring(s, alert.UnderReplicated) != isDue || !isShownRight {
					t.Fatalf("minute %d: severity %v, alerts %v", minute, p.Severity, p.Alerts)
				}
			}
		})
	}
}

func (c catchUpScene) playUntil(end int64) (w watched) {
	w = newWatched()
	for minute := range end + 1 {
		w.poll(c.snapshot(minute))
	}
	return w
}

func TestCatchUpEstimate(t *testing.T) {
	p := catchUpScene{}.playUntil(100).last.Problem(cluster.KeyReplicasLag)
	clustertest.WantText(t, p.Reason, "180 GB of 200 GB", cluster.InUTC(clustertest.T0.Add(1000*time.Minute)))
}

func TestCatchUpRejectsWrites(t *testing.T) {
	s := catchUpScene{minISR: 4}.playUntil(20).last
	clustertest.Equal(t, "KafkaUnderMinISR fires", isFiring(s, alert.UnderMinISR), true)
	clustertest.Equal(t, "KafkaUnderReplicated has a state", len(s.Problem(cluster.KeyReplicasLag).Alerts), 2)
	clustertest.Equal(t, "verdict", s.Verdict(), cluster.Critical)
}

// TestCatchUpKeepsObjections has a leader that has lost two followers, which are both catching up.
func TestCatchUpKeepsObjections(t *testing.T) {
	objections := func(perMinute int64, want cluster.Severity) []cluster.Objection {
		w := newWatched()
		for minute := range int64(20) {
			all := []int32{1, 2, 3}
			topic := clustertest.Topic("t", clustertest.Part(0, all, 1, []int32{1}))
			brokers := []cluster.Broker{clustertest.Alive(1), clustertest.Alive(2), clustertest.Alive(3)}
			s := clustertest.NewSnapshot(time.Duration(minute)*time.Minute, clustertest.Metadata(clustertest.WithMinISR(topic, 1)), brokers...)
			setSizes(s.Broker(1), minute, growing(wholeLog, 0), nil)
			setSizes(s.Broker(2), minute, growing(0, perMinute), nil)
			setSizes(s.Broker(3), minute, growing(0, perMinute), nil)
			w.poll(s)
		}
		clustertest.Equal(t, "severity", w.last.Problem(cluster.KeyReplicasLag).Severity, want)
		return cluster.Objections(w.last)
	}
	stuck := objections(0, cluster.SeverityWarning)
	copying := objections(100, cluster.SeverityInfo)
	if len(stuck) == 0 || !slices.Equal(copying, stuck) {
		t.Errorf("objections while copying: %v, while stuck: %v", copying, stuck)
	}
}

// A gap that only seems to shrink must not interrupt the alert's condition, or short occurrences would not add up.
func TestCatchUpIgnoresReadingOrder(t *testing.T) {
	s := catchUpScene{leader: growing(wholeLog, 100).then(1, growing(wholeLog-100, 100))}.playUntil(4).last
	clustertest.Equal(t, "pending alerts", len(s.Problem(cluster.KeyReplicasLag).Alerts), 1)
}
