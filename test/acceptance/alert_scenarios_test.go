//go:build cluster && verify

package acceptance

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestAlertsScenarios injects faults and checks that both evaluators send exactly the expected
// alerts. The rules run thirty times faster than normal, so no other test may run at the same
// time.
func TestAlertsScenarios(t *testing.T) {
	ctx := t.Context()
	a := newAlertTest(t, testbed.Spec{
		SessionTimeout:   testbed.ShortSession,
		Properties:       map[string]string{"replica.lag.time.max.ms": "2000", "replica.fetch.wait.max.ms": "200"},
		BrokerProperties: map[int]map[string]string{2: {"replica.fetch.max.bytes": "2000", "replica.fetch.response.max.bytes": "8000"}},
	}, "2s")
	a.alone = true
	a.slow = []string{"KafkaConsumerGroupLagging/warning", "KafkaLeadershipImbalanced/warning"}
	startConsumer := a.stopConsumer()
	a.testGroupStalled()
	a.testBrokerKilled()
	a.scenario("ZooKeeper leader killed", "ZooKeeperQuorumAtRisk/warning", func(t *testing.T) func() {
		leader, err := a.c.ZooKeeperLeader(ctx)
		must(t, err)
		must(t, leader.Kill())
		return func() { must(t, leader.Start(ctx)) }
	})
	// Broker 2 stops again within five minutes, which no override shortens, so its earlier failure continues.
	usual := a.slow
	a.slow = append(slices.Clone(usual), "KafkaBrokerDown/warning")
	a.scenario("replica lagging", "KafkaUnderReplicated/warning", func(t *testing.T) func() {
		throttle(t, a.c, "2", "1")
		// The throttle applies neither to in-sync replicas nor to the first fetch, so write more
		// than one fetch.
		must(t, a.c.Broker(2).Terminate(ctx))
		must(t, a.c.Produce(ctx, "test", 0, 2000))
		must(t, a.c.Broker(2).Start(ctx))
		return func() { throttle(t, a.c, "2", "1000000000") }
	})
	a.slow = usual
	a.scenario("imbalance left behind", "KafkaLeadershipImbalanced/warning", func(t *testing.T) func() {
		return func() { // leadership has not been moved back to broker 2 since it was killed
			code, out, errs := run(t, append([]string{"elect", "--yes", "--force"}, a.flags...)...)
			if code != 0 {
				t.Fatalf("elect: status %d\n%s%s", code, out, errs)
			}
		}
	})
	var consumer *testbed.Consumer
	a.scenario("consumer stopped", "KafkaConsumerGroupLagging/warning", func(*testing.T) func() {
		return func() { consumer = startConsumer() }
	})
	must(t, consumer.Stop())
	deleteGroup(t, a.c, "left") // a frozen broker would stall it for longer than the faster rules allow
	a.scenario("broker frozen, under minimum ISR, Alertmanager away", "KafkaUnderMinISR/critical", func(t *testing.T) func() {
		a.ownAM.kill()
		must(t, a.c.Broker(1).Freeze())
		a.p.waitForMetrics(
			"it fires while the Alertmanager is away",
			time.Minute,
			`evenkeel_alerts{alertname="KafkaUnderMinISR",severity="critical",state="firing"} 1`,
		)
		back := time.Now()
		a.ownAM.start()
		return func() {
			if n := a.own.count(back, "firing", "KafkaUnderMinISR/critical"); n != 1 {
				t.Errorf("KafkaUnderMinISR was notified %d times when the Alertmanager was back", n)
			}
			must(t, a.c.Broker(1).Thaw())
		}
	})
	// The thawed broker may not be in sync yet, and cannot join an ISR while ZooKeeper has no quorum.
	a.slow = append(slices.Clone(usual), "KafkaUnderReplicated/warning")
	a.testQuorumLost()
	a.slow = usual
	a.scenario("password changed, evenkeel restarted", "KafkaClusterUnreachable/critical", func(t *testing.T) func() {
		must(t, a.c.SetPassword(ctx, username, "second"))
		a.p.restart() // existing connections stay authenticated
		return func() { must(t, os.WriteFile(a.password, []byte("second\n"), 0o600)) }
	})
}

func (a *alertTest) testGroupStalled() {
	a.scenario("group stalled", "KafkaConsumerGroupLagging/warning", func(t *testing.T) (end func()) {
		must(t, a.c.Produce(a.t.Context(), "test", 0, 5))
		must(t, a.c.CommitOffset(a.t.Context(), "stuck", "test", 0, 1))
		stop := startIdleConsumer(t, a.c, "stuck", "test")
		return func() {
			stop()
			deleteGroup(t, a.c, "stuck") // its lag would cause another alert
		}
	})
}

func deleteGroup(t *testing.T, c *testbed.Cluster, name string) {
	t.Helper()
	conf := sarama.NewConfig()
	conf.Version = sarama.V2_0_0_0
	admin, err := sarama.NewClusterAdmin(c.Bootstrap(), conf)
	must(t, err)
	defer func() { must(t, admin.Close()) }()
	must(t, admin.DeleteConsumerGroup(name))
}

func (a *alertTest) testQuorumLost() {
	a.scenario("quorum lost", "ZooKeeperQuorumLost/critical", func(t *testing.T) func() {
		must(t, a.c.ZooKeeper(0).Kill())
		must(t, a.c.ZooKeeper(1).Kill())
		return func() {
			must(t, a.c.ZooKeeper(0).Start(a.t.Context()))
			must(t, a.c.ZooKeeper(1).Start(a.t.Context()))
		}
	})
}

// stopConsumer creates a group, stops its only consumer, and returns a function that starts it
// again.
func (a *alertTest) stopConsumer() (start func() *testbed.Consumer) {
	a.t.Helper()
	join := func() *testbed.Consumer {
		consumer, err := a.c.StartJavaConsumer(a.t.Context(), testbed.JavaConsumerSpec{Group: "left", Topics: []string{"test"}})
		must(a.t, err)
		return consumer
	}
	first := join()
	a.p.waitForMetrics("a group consumes", time.Minute, `kafka_consumergroup_members{consumergroup="left"} 1`, statusOf("left", "ok"))
	a.waitFor("Prometheus has scraped that", time.Minute, func() error {
		n, err := a.server.count(`kafka_consumergroup_members{consumergroup="left"} == 1`)
		if err == nil && n == 0 {
			err = errors.New("not yet")
		}
		return err
	})
	must(a.t, first.Stop())
	return join
}

// throttle limits the replication rate of topic test to a broker, in bytes per second.
func throttle(t *testing.T, c *testbed.Cluster, broker, rate string) {
	t.Helper()
	admin := newAdmin(t, c)
	set := func(kind sarama.ConfigResourceType, name, key, value string) {
		t.Helper()
		must(t, admin.IncrementalAlterConfig(kind, name, map[string]sarama.IncrementalAlterConfigsEntry{
			key: {Operation: sarama.IncrementalAlterConfigsOperationSet, Value: &value},
		}, false))
	}
	set(sarama.TopicResource, "test", "follower.replication.throttled.replicas", "*")
	set(sarama.BrokerResource, broker, "follower.replication.throttled.rate", rate)
}

func newAdmin(t *testing.T, c *testbed.Cluster) sarama.ClusterAdmin {
	t.Helper()
	conf := sarama.NewConfig()
	conf.Version = sarama.V3_3_0_0
	admin, err := sarama.NewClusterAdmin(c.Bootstrap(), conf)
	must(t, err)
	t.Cleanup(func() { _ = admin.Close() })
	return admin
}

// startIdleConsumer starts a group member that reads but never commits. It runs until stop is
// called or the test ends.
func startIdleConsumer(t *testing.T, c *testbed.Cluster, group, topic string) (stop func()) {
	t.Helper()
	return startGoConsumer(t, c, group, topic, false)
}

// startGoConsumer starts a group member that needs no JVM.
func startGoConsumer(t *testing.T, c *testbed.Cluster, group, topic string, commits bool) (stop func()) {
	t.Helper()
	conf := sarama.NewConfig()
	conf.Version = sarama.V2_8_0_0
	conf.Consumer.Offsets.AutoCommit.Enable = commits
	member, err := sarama.NewConsumerGroup(c.Bootstrap(), group, conf)
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for ctx.Err() == nil {
			if member.Consume(ctx, []string{topic}, idleHandler{}) != nil {
				time.Sleep(time.Second)
			}
		}
	}()
	stop = sync.OnceFunc(func() {
		cancel()
		<-ended
		// The coordinator may be down.
		_ = member.Close()
	})
	t.Cleanup(stop)
	return stop
}

// idleHandler discards messages.
type idleHandler struct{}

func (idleHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (idleHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (idleHandler) ConsumeClaim(s sarama.ConsumerGroupSession, expected sarama.ConsumerGroupClaim) error {
	for {
		select {
		case <-s.Context().Done():
			return nil
		case message, open := <-expected.Messages():
			if !open {
				return nil
			}
			s.MarkMessage(message, "")
		}
	}
}
