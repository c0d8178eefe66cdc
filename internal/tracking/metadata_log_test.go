package tracking

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// committedAt returns a KRaft cluster with three controllers. Its brokers do not follow them.
func committedAt(epoch int32, offset int64, topics ...string) *cluster.Snapshot {
	s := clusterWith("a", topics...)
	s.Mode = cluster.ModeKRaft
	q := &cluster.Quorum{Leader: 3000, Epoch: epoch, HighWatermark: offset}
	for id := range int32(3) {
		q.Voters = append(q.Voters, cluster.QuorumReplica{ID: 3000 + id, Behind: cluster.AgeOf(0)})
	}
	s.Quorum = cluster.NewResult(q)
	return s
}

// followedBy lets the first brokers replicate the metadata log.
func followedBy(brokers int, s *cluster.Snapshot) *cluster.Snapshot {
	q, _ := s.Quorum.Get()
	for _, b := range s.Brokers[:brokers] {
		q.Observers = append(q.Observers, cluster.QuorumReplica{ID: b.ID, Behind: cluster.AgeOf(0)})
	}
	return s
}

func TestLostLog(t *testing.T) {
	const topic = "orders=1"
	healthy := followedBy(2, committedAt(5, 900, topic))
	emptied := committedAt(1, 20, topic)
	restored := followedBy(2, committedAt(6, 910, topic))
	formerLeader := committedAt(4, 880, topic)
	q, _ := formerLeader.Quorum.Get()
	q.Voters[1].Behind = cluster.AgeOf(5 * time.Second)
	q.Voters[2].Behind = cluster.AgeOf(5 * time.Second)
	rolledBack := clusterWith("a", topic)
	rolledBack.Mode = cluster.ModeZooKeeper
	migrating := committedAt(1, 20, topic)
	migrating.Brokers[0].Mode = cluster.ModeKRaft
	migrating.Brokers[1].Mode = cluster.ModeMigration
	unread := clusterWith("a", topic)
	type polls = []*cluster.Snapshot
	for _, test := range []struct {
		name  string
		polls polls
		// want has an L for each poll in which the metadata is lost.
		want string
	}{
		{"emptied and restored", polls{healthy, unread, emptied, emptied, unread, restored, restored}, "--LLL--"},
		{"only the offset falls", polls{healthy, committedAt(5, 20, topic)}, "-L"},
		{"only the epoch falls", polls{healthy, committedAt(1, 2000, topic)}, "-L"},
		{"the new log outgrows the old one", polls{healthy, emptied, committedAt(9, 2000, topic)}, "-LL"},
		{"one broker joins the empty controllers", polls{healthy, emptied, followedBy(1, committedAt(1, 50, topic))}, "-LL"},
		{"all brokers join them", polls{healthy, emptied, followedBy(2, committedAt(1, 50)), restored}, "-LL-"},
		{"restored from an older backup", polls{healthy, emptied, followedBy(2, committedAt(3, 500, topic))}, "-L-"},
		{"a former leader answers", polls{healthy, formerLeader, healthy}, "---"},
		{"a new leader", polls{healthy, committedAt(6, -1, topic), committedAt(6, 901, topic)}, "---"},
		{"a second migration", polls{healthy, rolledBack, emptied}, "---"},
		{"new controllers during a migration", polls{healthy, migrating, emptied}, "---"},
	} {
		m := Fingerprint{At: clustertest.T0}
		got := ""
		for _, s := range test.polls {
			m = follow(t, m, s, "k:9092")
			got += map[bool]string{false: "-", true: "L"}[m.Lost != nil]
		}
		clustertest.Equal(t, test.name, got, test.want)
	}
}

func TestOldCopyOnlyEndsByAcceptance(t *testing.T) {
	m := follow(t, Fingerprint{At: clustertest.T0}, followedBy(2, committedAt(5, 900, "orders=1")), "k:9092")
	emptied := committedAt(1, 20, "orders=1")
	for range 120 {
		m = follow(t, m, emptied, "k:9092")
	}
	d := LossDetector{Fingerprint: m}
	clustertest.Equal(t, "lost after two hours", d.isLost(), true)
	clustertest.Equal(t, "replaced", d.Lost.IsReplaced, false)

	d.Accept("a")
	for range 2 {
		d.Fingerprint = follow(t, d.Fingerprint, emptied, "k:9092")
		clustertest.Equal(t, "lost after accept", d.isLost(), false)
	}
}
