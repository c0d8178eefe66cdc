package exporter

import (
	"fmt"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

// watchWithState runs a test on a cluster with a second topic and group, with and without access to ZooKeeper.
func watchWithState(t *testing.T, test func(*testing.T, *oneFlag), releases ...string) {
	for _, release := range releases {
		synctest.Test(t, func(t *testing.T) {
			t.Log("Kafka", release)
			o := newOneFlag(t, release)
			o.IsZooKeeperOutOfReach = false
			o.stateFile = filepath.Join(t.TempDir(), "state.json")
			o.CreateTopic("audit", 1, 3)
			o.AddGroup("reports", "orders")
			o.Advance()
			o.watch(config.Shard{}, "")
			test(t, o)
		})
	}
}

func TestPageSaysWhenSubjectWasDeleted(t *testing.T) {
	watchWithState(t, func(t *testing.T, o *oneFlag) {
		o.change(func() {
			o.DeleteTopic(o.Topics["audit"])
			delete(o.Groups, "reports")
		})
		time.Sleep(45 * time.Second)
		for range 2 {
			expect(t, o.e, "/clusters/a/topics/audit", "It was deleted at about 00:01:")
			expect(t, o.e, "/clusters/a/groups/reports", "It was deleted at about 00:01:")
			expect(t, o.e, "/clusters/a/topics/reports", "There is no topic", "!deleted")
			expect(t, o.e, "/api/v1/history/a", `"topics":["audit"],"change":"deleted"`, `"groups":["reports"],"change":"deleted"`)
			o.stop()
			o.watch(config.Shard{}, "")
		}
	}, "3.9", "4.4")
}

func TestPagesShowChanges(t *testing.T) {
	watchWithState(t, func(t *testing.T, o *oneFlag) {
		time.Sleep(time.Minute)
		o.change(func() {
			o.CreateTopic("clicks", 1, 3)
			o.Topics["orders"].AllowsUnclean = true
			o.Topics["orders"].IsThrottled = true
		})
		time.Sleep(6 * time.Minute)
		const changed = "Topic orders had unclean.leader.election.enable changed from false to true"
		for range 2 {
			expect(t, o.e, "/clusters/a/topics/clicks", "Topic clicks was created", "!"+changed)
			expect(t, o.e, "/clusters/a/topics/orders", changed)
			expect(t, o.e, "/clusters/a/groups/reports", changed, "!was created")
			expect(t, o.e, "/api/v1/history/a", "!throttled.replicas changed", "!orders was created")
			o.stop()
			o.watch(config.Shard{}, "")
		}
	}, "3.9", "4.4")
}

func TestBurstOfDeletionsIsOneEvent(t *testing.T) {
	watchWithState(t, func(t *testing.T, o *oneFlag) {
		o.change(func() {
			for i := range 8 {
				o.CreateTopic(fmt.Sprint("t", i), 1, 3)
			}
		})
		time.Sleep(time.Minute)
		o.change(func() {
			for i := range 8 {
				o.DeleteTopic(o.Topics[fmt.Sprint("t", i)])
			}
		})
		time.Sleep(time.Minute)
		expect(t, o.e, "/clusters/a/history?topic=t7", "Topics t0, t1, t2 and 5 more were deleted")
		expect(t, o.e, "/clusters/a/topics/t7", "It was deleted")
	}, "4.4")
}

func TestHiddenSubjectsAreNotDeleted(t *testing.T) {
	watchWithState(t, func(t *testing.T, o *oneFlag) {
		for _, isDenied := range []bool{true, false} {
			o.change(func() {
				o.Denied[simulation.Describe] = isDenied
				o.Denied[simulation.Resource{Kind: "topic", Name: "audit"}] = isDenied
				o.Denied[simulation.Resource{Kind: "group", Name: "reports"}] = isDenied
			})
			time.Sleep(10 * time.Minute)
			expect(t, o.e, "/api/v1/history/a", "!deleted", "!created", "!changed from", "!replaced")
		}
		o.stop()
		o.change(func() {
			o.DeleteTopic(o.Topics["audit"])
			delete(o.Groups, "reports")
		})
		o.watch(config.Shard{}, "")
		expect(t, o.e, "/api/v1/history/a", "!deleted")
	}, "3.9", "4.4")
}

func TestUncheckedReassignmentIsNotCurrent(t *testing.T) {
	watchWithState(t, func(t *testing.T, o *oneFlag) {
		o.change(func() {
			o.CreateTopic("single", 1, 1)
			o.Advance()
			p := o.Partition("single", 0)
			target := o.Brokers[(p.Replicas[0]+1)%3]
			o.Stop(target)
			o.Reassign(p, []int32{target.ID})
		})
		time.Sleep(time.Minute)
		expect(t, o.e, "/clusters/a/topics/single", "is being added", "is being removed", "Start offset", "at most")
		o.change(func() {
			for _, b := range o.Brokers {
				o.Kill(b)
			}
		})
		time.Sleep(time.Minute)
		expect(t, o.e, "/clusters/a/topics/single", "was being added", "<dd>was <span", "!is being added", "!is moving")
		expect(t, o.e, "/clusters/a/topics", "<td>was <span", "!<td><span")
		expect(t, o.e, "/clusters/a/topics/new", "Unknown", "!There is no topic")
	}, "4.4")
}
