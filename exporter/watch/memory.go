package watch

import (
	"errors"
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
	"github.com/evenkeel/evenkeel/internal/util/memory"
)

// manyProblems take so much memory that further garbage collections are worth their time.
const manyProblems = 500

// limitGarbage runs between the stages of a poll. In an outage, a poll allocates more than the live heap, so the runtime
// would collect when most is in use, and then let the heap grow to a multiple of that.
func limitGarbage(s *cluster.Snapshot) {
	if len(s.Problems) >= manyProblems {
		memory.LimitGarbage()
	}
}

// memoryShortage records that the memory limit may not suffice for a poll, now or in an outage.
type memoryShortage struct {
	at  time.Time
	err error
}

// shortagePeriod is how long a memory shortage is reported. The usage varies from poll to poll.
const shortagePeriod = time.Hour

// See test/bench/scale -outage for these figures.
const (
	// bytesPerAlert is the memory that a lagging group keeps in use for its problem and alert.
	bytesPerAlert = 20_000
	// bytesPerBacklog is what the write times of a partition's unread messages take in a long outage.
	bytesPerBacklog = 4000
)

// freeMemory frees what the poll has left behind. It records if a poll during an outage may need more memory than there
// is. A poll needs as much again as the live heap, except for the write times, which it updates in place.
func (w *Watcher) freeMemory() {
	live, limit := memory.CollectGarbage()
	alerts, backlogs := outageMemory(w.LastComplete())
	if 2*(live+alerts)+backlogs <= limit {
		return
	}
	reserve := alerts + backlogs
	usage := fmt.Sprintf("%s of %s were in use after a poll in the last hour", humanize.Size(int64(live)), humanize.Size(int64(limit)))
	if reserve > 0 {
		usage += fmt.Sprintf(", and another %s would be if all consumer groups were lagging", humanize.Size(int64(reserve)))
	}
	if previous := w.lastShortage.Swap(&memoryShortage{at: time.Now(), err: errors.New(usage)}); previous == nil {
		w.log.Warn("Memory may not suffice for this cluster", "used_bytes", live, "outage_bytes", live+reserve, "limit_bytes", limit,
			"action", "raise the memory limit, or split the cluster across instances with --shard")
	}
}

// outageMemory returns the further bytes that would be in use if all groups were lagging. The snapshot may be nil.
func outageMemory(s *cluster.Snapshot) (alerts, backlogs uint64) {
	if s == nil {
		return 0, 0
	}
	groups, _ := s.Groups.Get()
	partitions := map[string]int{}
	for g := range cluster.AllGroups(groups) {
		if !g.Alerts() || !g.LateSince.IsZero() {
			continue
		}
		alerts += bytesPerAlert
		for i := range g.Topics {
			t := &g.Topics[i]
			partitions[t.Topic] = max(partitions[t.Topic], len(t.Commits))
		}
	}
	for _, n := range partitions {
		backlogs += uint64(n) * bytesPerBacklog
	}
	return alerts, backlogs
}
