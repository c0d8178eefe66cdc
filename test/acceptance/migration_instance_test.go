//go:build cluster && verify

package acceptance

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

const migrationWait = 15 * time.Second

// An instance has two configuration files. Commands that use the one without a state file are on their own, as on
// another host.
const (
	withState    = "with-state.yml"
	withoutState = "without-state.yml"
)

// An instance has a topic for each way to elect, so that none does the work of another.
const (
	byModeAuto     = "auto"
	byCommand      = "command"
	byCommandAlone = "alone"
)

// migrationInstance is an evenkeel in mode auto, with a lock and topics of its own.
type migrationInstance struct {
	*program
	c            *testbed.Cluster
	name         string
	dir          string
	hasZooKeeper bool
	hasBrokers   bool
	overrides    string
	// registered and logLength are from the last call of checkRegistrations.
	registered [3]float64
	logLength  int
}

func (i *migrationInstance) topic(elector string) string { return i.name + "-" + elector }

func (i *migrationInstance) file(name string) string { return filepath.Join(i.dir, name) }

func (i *migrationInstance) configure(t *testing.T) {
	text := fmt.Sprintf(`alerts: {evaluate: true, overrides: {%s}}
clusters:
  - name: c
    poll: {interval: %s, timeout: 12s}
    groups: {quiet: story}
    rebalance: {mode: auto, %s, lock_path: /evenkeel-%s, topics: {include: %s}}
`, i.overrides, pollInterval, fastPolicy, i.name, i.topic(byModeAuto))
	if i.hasZooKeeper {
		text += fmt.Sprintf("    zookeeper: {servers: [%s]}\n", i.c.ZooKeeperConnect())
	}
	if i.hasBrokers {
		text += fmt.Sprintf("    kafka: {brokers: [%s]}\n", strings.Join(i.c.Bootstrap(), ", "))
	}
	writeConfig(t, i.file(withState), text+"state_file: "+i.file("state.json"))
	writeConfig(t, i.file(withoutState), text+`state_file: ""`)
}

// expect is expectExit with one of the instance's configuration files.
func (i *migrationInstance) expect(want []int, config string, args ...string) string {
	i.t.Helper()
	return expectExit(i.t, want, i.file(config), args...)
}

func (i *migrationInstance) elect(want []int, config, elector string) string {
	i.t.Helper()
	// The topic is excluded from mode auto, so the command needs --force.
	return i.expect(want, config, "elect", "--yes", "--force", "--topic="+i.topic(elector))
}

func (i *migrationInstance) awaitInSync() samples {
	i.t.Helper()
	i.waitForPolls(2)
	return i.waitForMetrics(
		"all replicas are in sync",
		migrationWait,
		"kafka_brokers 3",
		"kafka_active_controllers 1",
		"kafka_offline_partitions 0",
		`kafka_under_replicated_partitions{reason="lagging"} 0`,
		`kafka_under_replicated_partitions{reason="broker_down"} 0`,
		`kafka_consumergroup_lag_sum{consumergroup="story",topic="test"} 6`,
		`evenkeel_collector_success{collector="brokers"} 1`,
		`evenkeel_collector_success{collector="isr"} 1`,
	)
}

// checkElections lets mode auto elect each broker, and then lets the command elect.
func (i *migrationInstance) checkElections(worksWithoutState bool) {
	awaitPreferredLeaders(i.t, i.c, i.topic(byModeAuto))
	i.awaitNoRun()
	rotateReplicas(i.t, i.c, i.topic(byCommand))
	rotateReplicas(i.t, i.c, i.topic(byCommandAlone))
	rotateReplicas(i.t, i.c, i.topic(byModeAuto))
	awaitPreferredLeaders(i.t, i.c, i.topic(byModeAuto))
	i.awaitNoRun()
	i.elect(exitYes, withState, byCommand)
	awaitPreferredLeaders(i.t, i.c, i.topic(byCommand))
	if worksWithoutState {
		i.elect(exitYes, withoutState, byCommandAlone)
		awaitPreferredLeaders(i.t, i.c, i.topic(byCommandAlone))
	}
}

func (i *migrationInstance) awaitNoRun() {
	i.t.Helper()
	i.waitForMetrics("the run has ended", migrationWait, "evenkeel_rebalance_run_in_progress 0")
	i.waitForPolls(2)
}

// checkRegistrations fails the test if a broker that was not restarted seems to have registered again.
func (i *migrationInstance) checkRegistrations(restarted []int) {
	s := i.awaitInSync()
	log := i.log.String()[i.logLength:]
	i.logLength += len(log)
	for id, before := range i.registered {
		i.registered[id] = s.values[fmt.Sprintf(`kafka_broker_registered_timestamp_seconds{broker="%d"}`, id)]
		if slices.Contains(restarted, id) {
			continue
		}
		if before != 0 && i.registered[id] != before {
			i.t.Errorf("the registration of broker %d moved from %f to %f", id, before, i.registered[id])
		}
		if event := fmt.Sprintf("Broker %d registered again", id); strings.Contains(log, event) {
			i.t.Errorf("the log has %q", event)
		}
	}
}

// firingAlerts returns the names of the alerts that fire, except the one that always does.
func (i *migrationInstance) firingAlerts() (names []string) {
	var response struct {
		Data struct {
			Alerts []struct {
				Labels struct{ AlertName string }
				State  string
			}
		}
	}
	i.getJSON("/api/v1/alerts", &response)
	for _, a := range response.Data.Alerts {
		if a.State == "firing" && a.Labels.AlertName != "EvenkeelWatchdog" {
			names = append(names, a.Labels.AlertName)
		}
	}
	return names
}

func (i *migrationInstance) awaitFiring(alert string) {
	i.t.Helper()
	i.waitFor(alert+" fires", migrationWait, func() error {
		if names := i.firingAlerts(); !slices.Contains(names, alert) {
			return fmt.Errorf("%v fire, and the problems are %q", names, i.problems())
		}
		return nil
	})
}

func (i *migrationInstance) checkRestartRefused(node int) {
	i.t.Helper()
	restart := fmt.Sprint("--restart=", node)
	i.expect(exitNotYes, withState, "check", restart)
	i.expect(exitNotYes, withoutState, "check", restart, "--wait=5s")
}

func (i *migrationInstance) checkElectionRefused() {
	i.t.Helper()
	i.elect(exitNotYes, withState, byCommand)
}

// checkFrozenMetadata checks that every poll has the metadata of broker 0, and none the old one of broker 1.
func (i *migrationInstance) checkFrozenMetadata() {
	current := []string{"kafka_under_min_isr_partitions >0", partitionSample("kafka_topic_partition_leader", 0, 0)}
	i.waitForMetrics("the current metadata", migrationWait, current...)
	for range 6 {
		i.waitForPolls(1)
		s, err := i.scrape()
		must(i.t, err)
		must(i.t, s.missing(current...))
	}
	i.waitForVerdict("critical")
	i.expect(exitNo, withState, "check")
	i.expect(exitNotYes, withoutState, "check")
	i.checkRestartRefused(0)
	i.checkRestartRefused(1)
	i.checkElectionRefused()
	i.awaitFiring("KafkaUnderMinISR")
}

// checkStoppedZooKeeper checks that after the migration only the commands that store something miss ZooKeeper, and that
// they name the setting that replaces it.
func (i *migrationInstance) checkStoppedZooKeeper() {
	const setting = "kafka.brokers"
	i.awaitInSync()
	i.waitForMetrics("ZooKeeper has no metrics", migrationWait, "!zk_ensemble_has_quorum", "!zk_ensemble_serving_voters")
	i.expect(exitYes, withState, "check", "--restart=0")
	if !i.hasZooKeeper {
		i.waitForVerdict("healthy")
		return
	}
	for _, out := range []string{i.elect(exitYes, withState, byCommand), i.expect(exitFailed, withState, "pause")} {
		if !strings.Contains(out, setting) {
			i.t.Errorf("%s is missing in %q", setting, out)
		}
	}
	i.awaitSeverity("EvenkeelDegraded", "warning")
	i.waitForVerdict("warning", setting)
}

// awaitPause waits for the pause of the test. One that evenkeel orders because it has lost its state does not count.
func (i *migrationInstance) awaitPause() {
	i.t.Helper()
	i.waitFor("the pause", migrationWait, func() error {
		pause := i.elections().Clusters[0].Paused
		if pause == nil || pause.Reason != "migration" {
			return fmt.Errorf("it is %+v", pause)
		}
		return nil
	})
}

// rotateReplicas makes the next of three brokers the preferred leader of each partition. No leader changes.
func rotateReplicas(t *testing.T, c *testbed.Cluster, topic string) {
	t.Helper()
	partitions, err := c.Partitions(t.Context(), topic)
	must(t, err)
	var replicas [][]int32
	for _, p := range partitions {
		replicas = append(replicas, []int32{(p.Leader + 1) % 3, (p.Leader + 2) % 3, p.Leader})
	}
	config := sarama.NewConfig()
	config.Version = sarama.V2_8_0_0
	admin, err := sarama.NewClusterAdmin(c.Bootstrap(), config)
	must(t, err)
	must(t, errors.Join(admin.AlterPartitionReassignments(topic, replicas), admin.Close()))
	must(t, c.WaitForTopic(t.Context(), topic, func(partitions []testbed.Partition) bool {
		return slices.EqualFunc(partitions, replicas, func(p testbed.Partition, want []int32) bool {
			return slices.Equal(p.Replicas, want)
		})
	}))
}
