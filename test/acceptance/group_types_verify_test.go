//go:build cluster && verify

package acceptance

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestGroupsConsumers_GroupTypes compares the metrics of share groups, Kafka Streams and Kafka Connect with the
// output of Kafka's own tools.
func TestGroupsConsumers_GroupTypes(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	k := &groupTest{t: t, release: "4.4.0"}
	k.c = testbed.StartT(t, testbed.Spec{Kafka: k.release, MemberSessionTimeout: testbed.ShortSession})
	must(t, k.c.CreateTopic(ctx, "test", [][]int32{{0, 1}, {1, 0}}))
	k.produce(12)
	k.p = startWithGroups(t, k.c, pollConfig, "{}")

	t.Run("share", k.testShareGroup)
	t.Run("streams", k.testStreams)
	t.Run("connect", k.testConnect)
}

func (k *groupTest) testShareGroup(t *testing.T) {
	member, err := k.c.StartShareConsumer(k.t.Context(), testbed.ShareConsumerSpec{
		Group: "jobs", Topics: []string{"test"}, Records: 24, Acknowledge: []string{"ACCEPT", "REJECT", "RELEASE"},
	})
	must(t, err)
	// Offsets 2, 5, 8 and 11 of each partition are released.
	s := k.p.waitForMetrics("accepted, rejected and released messages", time.Minute,
		`kafka_consumergroup_info{consumergroup="jobs",protocol="share",type="share"} 1`,
		`kafka_consumergroup_state{consumergroup="jobs",state="Stable"} 1`, `kafka_consumergroup_members{consumergroup="jobs"} 1`,
		lagOf("jobs", 0, 4), lagOf("jobs", 1, 4), `kafka_consumergroup_lag_sum{consumergroup="jobs",topic="test"} 8`)
	lags, err := k.c.ShareToolLags(k.t.Context(), "jobs")
	must(t, err)
	k.checkEqual(s, "kafka_consumergroup_lag", "jobs", lags)
	for _, l := range lags {
		err := s.missing(fmt.Sprintf("kafka_consumergroup_current_offset{consumergroup=\"jobs\",partition=\"%d\",topic=\"test\"} %d", l.Partition, l.Committed))
		if err != nil {
			t.Error(err)
		}
	}
	k.p.waitForMetrics("the member reads nothing more", time.Minute, statusOf("jobs", "stalled"))
	must(t, member.Kill())
	k.p.waitForMetrics(
		"the member was killed",
		time.Minute,
		statusOf("jobs", "stopped"),
		`kafka_consumergroup_members{consumergroup="jobs"} 0`,
	)
	other, err := k.c.StartShareConsumer(k.t.Context(), testbed.ShareConsumerSpec{
		Group:       "jobs",
		Topics:      []string{"test"},
		Records:     8,
		Acknowledge: []string{"ACCEPT"},
	})
	must(t, err)
	k.p.waitForMetrics(
		"everything is accepted",
		time.Minute,
		statusOf("jobs", "ok"),
		lagOf("jobs", 0, 0),
		lagOf("jobs", 1, 0),
		ageOf("jobs", 0, 0),
	)
	must(t, other.Kill())
}

func (k *groupTest) testStreams(t *testing.T) {
	app, err := k.c.StartStreams(k.t.Context(), "counts", 24, "test")
	must(t, err)
	k.p.waitForMetrics("two subtopologies with two tasks each", time.Minute,
		`kafka_consumergroup_info{consumergroup="counts",protocol="streams",type="streams"} 1`,
		`kafka_consumergroup_state{consumergroup="counts",state="Stable"} 1`,
		`kafka_consumergroup_members{consumergroup="counts"} 2`,
		`kafka_consumergroup_tasks{consumergroup="counts",role="active"} 4`,
		lagOf("counts", 0, 0),
		lagOf("counts", 1, 0),
		statusOf("counts", "ok"))
	k.produce(5)
	s := k.p.waitForMetrics(
		"the application is paused",
		time.Minute,
		lagOf("counts", 0, 5),
		lagOf("counts", 1, 5),
		statusOf("counts", "stalled"),
	)
	lags, err := k.c.StreamsToolLags(k.t.Context(), "counts")
	must(t, err)
	k.checkEqual(s, "kafka_consumergroup_lag", "counts", lags)
	must(t, app.Kill())
	k.p.waitForMetrics(
		"the application was killed",
		time.Minute,
		statusOf("counts", "stopped"),
		`kafka_consumergroup_members{consumergroup="counts"} 0`,
	)
}

func (k *groupTest) testConnect(t *testing.T) {
	members := func(n int) string {
		return fmt.Sprintf(`kafka_consumergroup_members{consumergroup="connect"} %d`, n)
	}
	var workers []*testbed.Consumer
	for range 2 {
		w, err := k.c.StartConnectWorker(k.t.Context(), "connect")
		must(t, err)
		workers = append(workers, w)
	}
	k.p.waitForMetrics("two workers", time.Minute, members(2), statusOf("connect", "ok"),
		`kafka_consumergroup_info{consumergroup="connect",protocol="connect",type="classic"} 1`,
		`kafka_consumergroup_state{consumergroup="connect",state="Stable"} 1`)
	polls := `evenkeel_polls_total{trigger="interval"}`
	s, err := k.p.scrape()
	must(t, err)
	k.p.waitForMetrics("a whole window", time.Minute, fmt.Sprintf("%s >%v", polls, s.values[polls]+12))
	must(t, workers[0].Kill())
	k.p.waitForMetrics("one worker is missing", time.Minute, members(1), statusOf("connect", "members_missing"))
	must(t, workers[1].Kill())
	k.p.waitForMetrics("both are missing", time.Minute, members(0), statusOf("connect", "members_missing"))
}
