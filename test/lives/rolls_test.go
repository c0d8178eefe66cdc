package lives

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/testutil/simulation"
)

// rollSteps restart the servers one after the other. Each step waits until the cluster is ready for the next server.
var rollSteps = []step{
	{text: "grow to NUMBER brokers", do: onCluster(func(l *life, a arguments) {
		for len(l.Brokers) < a.count("NUMBER") {
			l.AddBroker()
		}
		l.CreateTopic("spread", 2*len(l.Brokers), 3).MinISR = 2
	})},
	{text: "roll the brokers with DOWNTIME of downtime and DURATION of catching up", do: func(l *life, a arguments) {
		for _, b := range l.Brokers {
			l.rollBrokers(a, b)
		}
	}},
	{text: "roll the racks with DOWNTIME of downtime and DURATION of catching up", do: func(l *life, a arguments) {
		racks := make([][]*broker, 3)
		for _, b := range l.Brokers {
			racks[b.ID%3] = append(racks[b.ID%3], b)
		}
		for _, rack := range racks {
			l.rollBrokers(a, rack...)
		}
	}},
	{text: "roll the voters with DOWNTIME of downtime", do: func(l *life, a arguments) {
		for _, q := range []*simulation.Quorum{&l.ZooKeeper, &l.Controllers} {
			for _, v := range q.Voters {
				l.change(func() { l.StopVoter(v) })
				l.waitExactly(a.duration("DOWNTIME"))
				l.change(func() { l.StartVoter(v) })
				l.waitExactly(20 * time.Second)
			}
		}
	}},
}

func (l *life) rollBrokers(a arguments, brokers ...*broker) {
	each := func(do func(*broker)) {
		l.change(func() {
			for _, b := range brokers {
				do(b)
			}
		})
	}
	each(func(b *broker) {
		l.Stop(b)
		b.Lags = true
	})
	l.waitExactly(a.duration("DOWNTIME"))
	each(l.Start)
	l.waitExactly(a.duration("DURATION"))
	each(func(b *broker) { b.Lags = false })
	l.wait(time.Minute)
	l.change(l.electPreferred)
	l.waitExactly(20 * time.Second)
}

// TestRollsAreQuiet keeps a cluster in a transitional state for most of several hours, but never for as long as the
// delay of an alert.
func TestRollsAreQuiet(t *testing.T) {
	const (
		brokers = "roll the brokers with %s of downtime and %s of catching up; "
		racks   = "roll the racks with %s of downtime and %s of catching up; "
		voters  = "roll the voters with %s of downtime; "
	)
	for name, text := range map[string]string{
		"30 brokers catch up slowly": "Kafka 4.4; grow to 30 brokers; wait 2m; " + fmt.Sprintf(brokers, "30s", "4m"),
		"30 brokers twice": "Kafka 2.8; grow to 30 brokers; poll every 15s; wait 2m; " +
			fmt.Sprintf(brokers+brokers, "50s", "10s", "25s", "10s"),
		"30 brokers in the oldest release": "Kafka 0.9; grow to 30 brokers; wait 2m; " + fmt.Sprintf(brokers, "3m", "2m"),
		"three slow brokers twice":         "Kafka 4.4; " + fmt.Sprintf(brokers+brokers, "8m", "3m", "8m", "3m"),
		"racks":                            "Kafka 4.4; grow to 9 brokers; poll every 15s; wait 2m; " + fmt.Sprintf(racks+racks, "100s", "10s", "100s", "10s"),
		"controllers twice":                "Kafka 4.4; poll every 15s; " + fmt.Sprintf(voters+voters, "4m", "4m"),
		"ZooKeeper twice":                  "Kafka 2.8; poll every 15s; " + fmt.Sprintf(voters+voters, "4m", "4m"),
		"upgrade and migration": "Kafka 2.8; grow to 9 brokers; wait 2m; " + fmt.Sprintf(voters, "1m") +
			"upgrade all brokers; elect the preferred leaders; wait 2m; prepare all brokers; elect the preferred leaders; wait 2m; " +
			"start the migration; migrate all brokers; elect the preferred leaders; wait 2m; finalize the migration; " + fmt.Sprintf(voters, "1m"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if v, _ := play(t, scriptOf(t, text+"wait 6m; expect no alert so far")); v != nil {
				t.Error(v)
			}
		})
	}
}
