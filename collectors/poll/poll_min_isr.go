package poll

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// minISRDefault is min.insync.replicas of one broker. Brokers differ while a change is being rolled out.
type minISRDefault struct {
	// value is 0 if it is unknown.
	value int
	read  time.Time
	// err is the error of the last request.
	err error
}

// readMinISRDefaults sets the minimum ISR of the topics that inherit it from their leaders.
func (r *pollState) readMinISRDefaults(ctx context.Context, metadata *cluster.TopicMetadata) (faults []cluster.Fault) {
	var inheriting []*cluster.Topic
	for i := range metadata.Topics {
		if t := &metadata.Topics[i]; r.reader.configs[t.Name].inheritsMinISR {
			inheriting = append(inheriting, t)
		}
	}
	if len(inheriting) == 0 {
		r.reader.minISRDefaults = nil
		return nil
	}
	r.refreshMinISRDefaults(ctx, metadata, inheriting[r.reader.polls%len(inheriting)].Name)
	byBroker := map[int32]int{}
	for id, known := range r.reader.minISRDefaults {
		r.Broker(id).MinISRUnknown = known.value == 0
		if known.value > 0 {
			byBroker[id] = known.value
			r.HasOutdatedConfigs = r.HasOutdatedConfigs || known.read.Before(r.reader.configsDue)
		}
		if known.err != nil {
			faults = append(faults, brokerFault(id, known.err))
		}
	}
	values := slices.Compact(slices.Sorted(maps.Values(byBroker)))
	for _, t := range inheriting {
		if len(values) > 0 {
			t.MinISR = slices.Max(values)
		}
		if len(values) > 1 {
			t.MinISRByBroker = byBroker
		}
	}
	return faults
}

// refreshMinISRDefaults asks each broker for one topic that inherits the value, which needs no ACL on the cluster. It
// forgets brokers that do not answer, because they may restart with another value.
func (r *pollState) refreshMinISRDefaults(ctx context.Context, metadata *cluster.TopicMetadata, topic string) {
	// A broker that cannot reach ZooKeeper would block one of its threads for each request.
	mayAsk := !r.mayBlockBroker(metadata) && r.MetadataDoubt() == "" && ctx.Err() == nil
	known := map[int32]*minISRDefault{}
	rejectsWrites := map[int32]bool{}
	for t, p := range r.underMinISR {
		if r.reader.configs[t.Name].inheritsMinISR {
			rejectsWrites[p.Leader] = true
		}
	}
	var due []kafka.Node
	for _, n := range r.answeringWith(func(i kafka.Identity) bool { return i.Configs }) {
		known[n.ID] = cmp.Or(r.reader.minISRDefaults[n.ID], &minISRDefault{})
		read := known[n.ID].read
		isOld := r.Started.Sub(read) >= maxConfigAge || read.Before(r.reader.configsDue) || rejectsWrites[n.ID]
		if mayAsk && isOld {
			due = append(due, n)
		}
	}
	r.reader.minISRDefaults = known
	errs := concurrently(due, func(_ int, n kafka.Node) error {
		reported, _, err := r.reader.brokers.TopicConfigs(ctx, n, []string{topic}, minISRKey)
		known[n.ID].err = err
		if value, _ := strconv.Atoi(reported[topic][kafka.InheritedMinISRKey]); value > 0 {
			*known[n.ID] = minISRDefault{value: value, read: r.Started}
		}
		return err
	})
	lacksZooKeeper := r.Mode == cluster.ModeZooKeeper && r.reader.registry == nil
	if i := slices.IndexFunc(errs, isTimeout); i >= 0 && lacksZooKeeper {
		r.reader.configTimeouts.Record(time.Now(), errs[i], configPause)
	}
}
