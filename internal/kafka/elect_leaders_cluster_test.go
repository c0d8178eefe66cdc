//go:build cluster && verify

package kafka

import (
	"errors"
	"slices"
	"testing"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// awaitTopic waits until the topic has these leaders and all replicas are in sync, except
// those on the broker that is down (-1 for none).
func awaitTopic(t *testing.T, c *testbed.Cluster, down int32, leaders ...int32) {
	t.Helper()
	err := c.WaitForTopic(testContext(t), "orders", func(partitions []testbed.Partition) bool {
		var lead []int32
		for _, p := range partitions {
			lead = append(lead, p.Leader)
			if slices.Contains(p.ISR, down) || down < 0 && len(p.ISR) < len(p.Replicas) {
				return false
			}
		}
		return slices.Equal(lead, leaders)
	})
	if err != nil {
		t.Fatal(err)
	}
}

// elect tries each broker, because with ZooKeeper only the controller accepts the request.
func elect(t *testing.T, c *testbed.Cluster, client *Client, registration int, requested map[string][]int32) map[string]map[int32]error {
	t.Helper()
	for i, addr := range c.Bootstrap() {
		elected, err := client.ElectPreferred(testContext(t), Node{ID: int32(i), Addr: addr, Registration: registration}, requested, nil)
		errs := err
		for _, partitions := range elected {
			for _, err := range partitions {
				if errors.Is(err, ErrNotController) {
					errs = err
				}
			}
		}
		switch {
		case errs == nil:
			return elected
		case err != nil:
			t.Logf("of broker %d: %v", i, err)
		}
	}
	t.Fatal("no broker accepted the election")
	return nil
}

// TestCollectorsClients_ElectLeaders runs elections on real clusters.
func TestCollectorsClients_ElectLeaders(t *testing.T) {
	for _, spec := range []testbed.Spec{
		{Kafka: "2.4.1", ZooKeepers: 1, Brokers: 2},
		{Kafka: "4.4.0"},
	} {
		t.Run(spec.Kafka, func(t *testing.T) {
			c := testbed.StartT(t, spec)
			if err := c.CreateTopic(t.Context(), "orders", [][]int32{{0, 1}, {1, 0}}); err != nil {
				t.Fatal(err)
			}
			registration := 0
			if spec.ZooKeepers > 0 {
				registration = 4
			}
			requested := map[string][]int32{"orders": {0, 1, 9}, "none": {0}}
			client := newTestClient(t)
			if err := c.Broker(0).KillAndExpire(t.Context()); err != nil {
				t.Fatal(err)
			}
			awaitTopic(t, c, 0, 1, 1)
			down := elect(t, c, client, registration, requested)
			if err := down["orders"][0]; !errors.Is(err, ErrPreferredNotAvailable) {
				t.Errorf("while the preferred replica is down: %v", err)
			}
			if err := c.Broker(0).Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			awaitTopic(t, c, -1, 1, 1)
			elected := elect(t, c, client, registration, requested)
			t.Logf("elected %v", elected)
			if elected["orders"][0] != nil || !errors.Is(elected["orders"][1], ErrElectionNotNeeded) ||
				!errors.Is(elected["orders"][9], ErrUnknownTopic) || !errors.Is(elected["none"][0], ErrUnknownTopic) {
				t.Errorf("elected %v", elected)
			}
			awaitTopic(t, c, -1, 0, 1)
		})
	}
}
