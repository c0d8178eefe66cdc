package cluster_test

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

func TestTopicSize(t *testing.T) {
	partition := clustertest.Part(0, []int32{1, 2}, 1, []int32{1, 2})
	partition.Start = cluster.OffsetAt(100)
	partition.End = cluster.OffsetAt(300)
	topic := clustertest.Topic("orders", partition)
	topic.Settings.CleanupPolicy = "delete"
	topic.Logs = cluster.TopicLogs{Replicas: 1, Bytes: 2000}
	if _, known := topic.Size(); known {
		t.Error("the size is known although one of two replicas is missing")
	}
	topic.Logs.Add(topic.Logs)
	topic.LeaderBytes = 2000
	if size, known := topic.Size(); !known || size != 4000 {
		t.Errorf("got size %d, %v", size, known)
	}
	if size, known := topic.MessageSize(); !known || size != 10 {
		t.Errorf("got %g bytes for each message, %v", size, known)
	}
	topic.Settings.CleanupPolicy = "compact"
	if _, known := topic.MessageSize(); known {
		t.Error("the size of messages is known in a compacted topic")
	}
}

func TestUnevenTopic(t *testing.T) {
	var logs cluster.TopicLogs
	for id, bytes := range []int64{10, 10, 10, 10, 100} {
		logs.Add(cluster.TopicLogs{Replicas: 1, Bytes: bytes, Largest: int32(id), LargestBytes: bytes})
	}
	if !logs.IsUneven() || logs.Largest != 4 {
		t.Errorf("got %+v, want partition 4 as the largest", logs)
	}
}

func TestSizeIsRounded(t *testing.T) {
	for bytes, want := range map[int64]string{999.4e9: "999 GB", 999.9e9: "1 TB", 1500e12: "1.5 PB"} {
		if got := cluster.Size(bytes); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTieredTopicHasNoMessageSize(t *testing.T) {
	topic := cluster.Topic{
		Settings:    cluster.TopicSettings{CleanupPolicy: "delete"},
		LeaderBytes: 5000,
		Partitions:  []cluster.Partition{{Replicas: []int32{0}, Start: cluster.OffsetAt(0), End: cluster.OffsetAt(1000)}},
	}
	_, wasKnown := topic.MessageSize()
	topic.Settings.Local.Key = "local.retention.ms"
	if size, known := topic.MessageSize(); known || !wasKnown {
		t.Errorf("got %g, %t; known without tiers: %t", size, known, wasKnown)
	}
}
