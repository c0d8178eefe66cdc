//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestAlertsAdvice_LongRebalance follows the advice for a group whose rebalance is waiting for a member that does not poll.
func TestAlertsAdvice_LongRebalance(t *testing.T) {
	t.Parallel()
	onReleases(t, testLongRebalance, "2.8.2", "4.4.0")
}

func testLongRebalance(t *testing.T, release string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: release, Brokers: 1, ZooKeepers: 1})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}, {0}}))
	spec := testbed.JavaConsumerSpec{Group: "billing", Topics: []string{"test"}}
	must(t, c.CommitOffset(ctx, "billing", "test", 0, 0))
	hanging := spec
	hanging.Work = time.Hour
	hung, err := c.StartJavaConsumer(ctx, hanging)
	must(t, err)
	p := startWithGroups(t, c, pollConfig, `{objectives: [{match: billing, max_lag: 5s, severity: warning}]}`)
	p.waitForMetrics("the group is idle", time.Minute, statusOf("billing", "ok"))
	must(t, c.Produce(ctx, "test", 0, 10))
	p.waitForMetrics("the member hangs", time.Minute, statusOf("billing", "stalled"))
	waiting, err := c.LaunchJavaConsumer(ctx, spec)
	must(t, err)

	p.waitFor("the advice is to find the member", time.Minute, func() error {
		status, err := p.get("/api/v1/clusters/c")
		if err == nil && !strings.Contains(status, "Find the member that has stopped polling") {
			err = fmt.Errorf("got %s", status)
		}
		return err
	})
	page, err := p.get("/clusters/c/groups/billing")
	must(t, err)
	if n := strings.Count(page, `data-title="Host"`); n != 2 {
		t.Errorf("the page lists %d members, want 2", n)
	}
	p.waitFor("only the hung member keeps logging the rebalance", time.Minute, func() error {
		if ofHung, ofWaiting := rebalanceLines(t, hung), rebalanceLines(t, waiting); ofHung < 10 || ofWaiting > 1 {
			return fmt.Errorf("the hung member has %d lines, and the other one %d", ofHung, ofWaiting)
		}
		return nil
	})
	if isPolling(t, hung) || !isPolling(t, waiting) {
		t.Error("the thread dumps do not identify the hung member")
	}

	must(t, hung.Kill())
	p.waitForMetrics("the other member has taken over", time.Minute, statusOf("billing", "ok"), lagOf("billing", 0, 0))
}

var rebalanceLine = regexp.MustCompile(`group is (already )?rebalancing`)

func rebalanceLines(t *testing.T, member *testbed.Consumer) int {
	log, err := member.Log()
	must(t, err)
	return len(rebalanceLine.FindAllString(log, -1))
}

// isPolling reports whether a thread dump of a member has a thread in KafkaConsumer.poll.
func isPolling(t *testing.T, member *testbed.Consumer) bool {
	dump, err := exec.CommandContext(t.Context(), "jstack", strconv.Itoa(member.PID())).Output()
	must(t, err)
	return strings.Contains(string(dump), "KafkaConsumer.poll")
}
