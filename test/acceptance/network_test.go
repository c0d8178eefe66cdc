//go:build cluster && verify

package acceptance

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsNetwork_Faults checks that evenkeel names the right broker if each one has its own host.
func TestCollectorsNetwork_Faults(t *testing.T) {
	testbed.Isolate(t, func(t *testing.T) {
		c := testbed.StartT(t, testbed.Spec{
			Kafka: "4.4.0", Brokers: 3, Controllers: 1, SeparateHosts: true,
			Properties: map[string]string{"replica.lag.time.max.ms": "15000"},
		})
		assignment := [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}
		must(t, c.CreateTopicWith(t.Context(), "test", assignment, map[string]string{"min.insync.replicas": "2"}))
		t.Run("leader cut", func(t *testing.T) { testLeaderCut(t, c) })
		t.Run("swapped IPs", func(t *testing.T) { testSwappedIPs(t, c) })
		t.Run("slow", func(t *testing.T) { testSlowBroker(t, c) })
	})
}

// The proxy of a dead node still accepts connections, and then closes them. That must not change the page.
func TestCollectorsNetwork_QuorumLostBehindProxies(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Proxies: true})
	must(t, c.CreateTopic(t.Context(), "test", [][]int32{{0, 1, 2}}))
	views := map[string]*program{}
	for name, addresses := range map[string][]string{"directly": c.Bootstrap(), "behind proxies": c.ProxiedBootstrap()} {
		views[name] = start(t, "--kafka.brokers="+strings.Join(addresses, ","), "--poll.interval="+networkInterval.String())
		views[name].waitForMetrics("the quorum is known", 20*time.Second, "kafka_quorum_voters 3", "kafka_brokers 3")
	}
	must(t, c.Broker(1).Kill())
	must(t, c.Broker(2).Kill())
	// The alert has a delay of one minute, and the last node needs some seconds to notice the loss.
	deadline := time.Now().Add(90 * time.Second)
	for name, p := range views {
		p.waitFor("KafkaNoController is due "+name, 45*time.Second, func() error {
			problems := p.onlyCluster().Troubles
			for _, problem := range problems {
				for _, a := range problem.Alerts {
					if a.Name == "KafkaNoController" && a.Fires.Before(deadline) && strings.Contains(problem.Action, "Start nodes 1, 2") {
						t.Logf("%s: %s", name, problem.Action)
						return nil
					}
				}
			}
			return fmt.Errorf("got %+v", problems)
		})
	}
}

func testLeaderCut(t *testing.T, c *testbed.Cluster) {
	p := startOnNetwork(t, c)
	producer, err := c.StartProducer(t.Context(), "test", 6)
	must(t, err)
	repair, err := c.Broker(1).CutFollowers(t.Context())
	must(t, err)
	p.awaitBlame("KafkaUnderMinISR", "Broker 1", "followers")
	must(t, repair())
	p.awaitNoProblems()
	must(t, producer.Stop(t.Context()))
	if producer.Acked() == 0 || producer.Failed() > 0 {
		t.Fatalf("%d messages were acknowledged, and %d failed: %v", producer.Acked(), producer.Failed(), producer.Failure())
	}
	consumer, err := c.StartJavaConsumer(t.Context(), testbed.JavaConsumerSpec{Group: "audit", Topics: []string{"test"}, Record: true})
	must(t, err)
	p.waitFor("all acknowledged messages are read", 20*time.Second, func() error {
		messages, err := consumer.Messages()
		// Retries may have written a message twice.
		distinct := map[string]bool{}
		for _, m := range messages {
			distinct[m.Value] = true
		}
		if err == nil && int64(len(distinct)) != producer.Acked() {
			return fmt.Errorf("got %d of %d", len(distinct), producer.Acked())
		}
		return err
	})
	must(t, consumer.Stop())
}

func testSlowBroker(t *testing.T, c *testbed.Cluster) {
	p := startOnNetwork(t, c)
	ctx, cancel := context.WithCancel(t.Context())
	var stutter sync.WaitGroup
	defer stutter.Wait()
	defer cancel()
	stutter.Go(func() {
		for ctx.Err() == nil {
			err := c.Broker(2).Freeze()
			time.Sleep(3200 * time.Millisecond)
			if err := errors.Join(err, c.Broker(2).Thaw()); err != nil {
				t.Error(err)
			}
			time.Sleep(800 * time.Millisecond)
		}
	})
	p.awaitBlame("KafkaBrokerSlow", "Broker 2", "")
}

func testSwappedIPs(t *testing.T, c *testbed.Cluster) {
	ctx := t.Context()
	var lags []string
	for partition := range int32(3) {
		must(t, c.Produce(ctx, "test", partition, 1))
		must(t, c.CommitOffset(ctx, "billing", "test", partition, 0))
		lags = append(lags, fmt.Sprintf(`kafka_consumergroup_lag{consumergroup="billing",partition="%d",topic="test"} >0`, partition))
	}
	p := startOnNetwork(t, c)
	must(t, c.SwapIPs(ctx, c.Broker(1), c.Broker(2)))
	p.waitForMetrics("the replicas are in sync", 20*time.Second, `kafka_broker_up{broker="1"} 1`, `kafka_broker_up{broker="2"} 1`,
		partitionSample("kafka_topic_partition_in_sync_replica", 1, 3), partitionSample("kafka_topic_partition_in_sync_replica", 2, 3))
	must(t, c.ElectPreferred(ctx, "test", 1, 2))
	p.waitForMetrics("the wrong brokers answer", 20*time.Second, lags[0], absent(lags[1]), absent(lags[2]),
		partitionSample("kafka_topic_partition_leader", 1, 1), partitionSample("kafka_topic_partition_leader", 2, 2))
	must(t, c.PublishNames())
	published := time.Now()
	// Go caches /etc/hosts for 5 s.
	waitForStrict(t, "the lag is complete", 5*time.Second+3*networkInterval, func() error {
		s, err := p.scrape()
		return errors.Join(err, s.missing(lags...))
	})
	t.Logf("recovered after %v", time.Since(published).Round(time.Second))
}

// networkInterval is also the poll timeout, half of which must outlast a pause of the slow broker.
const networkInterval = 7 * time.Second

func startOnNetwork(t *testing.T, c *testbed.Cluster) *program {
	t.Helper()
	p := start(t, "--kafka.brokers="+strings.Join(c.Bootstrap(), ","), "--poll.interval="+networkInterval.String())
	p.waitForMetrics("the first poll", 20*time.Second, "kafka_offline_partitions 0")
	return p
}

func (p *program) onlyCluster() api.Cluster {
	var list struct{ Clusters [1]api.Cluster }
	p.getJSON("/api/v1/clusters", &list)
	return list.Clusters[0]
}

func (p *program) awaitNoProblems() {
	p.t.Helper()
	p.waitForMetrics("the replicas are in sync", 20*time.Second, partitionSample("kafka_topic_partition_in_sync_replica", 1, 3))
	p.waitFor("the cluster is healthy", 20*time.Second, func() error {
		if c := p.onlyCluster(); c.Verdict != "healthy" {
			return fmt.Errorf("got %+v", c.Troubles)
		}
		return nil
	})
}

// awaitBlame waits for a problem of a broker, and fails if a title names another one first.
func (p *program) awaitBlame(alert, broker, word string) {
	p.t.Helper()
	p.waitFor(alert+" names "+broker, 30*time.Second, func() error {
		problems := p.onlyCluster().Troubles
		for _, problem := range problems {
			if named := firstBroker.FindString(problem.Title); named != "" && !strings.EqualFold(named, broker) {
				p.t.Fatalf("a healthy broker is blamed: %s", problem.Text)
			}
		}
		i := slices.IndexFunc(problems, func(problem api.Problem) bool {
			return problem.Alert == alert && strings.HasPrefix(problem.Title, broker) && strings.Contains(problem.Title, word)
		})
		if i < 0 {
			return fmt.Errorf("got %+v", problems)
		}
		p.t.Log(problems[i].Text)
		return nil
	})
}

var firstBroker = regexp.MustCompile(`[Bb]rokers? \d+`)
