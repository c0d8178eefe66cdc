//go:build unix

package bench

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lag"
)

// laggingCluster is a cluster with 19,950 partitions and 1,000 groups that consume 70 partitions
// each. All logs grow with every poll.
type laggingCluster struct {
	snapshot *cluster.Snapshot
	metadata *cluster.TopicMetadata
	groups   *cluster.Groups
	random   *rand.Rand
}

func newLaggingCluster() *laggingCluster {
	const (
		topics     = 285
		partitions = 70
		groups     = 1000
	)
	f := &laggingCluster{metadata: &cluster.TopicMetadata{}, groups: &cluster.Groups{}, random: rand.New(rand.NewPCG(1, 2))}
	for i := range topics {
		t := cluster.Topic{Name: fmt.Sprintf("shop.events-%04d", i), Partitions: make([]cluster.Partition, partitions)}
		for p := range t.Partitions {
			t.Partitions[p] = cluster.Partition{ID: int32(p), Start: cluster.OffsetAt(0), End: cluster.OffsetAt(1 << 30)}
		}
		f.metadata.Topics = append(f.metadata.Topics, t)
	}
	for i := range groups {
		g := cluster.Group{Name: fmt.Sprintf("shop-consumer-%04d", i), Members: 5}
		g.Topics = []cluster.GroupOffsets{{Topic: f.metadata.Topics[i%topics].Name, Commits: make([]cluster.Commit, partitions)}}
		for p := range partitions {
			g.Topics[0].Commits[p] = cluster.Commit{Partition: int32(p), Offset: cluster.OffsetAt(1<<30 - 1)}
		}
		f.groups.Groups = append(f.groups.Groups, g)
	}
	f.snapshot = &cluster.Snapshot{
		Finished: time.Now(),
		Metadata: cluster.NewResult(f.metadata),
		Groups:   cluster.NewResult(f.groups),
		Outcomes: map[cluster.Source]cluster.Outcome{},
	}
	return f
}

// poll returns the snapshot of the next poll. If consume is true, the groups have consumed all
// messages of the previous one.
func (f *laggingCluster) poll(consume bool) *cluster.Snapshot {
	f.snapshot.Finished = f.snapshot.Finished.Add(15 * time.Second)
	f.snapshot.Outcomes[cluster.SourceOffsets] = cluster.Outcome{Started: f.snapshot.Finished, Finished: f.snapshot.Finished}
	for i := range f.groups.Groups {
		if of := f.groups.Groups[i].Topics[0]; consume {
			topic := f.metadata.Topic(of.Topic)
			for p := range of.Commits {
				of.Commits[p].Offset = topic.Partitions[p].End
			}
		}
	}
	for i := range f.metadata.Topics {
		for p := range f.metadata.Topics[i].Partitions {
			log := &f.metadata.Topics[i].Partitions[p]
			log.End = cluster.OffsetAt(log.End.Int() + f.random.Int64N(1000))
		}
	}
	return f.snapshot
}

// BenchmarkProgress evaluates 1,000 groups that keep up, and 1,000 groups that stopped consuming 200
// polls ago.
func BenchmarkProgress(b *testing.B) {
	for name, consume := range map[string]bool{"keep up": true, "stopped": false} {
		b.Run(name, func(b *testing.B) {
			f := newLaggingCluster()
			before := heapInUse()
			progress := lag.NewTracker(15 * time.Second)
			for range 200 {
				progress.Observe(f.poll(consume), nil)
			}
			heap := heapInUse() - before
			cpu := time.Duration(0)
			polls := 0
			for b.Loop() {
				s := f.poll(consume)
				start := cpuTime(b)
				progress.Observe(s, nil)
				cpu += cpuTime(b) - start
				polls++
			}
			b.ReportMetric(float64(cpu.Microseconds())/1000/float64(polls), "cpu-ms/op")
			b.ReportMetric(float64(heap)/1e6, "heap-MB")
		})
	}
}
