//go:build cluster && verify

package acceptance

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// loadPolls is the number of polls that are checked under load.
const loadPolls = 300

// loadPollInterval is evenkeel's poll interval under load.
const loadPollInterval = 100 * time.Millisecond

// TestGroupsTiming_LagUnderLoad compares the lag metrics with the producer's records, while the producer writes
// at its maximum rate and consumers commit.
func TestGroupsTiming_LagUnderLoad(t *testing.T) {
	for _, release := range []string{"0.9.0.1", "3.9.2", "4.4.0"} {
		t.Run(release, func(t *testing.T) { testLagUnderLoad(t, release) })
	}
}

func testLagUnderLoad(t *testing.T, release string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: release})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1}, {1, 0}}))
	poll := fmt.Sprintf("{interval: %v, timeout: 2s}", loadPollInterval)
	p := startWithGroups(t, c, poll, "{watch: [fast]}")
	producer, err := c.StartProducer(ctx, "test", 0)
	must(t, err)
	consumer, err := c.StartConsumer(ctx, "fast", "test")
	must(t, err)
	p.waitForMetrics("the group is known", 30*time.Second, `kafka_consumergroup_members{consumergroup="fast"} 1`)
	shown := eachPoll(t, p, loadPolls)
	must(t, consumer.Stop())

	// The group does not consume from now on, and the restarted evenkeel has no history.
	p.stop()
	<-time.After(20 * time.Second) // let the messages age
	p = startWithGroups(t, c, poll, "{watch: [fast]}")
	want := []string{age("fast", 0) + " >0", age("fast", 1) + " >0"}
	if timestamps := release != "0.9.0.1"; !timestamps {
		want = []string{"!kafka_consumergroup_lag_seconds", lagSeries("fast", 0) + " >0", lagSeries("fast", 1) + " >0"}
	}
	found := p.waitForMetrics("how old the oldest message is, after a restart", time.Minute, want...)
	must(t, producer.Stop(ctx))

	j := lagChecker{t: t, producer: producer}
	j.checkAll(shown)
	if release == "0.9.0.1" {
		return // requires message timestamps
	}
	for partition := range 2 {
		reported := toDuration(found.values[age("fast", partition)])
		expected := ageSince(producer.ProduceTime, found, partition)
		t.Logf("after a restart and %v polls: %v, want %v", found.values[`evenkeel_polls_total{trigger="interval"}`], reported, expected)
		if off := (reported - expected).Abs(); off > expected/10+2*loadPollInterval {
			t.Errorf("partition %d is %v behind by its timestamps, want %v", partition, reported, expected)
		}
	}
}

// eachPoll returns a sample of each of n polls.
func eachPoll(t *testing.T, p *program, n int) (all []samples) {
	t.Helper()
	var last float64
	p.waitFor(fmt.Sprintf("%d polls", n), 5*time.Minute, func() error {
		s, err := p.scrape()
		if err != nil {
			return err
		}
		if at := s.values["evenkeel_poll_timestamp_seconds"]; at != last {
			last = at
			all = append(all, s)
		}
		if len(all) < n {
			return fmt.Errorf("%d polls", len(all))
		}
		return nil
	})
	return all
}

func age(group string, partition int) string {
	return fmt.Sprintf("kafka_consumergroup_lag_seconds{consumergroup=%q,partition=\"%d\",topic=\"test\"}", group, partition)
}

func lagSeries(group string, partition int) string {
	return fmt.Sprintf("kafka_consumergroup_lag{consumergroup=%q,partition=\"%d\",topic=\"test\"}", group, partition)
}

// lagChecker compares samples with the producer's records.
type lagChecker struct {
	t        *testing.T
	producer *testbed.Producer
	ages     int
	worst    time.Duration
}

func (j *lagChecker) checkAll(shown []samples) {
	for _, s := range shown {
		j.check(s)
	}
	j.t.Logf("%d polls, %d ages, maximum error %v", len(shown), j.ages, j.worst)
	if j.ages < len(shown)/4 {
		j.t.Errorf("only %d ages in %d polls", j.ages, len(shown))
	}
}

func (j *lagChecker) check(s samples) {
	_, ended := pollTime(s)
	for partition := range 2 {
		of := fmt.Sprintf(`partition="%d",topic="test"}`, partition)
		end, endKnown := s.values["kafka_topic_partition_current_offset{"+of]
		commit, commitKnown := s.values[`kafka_consumergroup_current_offset{consumergroup="fast",`+of]
		lag, lagKnown := s.values[`kafka_consumergroup_lag{consumergroup="fast",`+of]
		written, ok := j.producer.OffsetBefore(int32(partition), ended.Add(recordPrecision))
		switch {
		case endKnown && ok && int64(end) > written:
			j.t.Errorf("partition %d ends at %v, of %d that were written", partition, end, written)
		case lagKnown && lag < 0, lagKnown && endKnown && commitKnown && lag != end-commit:
			j.t.Errorf("lag %v, committed %v of %v", lag, commit, end)
		case lagKnown != (endKnown && commitKnown && commit <= end):
			j.t.Errorf("lag present: %t, committed %v (%t) of %v (%t)", lagKnown, commit, commitKnown, end, endKnown)
		}
		j.checkAge(s, partition, lag)
	}
}

// checkAge demands the documented precision. A message reaches the log at some time between being produced and being
// acknowledged, which can be a second apart at this rate.
func (j *lagChecker) checkAge(s samples, partition int, lag float64) {
	reported, known := s.values[age("fast", partition)]
	if !known {
		return
	}
	if lag == 0 {
		if reported != 0 {
			j.t.Errorf("nothing waits, for %v s", reported)
		}
		return
	}
	least := ageSince(j.producer.AckTime, s, partition)
	most := ageSince(j.producer.ProduceTime, s, partition)
	if most < 0 {
		return // older than the producer's records
	}
	j.ages++
	got := toDuration(reported)
	off := max(least-got, got-most)
	j.worst = max(j.worst, off)
	if off > max(2*loadPollInterval, most/10)+recordPrecision {
		j.t.Errorf("partition %d is behind by %v, want %v to %v", partition, got, least, most)
	}
}

// recordPrecision is the largest error of the producer's records.
const recordPrecision = 10 * time.Millisecond

// ageSince returns the age of the message at the committed offset at the end of the poll, or a
// negative value if the producer has no record of it.
func ageSince(timeOf func(int32, int64) (time.Time, bool), s samples, partition int) time.Duration {
	commit := s.values[fmt.Sprintf(`kafka_consumergroup_current_offset{consumergroup="fast",partition="%d",topic="test"}`, partition)]
	at, ok := timeOf(int32(partition), int64(commit))
	if !ok {
		return -1
	}
	_, ended := pollTime(s)
	return ended.Sub(at)
}
