//go:build cluster && verify

package acceptance

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestAlertsAdvice_IgnoredReassignment adds a move to the znode while another one is waiting for a broker, and follows
// the advice.
func TestAlertsAdvice_IgnoredReassignment(t *testing.T) {
	t.Parallel()
	const (
		znode  = "/admin/reassign_partitions"
		first  = `{"topic":"first","partition":0,"replicas":[0,1]}`
		second = `{"topic":"second","partition":0,"replicas":[1]}`
	)
	spec := testbed.Spec{Kafka: "2.8.2", Brokers: 2, ZooKeepers: 1}
	c := &riskyCluster{Cluster: testbed.StartT(t, spec), t: t, stateFile: filepath.Join(t.TempDir(), "state.json")}
	c.flags = []string{"--config.file=" + tempFile(t, fmt.Sprintf(
		"{state_file: %q, clusters: [{name: prod, zookeeper: {servers: %q}, poll: {interval: 2s}}]}", c.stateFile, c.ZooKeeperConnect()))}
	c.evenkeel = start(t, c.flags...)
	c.create("first", 1, 0)
	c.create("second", 1, 0)
	must(t, c.Broker(1).Terminate(t.Context()))
	_, err := c.ZK().Create(znode, []byte(`{"version":1,"partitions":[`+first+`]}`), 0, zk.WorldACL(zk.PermAll))
	must(t, err)
	c.awaitMetrics("the first move has started", "kafka_reassigning_partitions 1")
	_, err = c.ZK().Set(znode, []byte(`{"version":1,"partitions":[`+first+","+second+`]}`), -1)
	must(t, err)
	must(t, c.Broker(1).Start(t.Context()))
	c.awaitInSync()

	c.backdate(`"ignored"`, "progressed")
	finding := c.await(cluster.RiskStalledReassignment, true, time.Minute).Finding
	t.Logf("%s\nwhy: %s\n%s", finding.Text, finding.Reason, finding.Steps)
	c.follow(finding.Steps)
	c.awaitMetrics("the second move is complete", `kafka_topic_partition_leader{partition="0",topic="second"} 1`)
	c.await(cluster.RiskStalledReassignment, false, time.Minute)
}
