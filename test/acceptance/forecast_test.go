//go:build cluster && verify

package acceptance

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestGroupsTiming_ExpectedLoss has a group that reads half as fast as messages are written. When retention
// deletes messages that it has not read, this must have been predicted, and the alert must fire.
func TestGroupsTiming_ExpectedLoss(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 1, Properties: map[string]string{
		"log.retention.check.interval.ms": "500", "log.initial.task.delay.ms": "500",
	}})
	must(t, c.CreateTopicWith(ctx, "test", [][]int32{{0}}, map[string]string{"retention.ms": "40000", "segment.ms": "1000"}))
	must(t, c.CommitOffset(ctx, "slow", "test", 0, 0))
	_, err := c.StartProducer(ctx, "test", 100)
	must(t, err)
	file := tempFile(t, fmt.Sprintf(`clusters: [{name: c, kafka: {brokers: ["%s"]}, poll: `+pollConfig+`}]
alerts: {evaluate: true, overrides: {KafkaConsumerGroupWillLoseMessages: {for: 5s}}}
`, strings.Join(c.Bootstrap(), `", "`)))
	p := start(t, "--config.file="+file)

	const (
		begin     = `kafka_topic_partition_oldest_offset{partition="0",topic="test"}`
		end       = `kafka_topic_partition_current_offset{partition="0",topic="test"}`
		committed = `kafka_consumergroup_current_offset{consumergroup="slow",partition="0",topic="test"}`
		expected  = `kafka_consumergroup_expected_loss_timestamp_seconds{consumergroup="slow",topic="test"}`
		firing    = `evenkeel_alerts{alertname="KafkaConsumerGroupWillLoseMessages",severity="warning",state="firing"}`
	)
	type forecast struct{ made, loss time.Time }
	var forecasts []forecast
	var lost time.Time
	alerted := false
	p.waitFor("messages are lost", 2*time.Minute, func() error {
		s, err := p.scrape()
		if err != nil {
			return err
		}
		lost = time.Now()
		if s.values[begin] > s.values[committed] {
			return nil
		}
		alerted = alerted || s.values[firing] == 1
		if at, ok := s.values[expected]; ok {
			forecasts = append(forecasts, forecast{lost, time.UnixMilli(int64(at * 1000))})
		}
		must(t, c.CommitOffset(ctx, "slow", "test", 0, int64(s.values[end]/2)))
		return fmt.Errorf("the group has committed offset %v", s.values[committed])
	})
	if !alerted {
		t.Error("the alert did not fire before the loss")
	}
	// The segment, the interval of deletions and the poll interval delay the loss by about 2 s.
	worst := 0.0
	checked := 0
	for _, f := range forecasts {
		if left := lost.Sub(f.made); left > 20*time.Second {
			worst = max(worst, (f.loss.Sub(lost)).Abs().Seconds()/left.Seconds())
			checked++
		}
	}
	t.Logf("%d forecasts, the worst was wrong by %.0f %%", checked, 100*worst)
	if checked == 0 || worst > 0.2 {
		t.Error("the forecasts are not right within a fifth")
	}
}
