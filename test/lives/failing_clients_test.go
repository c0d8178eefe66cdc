package lives

import (
	"time"
)

// failingClientSteps are faults in which clients fail, although no broker stays down.
var failingClientSteps = []step{
	{text: "let broker BROKER refuse to lead", undo: "let broker BROKER lead", do: onBroker(func(_ *life, b *broker) { b.RefusesToLead = true })},
	{text: "let broker BROKER lead", do: onBroker(func(_ *life, b *broker) { b.RefusesToLead = false })},
	{text: "starve broker BROKER of CPU", do: onBroker(func(l *life, b *broker) {
		b.Delay = 1400 * time.Millisecond
		l.truth.starved = b
	})},
}

// observeStarvation demands that the cluster is not called healthy for longer than the slack while a broker is starved.
// The step only slows it down, so a case also freezes it from time to time.
func (t *truth) observeStarvation() {
	b := t.starved
	if b == nil || b.Delay == 0 {
		t.starved = nil
		return
	}
	t.demand(about("writes time out on broker", b.ID), 5*time.Minute,
		about(brokerSlow, b.ID), about("KafkaBrokerFlapping", b.ID), about("KafkaISRFlapping", b.ID))
}
