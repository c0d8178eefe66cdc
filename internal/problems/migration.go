package problems

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// checkMigration adds that all brokers are ready for a migration to KRaft, but no KRaft controller has taken over.
func (d *detector) checkMigration() {
	s := d.snapshot
	if phase, _ := cluster.PhaseOfMigration(s); phase != cluster.MigrationWaiting {
		return
	}
	p := finding{Tolerated: d.alerts[alert.MigrationStalled.Name].After, Problem: cluster.Problem{
		Text:   "The migration to KRaft is waiting for the controllers to take over",
		Reason: "all brokers are in migration mode, but ZooKeeper shows no KRaft controller",
		Advice: advice.Join(
			advice.Do("check migration controllers", "Check that the KRaft controllers are running with zookeeper.metadata.migration.enable=true, "+
				"and search the log of their leader for what it is waiting for."),
			advice.Do("check migration brokers", "Check that every broker can connect to the controllers, and has the same cluster ID."),
			advice.Warn("keep ZooKeeper mode", "Do not switch a broker to KRaft mode or stop ZooKeeper. The metadata has not been migrated."),
		),
	}}
	// A command cannot wait, but a broker has been in its mode at least since it registered.
	isRecent := func(registered time.Time) bool { return s.Finished.Sub(registered) < p.Tolerated }
	if s.IsSinglePoll && slices.ContainsFunc(slices.Collect(maps.Values(s.History.RegisteredSince)), isRecent) {
		p.Severity = cluster.SeverityInfo
	}
	d.addFinding(p)
}

func seesMigration(d *detector, _ *cluster.Problem) bool {
	// Without ZooKeeper in the configuration, the problem could never resolve.
	_, known := cluster.PhaseOfMigration(d.snapshot)
	return known || d.snapshot.Ensemble == nil
}

// putZooKeeperFirst adds a first step if one of the brokers of a problem may be waiting for ZooKeeper. A broker that has
// never responded has no known mode, so it may need ZooKeeper even if the migration seems to be over.
func (d *detector) putZooKeeperFirst(p *finding, isAffected func(broker int32) bool) {
	s := d.snapshot
	mayBeNeeded := s.Migration().IsRunning
	hasQuorum := false
	if s.Ensemble != nil {
		mayBeNeeded = mayBeNeeded || s.Ensemble.Optional
		hasQuorum, _ = s.Ensemble.HasQuorum()
	}
	mayWait := func(b cluster.Broker) bool { return isAffected(b.ID) && b.Mode != cluster.ModeKRaft }
	if mayBeNeeded && !hasQuorum && slices.ContainsFunc(s.Brokers, mayWait) {
		check := advice.Do("check ZooKeeper", "If a broker has not migrated to KRaft, make sure that ZooKeeper has a quorum. The broker needs it to start and to follow new leaders.")
		p.Advice = advice.Join(check, p.Advice)
	}
}
