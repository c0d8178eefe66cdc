//go:build cluster && verify

package acceptance

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestQuorumMigration migrates a cluster from ZooKeeper to KRaft, shortly after an ordinary restart of a broker. In
// each phase, evenkeel must elect leaders, allow restarts, and fire no alert.
func TestQuorumMigration(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	m := startMigrationTest(t, false)
	m.checkPhase("ZooKeeper mode")
	must(t, m.c.Broker(0).Restart(ctx))
	m.checkPhase("broker 0 restarted", 0)
	m.startControllers()
	m.join(0)
	m.join(1)
	m.join(2)
	m.move(0)
	m.move(1)
	m.move(2)
	m.finalize()
	m.removeZooKeeper()
}

// TestQuorumTransitions_KRaftMigrationWithOutages lets the controllers and then ZooKeeper lose their quorum during a
// migration, and restarts evenkeel in between.
func TestQuorumTransitions_KRaftMigrationWithOutages(t *testing.T) {
	t.Parallel()
	m := startMigrationTest(t, true)
	m.startControllers()
	m.join(0)
	m.join(1)
	m.join(2)
	m.loseControllerQuorum()
	m.move(0)
	m.restartEvenkeel()
	m.loseZooKeeperQuorum()
	m.move(1)
	m.move(2)
	m.restartEvenkeel()
	m.finalize()
	m.removeZooKeeper()
}

// TestQuorumTransitions_KRaftMigrationWithACLs checks that evenkeel warns and approves no restart while it may not
// check the quorum.
func TestQuorumTransitions_KRaftMigrationWithACLs(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "3.9.2", Brokers: 2, ZooKeepers: 1, Authorizer: true,
		Listeners: []testbed.Listener{{Name: "SECURE", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
		Users:     map[string]string{"monitor": "right"},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1}, {1, 0}}))
	leastPrivileges(t, c, "monitor")
	migration, err := c.StartMigration(ctx)
	must(t, err)
	must(t, migration.Join(ctx, 0))
	must(t, migration.Join(ctx, 1))
	must(t, migration.AwaitDualWrite(ctx))
	var clusters config
	clusters.add(c, "c", "SECURE", "", "{mechanism: PLAIN, username: monitor, password: right}")
	file := tempFile(t, fmt.Sprintf("state_file: ''\nclusters:\n%s    zookeeper: {servers: [%s]}\n", &clusters, c.ZooKeeperConnect()))

	p := start(t, "--config.file="+file)
	p.waitForMetrics("the replicas are in sync", time.Minute, "kafka_brokers 2", `kafka_under_replicated_partitions{reason="lagging"} 0`)
	withoutZooKeeper := tempFile(t, fmt.Sprintf("state_file: ''\nclusters:\n%s", &clusters))
	for _, file := range []string{file, withoutZooKeeper} {
		if out := expectExit(t, exitFailed, file, "check"); !strings.Contains(out, "ALTER") {
			t.Errorf("the missing permission is not named in %q", out)
		}
	}
	if out := expectExit(t, exitUnknown, file, "check", "--restart=0"); !strings.Contains(out, "ALTER") {
		t.Errorf("the missing permission is not named in %q", out)
	}
	must(t, c.Allow(ctx, "monitor", sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationAlter))
	expectExit(t, exitYes, file, "check", "--restart=0", "--wait=1m")
	if out := expectExit(t, []int{0, 1}, withoutZooKeeper, "check"); strings.Contains(out, "ALTER") {
		t.Errorf("the granted permission is named in %q", out)
	}
}

// migrationTest has three brokers, and an evenkeel for each way to configure the cluster.
type migrationTest struct {
	t            *testing.T
	c            *testbed.Cluster
	migration    *testbed.Migration
	instances    []*migrationInstance
	hasOutages   bool
	kraftBrokers int
	// isMigrating is true from the first broker in migration mode until the last one is in KRaft mode.
	isMigrating bool
}

func startMigrationTest(t *testing.T, hasOutages bool) *migrationTest {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 3, OneJVM: !hasOutages})
	m := &migrationTest{t: t, c: c, hasOutages: hasOutages}
	m.instances = []*migrationInstance{
		{name: "zookeeper", hasZooKeeper: true},
		{name: "brokers", hasBrokers: true},
		{name: "both", hasZooKeeper: true, hasBrokers: true},
	}
	// The leader of partition 0 fails in the outage, and broker 0 takes over.
	replicas := [][]int32{{2, 0, 1}, {0, 1, 2}, {1, 2, 0}}
	must(t, c.CreateTopicWith(ctx, "test", replicas, map[string]string{"min.insync.replicas": "2"}))
	must(t, c.Produce(ctx, "test", 0, 10))
	must(t, c.CommitOffset(ctx, "story", "test", 0, 4))
	for _, i := range m.instances {
		for _, elector := range []string{byModeAuto, byCommand, byCommandAlone} {
			must(t, c.CreateTopic(ctx, i.topic(elector), replicas))
		}
		i.c = c
		i.dir = t.TempDir()
		if hasOutages {
			i.overrides = "KafkaNoController: {for: 15s}, ZooKeeperQuorumLost: {for: 15s}, KafkaUnderMinISR: {for: 15s}"
		}
		i.configure(t)
		i.program = start(t, "--config.file="+i.file(withState))
	}
	return m
}

// each runs a subtest for all instances at the same time. The migration goes on if one fails.
func (m *migrationTest) each(name string, test func(*migrationInstance)) {
	var running sync.WaitGroup
	for _, i := range m.instances {
		running.Go(func() {
			m.t.Run(name+"/"+i.name, func(t *testing.T) {
				i.t = t
				test(i)
			})
			i.t = m.t
		})
	}
	running.Wait()
	must(m.t, m.c.Failure())
}

// checkPhase checks a healthy cluster, in which only the given brokers have registered since the last call.
func (m *migrationTest) checkPhase(phase string, restarted ...int) {
	m.each(phase+"/elections", func(i *migrationInstance) {
		i.awaitInSync()
		i.checkElections(m.isVisibleTo(i))
	})
	m.each(phase+"/verdict", func(i *migrationInstance) {
		i.checkRegistrations(restarted)
		i.waitForVerdict("healthy")
		m.checkProgress(i, i.status().Overview)
		m.checkCommands(i, withState)
		if m.isVisibleTo(i) {
			m.checkCommands(i, withoutState)
		} else {
			i.expect(exitUnknown, withoutState, "check")
			i.expect(exitUnknown, withoutState, "check", "--restart=0")
		}
		if alerts := i.firingAlerts(); len(alerts) > 0 && !m.hasOutages {
			i.t.Errorf("alerts fire: %v", alerts)
		}
	})
}

// isVisibleTo reports whether the configuration alone leads to a broker. ZooKeeper has none that is in KRaft mode.
func (m *migrationTest) isVisibleTo(i *migrationInstance) bool {
	return i.hasBrokers || m.kraftBrokers < 3
}

func (m *migrationTest) checkCommands(i *migrationInstance, config string) {
	m.checkProgress(i, i.expect(exitYes, config, "check"))
	for id := range 3 {
		i.expect(exitYes, config, "check", fmt.Sprint("--restart=", id), fmt.Sprint("--wait=", slowBrokerWait))
	}
	i.expect(exitNo, config, "check", "--restart=0,1")
}

// checkProgress checks that a text says how many brokers have moved.
func (m *migrationTest) checkProgress(i *migrationInstance, text string) {
	if !m.isMigrating {
		return
	}
	want := fmt.Sprintf("migrating: %d of 3 brokers", m.kraftBrokers)
	if !strings.Contains(text, want) {
		i.t.Errorf("%q is missing in %q", want, text)
	}
}

func (m *migrationTest) startControllers() {
	var err error
	m.migration, err = m.c.StartMigrationWith(m.t.Context(), 3)
	must(m.t, err)
	m.checkPhase("controllers wait")
}

func (m *migrationTest) join(id int) {
	must(m.t, m.migration.Join(m.t.Context(), id))
	m.isMigrating = true
	if id == 2 {
		must(m.t, m.migration.AwaitDualWrite(m.t.Context()))
	}
	m.checkPhase(fmt.Sprintf("broker %d in migration mode", id), id)
}

func (m *migrationTest) move(id int) {
	must(m.t, m.migration.Move(m.t.Context(), id))
	m.kraftBrokers++
	m.isMigrating = m.kraftBrokers < 3
	m.checkPhase(fmt.Sprintf("broker %d in KRaft mode", id), id)
}

func (m *migrationTest) finalize() {
	must(m.t, m.migration.Finalize(m.t.Context()))
	m.each("quorum", func(i *migrationInstance) {
		i.waitForMetrics("a KRaft controller leads", migrationWait, "kafka_quorum_leader_id >2999")
	})
	m.checkPhase("finalized")
}

func (m *migrationTest) restartEvenkeel() {
	for _, i := range m.instances {
		i.restart()
	}
	m.checkPhase("evenkeel restarted")
}

// loseControllerQuorum freezes the two following controllers in dual write. The znode /controller still names their
// leader, which resigns, but keeps answering some requests.
func (m *migrationTest) loseControllerQuorum() {
	m.displaceLeaders()
	data, _, err := m.c.ZK().Get("/controller")
	must(m.t, err)
	var leader struct{ BrokerID int }
	must(m.t, json.Unmarshal(data, &leader))
	frozen := followersOf(m.c, leader.BrokerID)
	for _, s := range frozen {
		must(m.t, s.Freeze())
	}
	m.each("controllers frozen", func(i *migrationInstance) {
		i.awaitFiring("KafkaNoController")
		i.waitForVerdict("critical")
		i.expect(exitNo, withState, "check")
		i.checkRestartRefused(0)
		i.checkElectionRefused()
	})
	for _, s := range frozen {
		must(m.t, s.Thaw())
	}
	m.checkPhase("controllers thawed")
}

// displaceLeaders gives the command elect something to do.
func (m *migrationTest) displaceLeaders() {
	for _, i := range m.instances {
		rotateReplicas(m.t, m.c, i.topic(byCommand))
	}
}

// loseZooKeeperQuorum stops two ZooKeeper servers while only broker 0 is in KRaft mode.
func (m *migrationTest) loseZooKeeperQuorum() {
	ctx := m.t.Context()
	m.displaceLeaders()
	must(m.t, m.c.ElectPreferred(ctx, "test"))
	awaitPreferredLeaders(m.t, m.c, "test")
	stopped := m.c.ZooKeepers()[:2]
	for _, s := range stopped {
		must(m.t, s.Kill())
	}
	m.each("ZooKeeper without quorum", func(i *migrationInstance) {
		i.awaitFiring("ZooKeeperQuorumLost")
		i.waitForVerdict("critical")
		m.checkProgress(i, i.expect(exitNo, withState, "check"))
		i.checkRestartRefused(2)
		i.checkRestartRefused(m.c.Controllers()[0].ID())
		i.checkElectionRefused()
	})
	m.failBroker()
	for _, s := range stopped {
		must(m.t, s.Start(ctx))
	}
	// After the outage, the active controller may fail to write to ZooKeeper for good. The next one should not.
	for _, s := range m.c.Controllers() {
		must(m.t, s.Restart(ctx))
	}
	// A new leader of ZooKeeper renews all sessions, and a broker exits if its ID is taken.
	waitFor(m.t, "the session of broker 2 expires", testbed.DefaultSession, func() error {
		exists, _, err := m.c.ZK().Exists("/brokers/ids/2")
		if err == nil && exists {
			return errors.New("it is still registered")
		}
		return err
	})
	must(m.t, m.c.Broker(2).Start(ctx))
	// Broker 1 may have got a new session.
	m.checkPhase("ZooKeeper is back", 1, 2)
}

// failBroker kills broker 2 while ZooKeeper has no quorum. Broker 1 never hears of it: it serves the old metadata, and
// does not follow the new leader, which is then alone in the ISR.
func (m *migrationTest) failBroker() {
	ctx := m.t.Context()
	must(m.t, m.c.Broker(2).KillAndExpire(ctx))
	waitFor(m.t, "broker 0 is alone in the ISR", time.Minute, func() error {
		partitions, err := m.c.Partitions(ctx, "test")
		if err == nil && !slices.Equal(partitions[0].ISR, []int32{0}) {
			err = fmt.Errorf("the ISR is %v", partitions[0].ISR)
		}
		return err
	})
	m.each("frozen metadata", (*migrationInstance).checkFrozenMetadata)
	m.each("frozen metadata after a restart", func(i *migrationInstance) {
		i.restart()
		i.checkFrozenMetadata()
	})
}

// removeZooKeeper pauses elections, stops ZooKeeper, and then removes it from the configuration. The pause must hold.
func (m *migrationTest) removeZooKeeper() {
	m.each("pause", func(i *migrationInstance) {
		i.expect(exitYes, withState, "pause", "--reason=migration")
		i.awaitPause()
		rotateReplicas(i.t, m.c, i.topic(byModeAuto))
	})
	m.displaceLeaders()
	must(m.t, m.migration.StopZooKeeper())
	m.each("ZooKeeper stopped", (*migrationInstance).checkStoppedZooKeeper)
	m.each("ZooKeeper removed", func(i *migrationInstance) {
		i.hasZooKeeper = false
		i.hasBrokers = true
		i.configure(i.t)
		i.restart()
		i.waitForMetrics("the pause holds", migrationWait, "evenkeel_rebalance_is_leader 1", `evenkeel_rebalance_blocked{reason="paused"} >0`)
		i.awaitPause()
		i.waitForPolls(5)
		checkNotElected(i.t, m.c, i.topic(byModeAuto))
		i.expect(exitYes, withState, "resume")
		awaitPreferredLeaders(i.t, m.c, i.topic(byModeAuto))
	})
	m.checkPhase("KRaft mode")
}
