//go:build cluster && verify

package acceptance

import (
	"testing"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsPolling_SharedCluster runs the tests that only read a healthy cluster.
func TestCollectorsPolling_SharedCluster(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", OneJVM: true})
	t.Run("ZooKeeper load balancer", func(t *testing.T) { testZooKeeperLoadBalancer(t, c) })
	t.Run("status page of several clusters", func(t *testing.T) { testStatusPageOfSeveralClusters(t, c) })
	// This one comes last, because it adds groups that lag.
	t.Run("sharding", func(t *testing.T) { testSharding(t, c) })
}
