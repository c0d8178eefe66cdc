package tracking

import (
	"errors"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// TestStuckFollowers has brokers 2 and 3 with one out-of-sync replica each. Their sizes never change.
func TestStuckFollowers(t *testing.T) {
	snapshot := func(at time.Duration, leader int32) *cluster.Snapshot {
		topic := clustertest.Topic("t",
			clustertest.Part(0, []int32{1, 2}, 1, []int32{1}),
			clustertest.Part(1, []int32{4, 3}, leader, []int32{4}),
		)
		s := clustertest.NewSnapshot(at, clustertest.Metadata(topic), clustertest.Alive(1), clustertest.Alive(2), clustertest.Alive(3), clustertest.Alive(4))
		for partition, id := range []int32{2, 3} {
			size := cluster.ReplicaSize{PartitionName: cluster.NameOf(&topic, &topic.Partitions[partition]), Bytes: 100}
			s.Broker(id).LogDirs = []cluster.LogDir{{Replicas: []cluster.ReplicaSize{size}}}
		}
		return s
	}
	failed := cluster.Fault{Target: cluster.BrokerTarget(3), Err: errors.New("timeout")}
	for _, test := range []struct {
		name    string
		leader  int32
		faults  []cluster.Fault
		isStuck bool
	}{
		{"it copies nothing", 4, nil, true},
		{"it has no leader to copy from", cluster.NoLeader, nil, false},
		{"its sizes are out of date", 4, []cluster.Fault{failed}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			previous := snapshot(0, test.leader)
			previous.History.StuckSince, previous.History.StuckChecksums = StuckFollowers(&cluster.Snapshot{}, previous)
			next := snapshot(time.Minute, test.leader)
			next.Outcomes = map[cluster.Source]cluster.Outcome{cluster.SourceLogDirs: {Faults: test.faults}}
			check := func(when string, previousPoll *cluster.Snapshot) {
				since, _ := StuckFollowers(previousPoll, next)
				clustertest.Equal(t, "broker 2 is stuck "+when, since[2].Equal(previous.Finished), true)
				clustertest.Equal(t, "broker 3 is stuck "+when, since[3].Equal(previous.Finished), test.isStuck)
			}
			check("in the next poll", previous)
			check("after a restart", &cluster.Snapshot{History: previous.History})
		})
	}
}

// laggingLink has a follower 2 that is behind in a-0, and in sync in a-1, which ends at some offset.
func laggingLink(at time.Duration, end int64) *cluster.Snapshot {
	lagging := clustertest.Part(0, []int32{1, 2}, 1, []int32{1})
	lagging.End = cluster.OffsetAt(int64(at.Seconds()))
	inSync := clustertest.Part(1, []int32{1, 2}, 1, []int32{1, 2})
	inSync.End = cluster.OffsetAt(end)
	follower := clustertest.Alive(2)
	follower.LogDirs = []cluster.LogDir{{Replicas: []cluster.ReplicaSize{{PartitionName: cluster.PartitionName{Topic: "a"}, Bytes: 7}}}}
	return clustertest.NewSnapshot(at, clustertest.Metadata(clustertest.Topic("a", lagging, inSync)), clustertest.Alive(1), follower)
}

func TestWorkingLinks(t *testing.T) {
	previous := &cluster.Snapshot{}
	for i, step := range []struct {
		end  int64
		want int
	}{{5, 0}, {5, 0}, {6, 1}, {6, 1}, {6, 0}} {
		s := laggingLink(time.Duration(i)*10*time.Second, step.end)
		s.History.WorkingLinks = WorkingLinks(previous, s)
		if len(s.History.WorkingLinks) != step.want {
			t.Errorf("poll %d: %v", i, s.History.WorkingLinks)
		}
		previous = s
	}
}

// The link may have broken after it replicated a message to a partition that has been idle since.
func TestWorkingLinkNeedsRecentEvidence(t *testing.T) {
	if working := WorkingLinks(laggingLink(0, 5), laggingLink(time.Minute, 6)); len(working) > 0 {
		t.Errorf("with polls a minute apart: %v", working)
	}
	previous := laggingLink(10*time.Second, 6)
	previous.History.WorkingLinks = WorkingLinks(laggingLink(0, 5), previous)
	next := laggingLink(20*time.Second, 6)
	next.Summary.LaggingLinks[cluster.Link{Leader: 1, Follower: 2}]++
	if working := WorkingLinks(previous, next); len(working) > 0 {
		t.Errorf("after another partition has lost the follower: %v", working)
	}
}
