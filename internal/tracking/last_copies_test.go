package tracking

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

func TestLastCopies(t *testing.T) {
	c := NewCounters()
	// Broker 3 is running, and broker 4 has no replica of the partition that loses messages.
	observe := func(at time.Duration, end int64, follower cluster.Broker, offline ...int32) string {
		p := clustertest.Part(0, []int32{1, 2, 3}, 1, []int32{1})
		p.End = cluster.OffsetAt(end)
		p.Offline = offline
		metadata := clustertest.Metadata(clustertest.Topic("t", p, clustertest.Part(1, []int32{1, 4}, 1, []int32{1})))
		s := clustertest.NewSnapshot(at, metadata, clustertest.Alive(1), follower, clustertest.Alive(3), clustertest.Down(4))
		h := c.Observe(s, Changes{})
		return fmt.Sprint(h.SuspectedCopies, h.LastCopies)
	}
	const (
		none = "map[] map[]"
		kept = "map[] map[2:[t]]"
		day  = 24 * time.Hour
	)
	crashed := clustertest.Alive(2)
	crashed.Probe.Status = cluster.BrokerRefused
	clustertest.Equal(t, "before", observe(0, 100, crashed), none)
	clustertest.Equal(t, "suspected", observe(time.Minute, 90, crashed), "map[2:[t]] map[]")
	clustertest.Equal(t, "refuted", observe(2*time.Minute, 100, crashed), none)
	observe(3*time.Minute, 80, crashed)
	clustertest.Equal(t, "confirmed", observe(4*time.Minute, 80, crashed), kept)

	saved := c.history.SavedHistory
	c = NewCounters()
	c.Restore(saved, clustertest.T0.Add(day))
	clustertest.Equal(t, "a day later", observe(day, 80, clustertest.Down(2)), kept)
	clustertest.Equal(t, "failed disk", observe(day, 80, clustertest.Alive(2), 2), kept)
	clustertest.Equal(t, "returned", observe(day, 80, clustertest.Alive(2)), none)
	clustertest.Equal(t, "down again", observe(day, 80, clustertest.Down(2)), none)
}
