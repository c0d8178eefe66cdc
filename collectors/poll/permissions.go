package poll

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// permissionMemory is how long a permission that was taken away counts as a fault. After that, it was intended.
const permissionMemory = 7 * 24 * time.Hour

// markRefused marks the errors and faults of what the user has never been allowed to read. Only a poll without any
// failure shows that all of a source is permitted: a broker that does not answer denies nothing.
func (r *pollState) markRefused() {
	allAnswer := !slices.ContainsFunc(r.Brokers, func(b cluster.Broker) bool { return !b.IsDown() && !b.Probe.Answered() })
	for source, o := range r.Outcomes {
		permitted := r.reader.permitted[source]
		last := permitted.All
		if r.hasData(source) {
			permitted.Some = r.Finished
		} else {
			last = permitted.Some
		}
		if o.Err == nil && len(o.Faults) == 0 && allAnswer {
			permitted.All = r.Finished
		}
		r.reader.permitted[source] = permitted
		if r.Finished.Sub(last) < permissionMemory {
			continue
		}
		if kafka.Reason(o.Err) == cluster.ReasonPermission {
			o.Err = fmt.Errorf("%w: %w", cluster.ErrRefused, o.Err)
		}
		for i := range o.Faults {
			o.Faults[i].Refused = isDenial(o.Faults[i])
		}
		r.Outcomes[source] = o
	}
}

// hasData reports whether the poll has read at least a part of a source.
func (r *pollState) hasData(source cluster.Source) bool {
	if groups, ok := r.Groups.Get(); ok && source == cluster.SourceGroups {
		return slices.ContainsFunc(groups.Groups, func(g cluster.Group) bool { return !g.OffsetsUnknown })
	}
	return r.Outcomes[source].Err == nil
}

func isDenial(f cluster.Fault) bool { return f.Reason == cluster.ReasonPermission }
