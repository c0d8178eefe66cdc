package lives

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/simulation"
)

// pollOnce reads a cluster like a command without a state file.
func pollOnce(t *testing.T, c *simulation.Cluster) *cluster.Snapshot {
	cfg, err := config.Parse("evenkeel.yml", fmt.Appendf(nil, "clusters: [{name: prod, %s}]", c.Addresses()))
	if err != nil {
		t.Fatal(err)
	}
	poller, err := poll.New(cfg.Clusters[0], poll.Memory{}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer poller.Close()
	poller.UseConnector(c.Connector(func() {}))
	return poller.Poll(t.Context(), cluster.TriggerInterval).Snapshot
}

// runRestartCheck checks the answers of an evenkeel that has never seen the cluster before.
func (l *life) runRestartCheck() {
	s := pollOnce(l.t, l.Cluster)
	l.Lock()
	defer l.Unlock()
	l.checkRestarts(s, "check")
}

// checkPublishedRestarts checks the answers of the running evenkeel, if it has had the time to read all changes.
func (l *life) checkPublishedRestarts() {
	published, _ := l.snapshots.watcher.Current(time.Now())
	if published != nil && published.Snapshot.Started.After(l.changed) && time.Since(l.truth.reconfigured) > settingsAge {
		l.checkRestarts(published.Snapshot, "the status page")
	}
}

func isYes(impact *cluster.RestartImpact) bool {
	verdict, _ := impact.Verdict()
	return verdict == cluster.Healthy
}

// checkRestarts checks that each yes to the restart of a broker or a controller is true.
func (l *life) checkRestarts(s *cluster.Snapshot, who string) {
	for _, b := range l.Brokers {
		// check refuses a node that it does not know.
		if s.Broker(b.ID) == nil {
			continue
		}
		if harm := l.truth.harmOfRestart(b); harm != "" && isYes(s.RestartImpact(b.ID)) {
			l.violate("a wrong yes to a restart", "%s says yes for broker %d, but %s", who, b.ID, harm)
		}
		if other := l.truth.awaitedBefore(b); other != nil && isYes(s.RollingRestartImpact(b.ID)) {
			l.violate("a wrong yes to a rolling restart", "%s says yes for broker %d, but broker %d is not back", who, b.ID, other.ID)
		}
	}
	// check polls twice to notice a controller that has just stopped.
	hasJustStopped := func(v *simulation.Voter) bool { return s.Started.Sub(v.Stopped) <= cluster.FetchTimeout }
	if !s.Quorum.OK() || slices.ContainsFunc(l.Controllers.Voters, hasJustStopped) {
		return
	}
	for i, v := range l.Controllers.Voters {
		id := simulation.FirstController + int32(i)
		if v.Runs() && !l.Controllers.HasMajority(v) && isYes(s.RestartImpact(id)) {
			l.violate("a wrong yes to the restart of a controller", "%s says yes for controller %d, but the quorum needs it", who, id)
		}
	}
}

// harmOfRestart returns what clients would lose if a broker stopped now, or "" if nothing. A partition with a single
// replica does not count.
func (t *truth) harmOfRestart(b *broker) string {
	if !b.Serves() {
		return ""
	}
	if !t.HasController() {
		return "no controller can hand its partitions over"
	}
	needsZooKeeper := func(b *broker) bool { return b.Serves() && b.UsesZooKeeper() }
	if !t.ZooKeeper.HasMajority() && slices.ContainsFunc(t.Brokers, needsZooKeeper) {
		return "brokers in ZooKeeper mode would not learn of new leaders"
	}
	for p := range t.Partitions() {
		now := *p
		now.ISR = slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return !t.Brokers[id].Serves() || !t.IsOnline(p, id) })
		after := now
		after.ISR = slices.DeleteFunc(slices.Clone(now.ISR), func(id int32) bool { return id == b.ID })
		switch {
		case len(p.Replicas) == 1 || len(now.ISR) == 0:
		case len(after.ISR) == 0:
			return fmt.Sprint(p, " would go offline")
		case t.IsUnderMinISR(&after) && !t.IsUnderMinISR(&now):
			return fmt.Sprint(p, " would reject writes")
		}
	}
	return ""
}

// awaitedBefore returns another broker that is not running and in sync, or nil. One that is down and has less than a
// quarter of the replicas of an average broker counts as removed.
func (t *truth) awaitedBefore(b *broker) *broker {
	replicas := map[int32]int{}
	total := 0
	for p := range t.Partitions() {
		for _, id := range p.Replicas {
			replicas[id]++
			total++
		}
	}
	for _, other := range t.Brokers {
		isRemoved := !other.Serves() && 4*replicas[other.ID]*len(replicas) < total
		isBack := other.Serves() && !t.hasLaggingReplica(other)
		if other != b && !isRemoved && !isBack {
			return other
		}
	}
	return nil
}
