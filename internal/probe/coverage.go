package probe

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// A broker is not probed if no record has come back through it for so long, and in so many polls. After a change,
// it takes some polls to add a partition or to elect its leader, and to learn of that.
const (
	maxSilence     = 30 * time.Second
	maxSilentPolls = 4
)

// silence is a time in which no record has come back through a broker.
type silence struct {
	// read is the number of records that had come back before.
	read  int
	since time.Time
	polls int
	// isFirst is true if the broker has been silent since this instance should probe it.
	isFirst bool
}

// coverage returns which brokers are not probed, whatever the cause. It must be called once for each poll, with the
// lock held.
func (p *Prober) coverage(s *cluster.Snapshot) *cluster.Probing {
	found := &cluster.Probing{Topic: p.opts.Config.Topic, Leaving: p.leaving, TopicErr: p.topicErr, ElectionErr: p.electionErr}
	silences := map[int32]silence{}
	for _, b := range s.ProbedBrokers() {
		if b.IsDown() || !b.Contact().Answered() {
			continue
		}
		read := 0
		if b.EndToEnd != nil {
			read = b.EndToEnd.Read
		}
		silent, known := p.silences[b.ID]
		if !known || read != silent.read {
			silent = silence{read: read, since: s.Finished, isFirst: !known}
		}
		silent.polls++
		silences[b.ID] = silent
		switch {
		case silent.polls > maxSilentPolls && s.Finished.Sub(silent.since) >= maxSilence:
			found.Unprobed = append(found.Unprobed, b.ID)
		case silent.isFirst:
			found.IsStarting = true
		}
	}
	found.IsStarting = found.IsStarting || len(silences) == 0
	p.silences = silences
	return found
}
