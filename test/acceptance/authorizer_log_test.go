//go:build cluster && verify

package acceptance

import (
	"errors"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestSelfDenials_AuthorizerLog counts what a broker logs about evenkeel in its first ten minutes: nothing with the
// documented ACLs, and little without DESCRIBE on the cluster.
func TestSelfDenials_AuthorizerLog(t *testing.T) {
	onReleases(t, testAuthorizerLog, "4.4.0", "2.8.2")
}

func testAuthorizerLog(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: kafka, Brokers: 1, ZooKeepers: 1, Authorizer: true,
		Listeners: []testbed.Listener{{Name: "SECURE", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
		Users:     map[string]string{"documented": "right", "tenant": "right", "blind": "right", "nogroups": "right"},
	})
	// A throttled topic makes evenkeel want the configs of every broker.
	must(t, c.CreateTopicWith(ctx, "test", [][]int32{{0}}, map[string]string{"leader.replication.throttled.replicas": "*"}))
	must(t, c.Produce(ctx, "test", 0, 10))
	must(t, c.CommitOffset(ctx, "billing", "test", 0, 4))
	leastPrivileges(t, c, "documented")
	must(t, c.Allow(ctx, "tenant", sarama.AclResourceTopic, "*", sarama.AclOperationDescribe, sarama.AclOperationDescribeConfigs))
	must(t, c.Allow(ctx, "tenant", sarama.AclResourceGroup, "*", sarama.AclOperationDescribe))
	startAs := func(user string) *program {
		var file config
		file.add(c, user, "SECURE", "", "{mechanism: PLAIN, password: right, username: "+user+"}")
		p := start(t, "--config.file="+tempFile(t, "clusters:\n"+file.String()))
		p.waitForClusterMetrics(user, "lag", time.Minute, `kafka_consumergroup_lag{consumergroup="billing",partition="0",topic="test"} 6`)
		return p
	}
	startAs("documented")
	tenant := startAs("tenant")
	must(t, c.Allow(ctx, "nogroups", sarama.AclResourceTopic, "*", sarama.AclOperationDescribe))
	start(t, loginFlag(t, c, "nogroups"))
	start(t, loginFlag(t, c, "blind"))
	time.Sleep(10 * time.Minute)

	log, err := os.ReadFile(c.Broker(0).LogFile())
	must(t, err)
	for _, want := range []struct {
		pattern     string
		least, most int
	}{
		{`User:documented is Denied`, 0, 0},
		{`User:tenant is Denied.* ListPartitionReassignments`, 1, 22},
		{`User:tenant is Denied.* (DescribeCluster|Metadata)`, 1, 12},
		{`User:tenant is Denied.* DescribeConfigs`, 1, 12},
		{`User:tenant is Denied.* DescribeLogDirs`, 1, 15},
		{`User:blind is Denied.*__evenkeel-acl-check`, 1, 3},
		{`User:nogroups is Denied.*__evenkeel-acl-check`, 1, 3},
		// Three users lack DESCRIBE on the cluster. On a busy machine, other classes log that the controller is slow.
		{` ERROR kafka\.server\.`, 0, 3 * 22},
	} {
		got := len(regexp.MustCompile(want.pattern).FindAll(log, -1))
		t.Logf("%d lines match %q", got, want.pattern)
		if got < want.least || got > want.most {
			t.Errorf("got %d lines with %q, want %d to %d", got, want.pattern, want.least, want.most)
		}
	}

	leastPrivileges(t, c, "tenant")
	tenant.waitForClusterMetrics("tenant", "the granted permission", 6*time.Minute, "kafka_active_controllers 1")
}

// TestSelfDenials_LogEndsNeedNoFurtherACL checks that the documented ACLs are enough to find stalls and lost messages.
func TestSelfDenials_LogEndsNeedNoFurtherACL(t *testing.T) {
	onReleases(t, testLogEndsNeedNoFurtherACL, "4.4.0", "2.4.1")
}

func testLogEndsNeedNoFurtherACL(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: kafka, Brokers: 3, ZooKeepers: 1, Authorizer: true,
		Listeners: []testbed.Listener{{Name: "SECURE", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
		Users:     map[string]string{"documented": "right"},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{2, 1}}))
	must(t, c.Produce(ctx, "test", 0, 10))
	leastPrivileges(t, c, "documented")
	var file config
	file.add(c, "c", "SECURE", "", "{mechanism: PLAIN, password: right, username: documented}")
	p := start(t, "--config.file="+tempFile(t, "clusters:\n"+file.String()))
	p.waitForMetrics("the follower's log end", time.Minute, `kafka_replication_stalls_total{broker="1"} 0`)

	must(t, c.Broker(2).Restart(ctx))
	p.waitFor("the end of the old epoch", time.Minute, func() error {
		s, err := p.scrape()
		if err == nil && s.values[`evenkeel_kafka_requests_total{api="OffsetForLeaderEpoch"}`] == 0 {
			return errors.New("it has not been requested")
		}
		return err
	})
	p.waitForMetrics("the answer", time.Minute, `kafka_log_truncations_total{topic="test"} 0`,
		`evenkeel_permission{operation="describe",resource="topic"} 1`)
	log, err := os.ReadFile(c.Broker(1).LogFile())
	must(t, err)
	if denials := regexp.MustCompile(`User:documented is Denied.*`).FindAll(log, -1); len(denials) > 0 {
		t.Errorf("the new leader has logged %q", denials)
	}
}
