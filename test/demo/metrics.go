package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
)

// signalMetric is a metric that the demo prints.
type signalMetric struct {
	name string
	// isStateSet is true if the metric has a series for each state, of which only the current one is 1.
	isStateSet bool
	isLag      bool
}

// signalMetrics are the five signals. In KRaft mode, the quorum takes the place of ZooKeeper. On Kafka 0.9, the
// demo's group stores its offsets in ZooKeeper.
var signalMetrics = []signalMetric{
	{name: "zk_server_mode", isStateSet: true},
	{name: "kafka_quorum_leader_id"},
	{name: "kafka_quorum_voter_up"},
	{name: "kafka_broker_up"},
	{name: "kafka_isr_shrinks_total"},
	{name: "kafka_broker_leader_imbalance_ratio"},
	{name: "kafka_consumergroup_lag_sum", isLag: true},
	{name: "kafka_consumergroupzookeeper_lag_zookeeper", isLag: true},
	{name: "kafka_consumergroup_active_lag_seconds", isLag: true},
}

// scrape returns the lines of /metrics.
func (w *evenkeel) scrape(ctx context.Context) ([]string, error) {
	text, err := w.get(ctx, "/metrics")
	return strings.Split(string(text), "\n"), err
}

func (w *evenkeel) get(ctx context.Context, path string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, w.url+path, nil)
	if err != nil {
		return nil, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s", path, res.Status)
	}
	return io.ReadAll(res.Body)
}

// changedSignals returns the lines of the signals that an earlier scrape did not have.
func changedSignals(before, after []string, showsLag bool) (changed []string) {
	for _, m := range signalMetrics {
		if m.isLag && !showsLag {
			continue
		}
		for _, line := range after {
			isOtherState := m.isStateSet && strings.HasSuffix(line, " 0")
			if strings.HasPrefix(line, m.name+"{") && !isOtherState && !slices.Contains(before, line) {
				changed = append(changed, line)
			}
		}
	}
	return changed
}
