//go:build cluster && verify

package acceptance

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestBrokersRestarts_Evidence has clusters that look healthy, but in which stopping broker 0 would stop writes. After
// the fix, the answer is yes, and no acknowledged message is lost.
func TestBrokersRestarts_Evidence(t *testing.T) {
	t.Parallel()
	t.Run("quorum leader does not resign", func(t *testing.T) {
		t.Parallel()
		c := startWithOrders(t, testbed.Spec{Kafka: "3.3.2", KRaft: true, Controllers: 3, Brokers: 2})
		leader, err := c.Controller(t.Context())
		must(t, err)
		var followers []*testbed.Server
		for _, s := range c.Controllers() {
			if s != leader {
				followers = append(followers, s)
				must(t, s.Kill())
			}
		}
		c.expectRefusal(3)
		if p := c.awaitAdvice("majority of the controllers"); p.Alert != "KafkaNoController" {
			t.Errorf("got %+v", p)
		}
		for _, s := range followers {
			must(t, s.Start(t.Context()))
		}
		c.stopWhenApproved()
	})
	t.Run("outdated controller epoch", func(t *testing.T) {
		t.Parallel()
		c := startWithOrders(t, testbed.Spec{Kafka: "3.9.2", ZooKeepers: 1, Brokers: 2})
		// A KRaft controller leaves its own epoch in the states that it writes during a migration.
		const path = "/brokers/topics/orders/partitions/0/state"
		state, _, err := c.ZK().Get(path)
		must(t, err)
		_, err = c.ZK().Set(path, regexp.MustCompile(`"controller_epoch":\d+`).ReplaceAll(state, []byte(`"controller_epoch":40`)), -1)
		must(t, err)
		must(t, c.ZK().Delete("/controller", -1))
		steps := c.awaitAdvice("Increase the controller epoch").Steps
		for i := range steps {
			if steps[i].Command != "" {
				c.expectRefusal(3)
				c.follow(steps[i : i+1])
			}
		}
		c.stopWhenApproved()
	})
	t.Run("brokers disagree on min ISR", func(t *testing.T) {
		t.Parallel()
		c := startWithOrders(t, testbed.Spec{Kafka: "3.9.2", ZooKeepers: 1, Brokers: 2})
		must(t, c.Upgrade(t.Context(), 1, "3.9.2", map[string]string{"min.insync.replicas": "2"}))
		c.awaitApproval(1)
		must(t, c.WaitForTopic(t.Context(), "orders", func(all []testbed.Partition) bool { return len(all[0].ISR) == 2 }))
		c.expectRefusal(2)
		must(t, c.Upgrade(t.Context(), 1, "3.9.2", map[string]string{"min.insync.replicas": "1"}))
		c.stopWhenApproved()
	})
}

func startWithOrders(t *testing.T, spec testbed.Spec) *riskyCluster {
	c := &riskyCluster{Cluster: testbed.StartT(t, spec), t: t}
	c.flags = []string{"--kafka.brokers=" + strings.Join(c.Bootstrap(), ",")}
	if !spec.KRaft {
		c.flags = []string{"--zookeeper.servers=" + c.ZooKeeperConnect()}
	}
	must(t, c.CreateTopic(t.Context(), "orders", [][]int32{{0, 1}}))
	must(t, c.Produce(t.Context(), "orders", 0, 100))
	c.awaitApproval(0)
	return c
}

func (c *riskyCluster) expectRefusal(want int) {
	c.t.Helper()
	var answer struct{ Reason string }
	if status := c.check(&answer, "--restart=0"); status != want {
		c.t.Errorf("got status %d, want %d", status, want)
	}
	c.t.Log(answer.Reason)
}

func (c *riskyCluster) awaitApproval(broker int) {
	c.t.Helper()
	var answer struct{ Reason string }
	if c.check(&answer, fmt.Sprint("--restart=", broker), "--wait=2m") != 0 {
		c.t.Fatal(answer.Reason)
	}
}

func (c *riskyCluster) stopWhenApproved() {
	c.awaitApproval(0)
	must(c.t, c.Broker(0).Terminate(c.t.Context()))
	must(c.t, c.Produce(c.t.Context(), "orders", 0, 50))
	start(c.t, pollFlags(c.flags...)...).waitForMetrics("all acknowledged messages are there", time.Minute,
		`kafka_topic_partition_current_offset{partition="0",topic="orders"} 150`)
}
