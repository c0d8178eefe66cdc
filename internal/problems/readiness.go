package problems

import (
	"errors"
	"slices"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// isKafkasFault reports whether clients get the same error. Polls leave such errors out while they are new. Shards
// without alerts on the cluster report them as their own.
func (d *detector) isKafkasFault(source cluster.Source, err error) bool {
	isForClients := source == cluster.SourceGroups || source == cluster.SourceOffsets
	// Clients do not ask a broker that only lists a group.
	return isForClients && !kafka.HasNoGroup(err) && kafka.IsRetriable(err) && !d.onlyGroups
}

// checkReady adds a broker that keeps answering with errors that should pass.
func (d *detector) checkReady(b *cluster.Broker) {
	for _, source := range []cluster.Source{cluster.SourceGroups, cluster.SourceOffsets} {
		outcome := d.snapshot.Outcomes[source]
		faults := slices.Concat(outcome.Faults, outcome.Passing)
		i := slices.IndexFunc(faults, func(f cluster.Fault) bool {
			return f.Target == cluster.BrokerTarget(b.ID) && d.isKafkasFault(source, f.Err)
		})
		if i < 0 {
			continue
		}
		p := finding{Tolerated: retryPeriod, Problem: cluster.Problem{
			Key:     cluster.KindNotReady.OfBroker(b.ID),
			Text:    b.Name() + " is not serving some partitions that it leads",
			Effects: []cluster.Effect{{Text: "consumers cannot look up offsets for these partitions, and other requests may fail too"}},
			Advice:  advice.Do("check broker log", "Look for the cause of the error in the log of broker %d (server.log).", b.ID),
			Detail:  faults[i].Err.Error(),
		}}
		p.Key.Item = string(source)
		if source == cluster.SourceGroups {
			p.Text = b.Name() + " is not serving some consumer groups that it coordinates"
			p.Effects[0].Text = "consumers cannot join these groups or commit offsets, and their lag is unknown"
		}
		if errors.Is(faults[i].Err, kafka.ErrLoading) {
			p.because("the broker is still loading the groups from "+cluster.OffsetsTopic, cluster.ClaimLoadingGroups)
			p.Advice = advice.Join(
				advice.Do("await loading", "Wait for broker %d to finish loading the groups.", b.ID),
				advice.Do("check log cleaner", "If the offsets topic is large, check that the log cleaner of broker %d is running (log-cleaner.log).", b.ID),
				advice.Warn("keep loading", "If you restart the broker, loading starts over."),
			)
		}
		switch {
		case i < len(outcome.Faults):
			d.addFinding(p)
		case d.snapshot.IsSinglePoll && source == cluster.SourceGroups:
			// A command cannot wait. Offsets are different, because their requests fail whenever a leader moves during a poll.
			d.addFinding(p)
		default:
			d.addEarly(p)
		}
	}
}

func (d *detector) seesReady(p *cluster.Problem) bool {
	id := brokerID(p.Key.Subject)
	b := d.snapshot.Broker(id)
	if b == nil {
		return d.seesRemovals()
	}
	if b.IsDown() {
		return true
	}
	o := d.snapshot.Outcomes[cluster.Source(p.Key.Item)]
	hasFailed := slices.ContainsFunc(slices.Concat(o.Faults, o.Passing), func(f cluster.Fault) bool {
		return f.Target == cluster.BrokerTarget(id) && f.Reason != cluster.ReasonPermission
	})
	return b.Probe.Answered() && o.Err == nil && !hasFailed
}
