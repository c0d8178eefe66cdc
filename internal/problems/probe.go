package problems

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// checkWrites adds the brokers that accept no records of the probe, or accept them slowly. Those that do not
// respond are problems themselves.
func (d *detector) checkWrites() {
	var slow []int32
	slowest := time.Duration(0)
	for i := range d.snapshot.Brokers {
		b := &d.snapshot.Brokers[i]
		switch {
		case b.IsDown():
		case b.EndToEnd == nil || !b.Probe.Answered():
			d.unchecked.add(cluster.KindWrites.OfBroker(b.ID), cluster.KeySlowWrites)
		case b.AcceptsNothing():
			d.addHangingBroker(b)
		case b.EndToEnd.AckTime > 0 && d.alerts.exceeds("KafkaWritesSlow", b.EndToEnd.AckTime.Seconds()):
			slow = append(slow, b.ID)
			slowest = max(slowest, b.EndToEnd.AckTime)
		}
	}
	if len(slow) > 0 {
		d.addSlowWrites(slow, slowest)
	}
}

func (d *detector) addHangingBroker(b *cluster.Broker) {
	p := d.addWithImpact(finding{Problem: cluster.Problem{
		Key: cluster.KindWrites.OfBroker(b.ID), Alert: "KafkaBrokerAcceptsNothing", Subject: fmt.Sprint(b.ID),
		Text:   b.Name() + " accepts no messages",
		Reason: "its disk may hang",
		Action: "Check the disks of the broker, and its log.",
	}})
	p.Advise(d.checkRestart(b.ID), cluster.Step{Text: "Restart it, so that other brokers lead its partitions." + keepData})
	p.Effects = append([]cluster.Effect{{Text: "clients cannot write to the partitions that it leads"}}, p.Effects...)
	p.setCause("rejected", b.EndToEnd.Err)
}

// addSlowWrites adds that writes through some leaders are slow. One slow follower delays all of its leaders.
func (d *detector) addSlowWrites(leaders []int32, slowest time.Duration) {
	through := brokerNames(leaders)
	p := cluster.Problem{
		Key: cluster.KeySlowWrites, Alert: "KafkaWritesSlow",
		Text:   fmt.Sprintf("Writes through %s take %g s", through.brokers(), slowest.Round(10*time.Millisecond).Seconds()),
		Reason: "these brokers or one of their followers are slow",
		Action: "Check the disks, the load and the network of the brokers and their followers.",
	}
	if suspect, ok := d.delaysAll(leaders); ok {
		p.Brokers = []int32{suspect}
		p.Reason = fmt.Sprintf("broker %d is slow", suspect)
		p.Action = "Check the disks, the load and the network of this broker."
	}
	d.add(p).addCondition(p.Alert)
}

// delaysAll returns the broker that has a replica of each partition with slow writes, and of no other. There may be
// none, or several.
func (d *detector) delaysAll(slow []int32) (broker int32, ok bool) {
	if d.snapshot.ProbeTopic == nil {
		return 0, false
	}
	var suspects []int32
	for i := range d.snapshot.Brokers {
		suspects = append(suspects, d.snapshot.Brokers[i].ID)
	}
	for _, p := range d.snapshot.ProbeTopic.Partitions {
		suspects = slices.DeleteFunc(suspects, func(id int32) bool { return p.InISR(id) != slices.Contains(slow, p.Leader) })
	}
	if len(suspects) != 1 {
		return 0, false
	}
	return suspects[0], true
}
