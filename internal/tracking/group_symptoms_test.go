package tracking

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// checkSymptom checks the symptom of a running evenkeel, and of a single poll with its state.
func (f *progressTest) checkSymptom(name string, want cluster.GroupSymptom) {
	f.t.Helper()
	clustertest.Equal(f.t, name, f.poll().Symptom, want)
	saved := f.progress.Memory()
	f.progress = NewProgress(interval)
	f.progress.Restore(saved)
	clustertest.Equal(f.t, name+", in a single poll", f.poll().Symptom, want)
}

func TestHotPartitions(t *testing.T) {
	for name, c := range map[string]struct {
		members [][]int32
		want    cluster.GroupSymptom
	}{
		"a member for each partition":    {[][]int32{{0}, {1}}, cluster.HotPartitions},
		"a member for the hot one":       {[][]int32{{0}, {1, 2}}, cluster.HotPartitions},
		"its member has another as well": {[][]int32{{0, 1}, {2}}, ""},
	} {
		f := newProgressTest(t)
		for _, partitions := range c.members {
			f.group.Clients = append(f.group.Clients, cluster.GroupClient{Assigned: map[string][]int32{"t": partitions}})
		}
		f.polls(int(time.Hour/interval), func() {
			f.end(0, f.topic.Partitions[0].End.Int()+10)
			f.commits[0] += 5
		})
		f.checkSymptom(name, c.want)
	}
}

func TestCrashLoop(t *testing.T) {
	for life, want := range map[time.Duration]cluster.GroupSymptom{
		interval:        cluster.CrashLoop,
		time.Minute:     cluster.CrashLoop,
		4 * time.Minute: cluster.RebalanceLoop,
		time.Hour:       "",
	} {
		f := newProgressTest(t)
		f.poll()
		f.polls(int(time.Hour/interval), func() {
			f.end(0, f.topic.Partitions[0].End.Int()+10)
			f.group.Clients = []cluster.GroupClient{{MemberID: "steady"}, {MemberID: fmt.Sprint(f.now.Truncate(life))}}
		})
		f.checkSymptom(life.String(), want)
	}
}
