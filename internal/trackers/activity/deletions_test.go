package activity

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestDeletions(t *testing.T) {
	var deletions Deletions
	previous := &cluster.Snapshot{}
	poll := func(at time.Duration, change func(*cluster.Snapshot), groups ...cluster.Group) int {
		s := clustertest.NewSnapshot(at*time.Second, clustertest.Metadata(), clustertest.Brokers("up")...)
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: groups})
		change(s)
		events := deletions.Update(s, &previous.Observed, nil)
		previous = s
		return len(events)
	}
	nothing := func(*cluster.Snapshot) {}
	removeTopic := func(s *cluster.Snapshot) { s.RemovedTopics = []string{"t"} }
	loseMetadata := func(s *cluster.Snapshot) {
		removeTopic(s)
		s.LostMetadata = &cluster.LostMetadata{}
	}
	g := cluster.Group{Name: "g"}
	clustertest.Equal(t, "another cluster", poll(0, removeTopic), 0)
	clustertest.Equal(t, "lost metadata", poll(10, loseMetadata), 0)
	clustertest.Equal(t, "deleted topic", poll(20, removeTopic, g), 1)
	clustertest.Equal(t, "missing group", poll(30, nothing), 0)
	clustertest.Equal(t, "a second later", poll(31, nothing), 0)
	clustertest.Equal(t, "it is back", poll(40, nothing, g), 0)
	clustertest.Equal(t, "missing again", poll(50, nothing), 0)
	clustertest.Equal(t, "deleted group", poll(60, nothing), 1)
	clustertest.Equal(t, "reported once", poll(70, nothing), 0)
}
