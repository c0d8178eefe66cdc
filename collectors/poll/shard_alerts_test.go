package poll_test

import (
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/metrics"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

// TestFaultInTopicOfSecondShard has a single topic, which belongs to the second of two shards and has no consumers.
func TestFaultInTopicOfSecondShard(t *testing.T) {
	const topic = "images"
	clustertest.Equal(t, "belongs to the second shard", config.Shard{Index: 1, Of: 2}.Owns(topic), true)
	for name, c := range map[string]struct {
		fault  func(*week, *simulation.Partition)
		alerts [2]string
	}{
		"none": {func(*week, *simulation.Partition) {}, [2]string{"", ""}},
		"the log is truncated": {
			func(w *week, p *simulation.Partition) { w.LoseTail(p, 500, p.Leader) },
			[2]string{"KafkaUncleanElection", "KafkaUncleanElection"},
		},
		"a follower keeps stalling": {stallRepeatedly, [2]string{"KafkaISRFlapping", ""}},
	} {
		for index, want := range c.alerts {
			playWeek(t, "4.4", 15*time.Second, func(w *week) {
				w.addTopic(topic, 100, time.Hour)
				w.cfg.Shard = config.Shard{Index: index, Of: 2}
				w.restart([]byte("{}"))
				w.run(time.Minute)
				c.fault(w, w.Topics[topic].Partitions[0])
				w.run(time.Minute)
				clustertest.Equal(t, name+" on shard "+w.cfg.Shard.String(), w.exportedAlerts(), want)
			})
		}
	}
}

func stallRepeatedly(w *week, p *simulation.Partition) {
	for range 5 {
		w.Stall([]cluster.Link{{Leader: p.Leader, Follower: p.Replicas[1]}})
		w.run(45 * time.Second)
		w.EndStall()
		w.run(3 * time.Minute)
	}
}

// exportedAlerts returns the names of the alerts in kafka_alert_firing.
func (w *week) exportedAlerts() string {
	encoded, err := collectors.NewExposition(w.cfg, metrics.NewEncoder(), slog.New(slog.DiscardHandler)).Encode(w.last, nil)
	if err != nil {
		w.t.Fatal(err)
	}
	var text strings.Builder
	if err := metrics.NewPage(false, collectors.Families(), append(encoded.Cluster, encoded.Self)...).WriteText(&text); err != nil {
		w.t.Fatal(err)
	}
	var names []string
	for _, match := range regexp.MustCompile(`(?m)^kafka_alert_firing\{.*\balert="(\w+)"`).FindAllStringSubmatch(text.String(), -1) {
		names = append(names, match[1])
	}
	return strings.Join(names, " ")
}
