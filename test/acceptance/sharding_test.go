//go:build cluster && verify

package acceptance

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// testSharding checks that three instances that share a cluster export every series of a single
// instance exactly once.
func testSharding(t *testing.T, c *testbed.Cluster) {
	const n = 12
	for i := range n {
		topic := fmt.Sprintf("topic-%d", i)
		must(t, c.CreateTopic(t.Context(), topic, assignment))
		must(t, c.Produce(t.Context(), topic, 0, 5))
		must(t, c.CommitOffset(t.Context(), fmt.Sprintf("group-%d", i), topic, 0, int64(i%5)))
	}
	flags := []string{"--zookeeper.servers=" + c.ZooKeeperConnect(), "--poll.interval=3s", "--poll.timeout=3s"}
	single := start(t, flags...)
	var shards []*program
	for i := range 3 {
		shards = append(shards, start(t, append(flags, fmt.Sprintf("--shard=%d/3", i))...))
	}
	single.waitFor("three shards export all series", time.Minute, func() error {
		want, err := shardMetrics(single)
		if err != nil {
			return err
		}
		if lags := count(want, "kafka_consumergroup_lag{"); lags != n {
			return fmt.Errorf("%d lags, want %d", lags, n)
		}
		got := map[string]float64{}
		for i, p := range shards {
			share, err := shardMetrics(p)
			if err != nil {
				return err
			}
			for series, value := range share {
				if _, twice := got[series]; twice {
					return fmt.Errorf("%s is exported by shard %d and by another one", series, i)
				}
				got[series] = value
			}
		}
		if !maps.Equal(want, got) {
			return fmt.Errorf("they differ: %v", differences(want, got))
		}
		return nil
	})
	page, err := shards[1].get("/")
	if err != nil || !strings.Contains(page, "shard 1/3") {
		t.Errorf("the page does not name its shard: %v\n%s", err, page)
	}
}

// shardMetrics returns the metrics of the cluster, without values that change between polls.
func shardMetrics(p *program) (map[string]float64, error) {
	s, err := p.scrape()
	if err != nil {
		return nil, err
	}
	values := map[string]float64{}
	for series, value := range s.values {
		switch name, _, _ := strings.Cut(series, "{"); {
		case !strings.HasPrefix(series, "kafka_") && !strings.HasPrefix(series, "zk_"):
			continue
		case slices.Contains(verdictMetrics, name):
			// Each shard has its own verdicts.
			continue
		case strings.HasPrefix(series, "kafka_broker_messages_in_per_second"):
			// This metric is absent with sharding.
			continue
		case strings.HasPrefix(series, "kafka_broker_response_seconds"),
			strings.HasPrefix(series, "kafka_broker_log_dir_"),
			strings.Contains(series, "_lag_seconds{"),
			strings.HasPrefix(series, "zk_"),
			strings.Contains(series, "__consumer_offsets"):
			value = 0 // compare only the presence of the series
		}
		values[series] = value
	}
	return values, nil
}

func count(series map[string]float64, prefix string) (n int) {
	for s := range series {
		if strings.HasPrefix(s, prefix) {
			n++
		}
	}
	return n
}

func differences(want, got map[string]float64) (all []string) {
	for series, value := range want {
		if v, there := got[series]; !there || v != value {
			all = append(all, fmt.Sprintf("%s is %v there, and %v (%v) in the shards", series, value, v, there))
		}
	}
	for series := range got {
		if _, there := want[series]; !there {
			all = append(all, series+" is in a shard alone")
		}
	}
	slices.Sort(all)
	return all[:min(len(all), 10)]
}
