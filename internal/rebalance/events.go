package rebalance

import (
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/requests"
)

// changeEvents returns events such as "evenkeel elected 3 leaders on broker 2".
func changeEvents(at time.Time, mode string, reordered int, restored []Candidate) (events []requests.Event) {
	if reordered > 0 {
		events = append(events, requests.Event{At: at, Text: "evenkeel reordered the replicas of " + cluster.Plural(reordered, "partition", "partitions")})
	}
	if len(restored) == 0 {
		return events
	}
	var ids []int32
	for _, c := range restored {
		ids = append(ids, c.Preferred)
	}
	text := fmt.Sprintf("evenkeel elected %s on %s", cluster.Plural(len(restored), "leader", "leaders"), cluster.BrokerNames(ids).Brokers())
	if mode == ModeManual {
		text += " (manual election)"
	}
	return append(events, requests.Event{At: at, Text: text})
}

// record adds events to the history of this instance.
func (r *Runner) record(events []requests.Event) {
	if r.opts.Record == nil {
		return
	}
	for _, e := range events {
		r.opts.Record(e.At, e.Text)
	}
}
