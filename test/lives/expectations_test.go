package lives

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// expectations are steps of cases. They demand more than the invariants, which must hold in any life.
var expectations = []step{
	{text: "expect a repair of FINDING", do: (*life).expectRepair},
	expect("the alert ALERT", func(l *life, a arguments) bool {
		return slices.ContainsFunc(l.evenkeel.report().alerts(), func(alert string) bool { return alertName(alert) == a["ALERT"] })
	}),
	{text: "expect ALERT throughout DURATION", do: (*life).expectThroughout},
	expect("a demand for ALERT so far", func(l *life, a arguments) bool { return l.demanded[a["ALERT"]] }),
	expectTotal("outage", outageTime),
	expectTotal("own lag", ownLag),
	expectTotal("lag during an outage", lagInOutage),
	expect("a warning", func(l *life, _ arguments) bool { return l.evenkeel.report().verdict == "warning" }),
	expect("one alert", func(l *life, _ arguments) bool { return len(l.evenkeel.report().firing) == 1 }),
	expect("no alert", func(l *life, _ arguments) bool { return len(l.evenkeel.report().firing) == 0 }),
	expect("no alert so far", func(l *life, _ arguments) bool { return len(l.fired) == 0 }),
	expect("an approval for broker BROKER", (*life).approvesRestart),
	expect("a refusal for broker BROKER", func(l *life, a arguments) bool { return !l.approvesRestart(a) }),
	expect("no problem with ALERT so far", func(l *life, a arguments) bool { return !l.reported[a["ALERT"]] }),
	expect("the preferred leaders", func(l *life, _ arguments) bool { return !slices.ContainsFunc(l.Brokers, l.truth.awaitsLeadership) }),
	expect("the preferred leaders except on idle brokers", func(l *life, _ arguments) bool {
		return !slices.ContainsFunc(l.Brokers, func(b *broker) bool { return l.truth.awaitsLeadership(b) && l.truth.showsTrafficFor(b) })
	}),
	expect("NUMBER brokers that must not lead", func(l *life, a arguments) bool {
		published, _ := watcherOf(l.evenkeel.exporter).Current(time.Now())
		mayLead := func(b *broker) bool { return !cluster.IsForbidden(published.Snapshot, cluster.ForbidLeading, b.ID) }
		return len(slices.DeleteFunc(slices.Clone(l.Brokers), mayLead)) == a.count("NUMBER")
	}),
	expect("no election so far", func(l *life, _ arguments) bool { return l.ElectionRequested.IsZero() }),
	expect("no election in the last DURATION", func(l *life, a arguments) bool { return time.Since(l.ElectionRequested) >= a.duration("DURATION") }),
	expect("an election at the announced time", (*life).electsAsAnnounced),
	expect("a yes for broker BROKER", func(l *life, a arguments) bool {
		return mayRoll(pollOnce(l.t, l.Cluster), int32(a.count("BROKER")))
	}),
	expect("the progress of the migration", func(l *life, _ arguments) bool {
		migrated := slices.DeleteFunc(slices.Clone(l.Brokers), (*broker).UsesZooKeeper)
		return strings.Contains(l.evenkeel.get(pages[0]), fmt.Sprintf("migrating: %d of %d brokers", len(migrated), len(l.Brokers)))
	}),
}

// approvesRestart asks the running evenkeel, which knows the past.
func (l *life) approvesRestart(a arguments) bool {
	return l.runCheck(node{broker: l.Brokers[a.count("BROKER")]}).hasSucceeded
}

// electsAsAnnounced waits for the end of what blocks elections, and reports whether the next poll has started one.
func (l *life) electsAsAnnounced(arguments) bool {
	var elections struct{ Clusters [1]api.Rebalance }
	l.evenkeel.must(json.Unmarshal([]byte(l.evenkeel.get("/api/v1/elections")), &elections))
	announced := elections.Clusters[0].NextElection
	l.waitExactly(time.Until(announced) + 2*l.settings.interval)
	return !announced.IsZero() && !l.ElectionRequested.Before(announced)
}

func expect(what string, holds func(*life, arguments) bool) step {
	return step{text: "expect " + what, do: func(l *life, a arguments) {
		synctest.Wait()
		if !holds(l, a) {
			l.violate("expected "+fill(nil, what, a), "%s\nSo far, it has fired %q", l.evenkeel.report(), slices.Sorted(maps.Keys(l.fired)))
		}
	}}
}

func (l *life) expectThroughout(a arguments) {
	for waited := time.Duration(0); waited < a.duration("DURATION") && l.holds(); waited += time.Minute {
		l.wait(time.Minute)
		synctest.Wait()
		said := l.evenkeel.report()
		if !slices.ContainsFunc(said.alerts(), func(alert string) bool { return alertName(alert) == a["ALERT"] }) {
			l.violate("resolved "+a["ALERT"], "%s", said)
		}
	}
}
