package lives

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/alerts/incidents"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// lostInCrash is how much of the totals a kill may cost.
const lostInCrash = 5 * time.Minute

// totalsTruth contains the bounds of the summary since evenkeel last lost its state file.
type totalsTruth struct {
	observed time.Time
	kills    int
	// earlierRestarts were before the state file was lost.
	earlierRestarts int

	running   trueTime
	outage    trueTime
	available trueTime
}

// trueTime contains bounds for how long evenkeel has found a condition.
type trueTime struct {
	least time.Duration
	most  time.Duration
	// certainSince is zero unless evenkeel must find the condition, and possibleUntil is when it last may have.
	certainSince  time.Time
	isPossible    bool
	possibleUntil time.Time
}

// advance counts the time since the last observation. evenkeel may need some time to notice a change.
func (b *trueTime) advance(elapsed, delay time.Duration) {
	if !b.certainSince.IsZero() {
		b.least += min(max(time.Since(b.certainSince)-delay, 0), elapsed)
	}
	if b.isPossible {
		b.possibleUntil = time.Now()
	}
	b.most += elapsed - min(max(time.Since(b.possibleUntil)-delay, 0), elapsed)
}

func (b *trueTime) set(isCertain, isPossible bool) {
	b.isPossible = isPossible
	if !isCertain {
		b.certainSince = time.Time{}
	} else if b.certainSince.IsZero() {
		b.certainSince = time.Now()
	}
}

// observeTotals adds up how long clients could and could not write.
func (t *truth) observeTotals() {
	totals := &t.totals
	if !totals.observed.IsZero() && !t.isUnwatched {
		elapsed := time.Since(totals.observed)
		totals.running.advance(elapsed, 0)
		totals.outage.advance(elapsed, t.twoPolls())
		totals.available.advance(elapsed, t.twoPolls())
	}
	totals.observed = time.Now()

	// A leader that has stopped may look registered for a while, and a former config may still be in use.
	mayFail := !slices.ContainsFunc(t.Brokers, (*broker).IsReachable)
	isOffline := false
	rejectsWrites := false
	isInSync := true
	for p := range t.Partitions() {
		mayFail = mayFail || !t.HasLeader(p) || t.IsUnderMinISR(p) || t.seemsUnderMinISR(p)
		if !mayFail && !t.HasController() {
			mayFail = !t.Brokers[p.Leader].IsReachable()
		}
		isOffline = isOffline || p.Leader == cluster.NoLeader
		rejectsWrites = rejectsWrites || t.IsUnderMinISR(p)
		isInSync = isInSync && len(p.ISR) == len(p.Replicas)
	}
	seesAll := !t.isObstructed() && len(t.Failures) == 0 && t.settings.excludedTopic == nothing
	isClear := seesAll && !t.isUnwatched && t.HasController() && t.showsReplicas()
	knowsConfigs := !t.hides(underMinISR) && time.Since(t.reconfigured) > settingsAge
	showsRejection := rejectsWrites && knowsConfigs
	showsFailure := isOffline || showsRejection
	mustFail := isClear && showsFailure
	isHealthy := isClear && !mayFail && isInSync && !t.clearSince.IsZero()
	totals.running.set(true, true)
	totals.outage.set(mustFail, mayFail)
	totals.available.set(isHealthy, !mustFail)
}

// twoPolls includes their timeouts.
func (t *truth) twoPolls() time.Duration { return 2 * (t.settings.interval + 10*time.Second) }

func (l *life) summary() (sum api.Totals) {
	name := watcherOf(l.evenkeel.exporter).Config.Name
	l.evenkeel.must(json.Unmarshal([]byte(l.evenkeel.get("/api/v1/clusters/"+name+"/summary")), &sum))
	return sum
}

// checkTotals compares the summary with the truth.
func (l *life) checkTotals() {
	l.truth.observeTotals()
	truth := &l.truth.totals
	sum := l.summary()
	// The last poll of each process does not count, and the truth sees a downtime only to the minute.
	margin := time.Duration(1+len(l.restarts)-truth.earlierRestarts) * max(l.truth.twoPolls(), time.Minute)
	check := func(what string, seconds int64, want trueTime) {
		got := time.Duration(seconds) * time.Second
		if got < want.least-margin-time.Duration(truth.kills)*lostInCrash || got > want.most+margin {
			l.violate("wrong total of "+what, "the summary has %s, and the truth between %s and %s", got, want.least, want.most)
		}
	}
	a := sum.Availability
	check("recorded time", sum.RecordedSeconds, truth.running)
	check("outage time", a.OutageSeconds, truth.outage)
	check("available time", a.WatchedSeconds-a.OutageSeconds, truth.available)
	if truth.outage.most == 0 && a.OutageSeconds > 0 {
		l.violate("an outage without a cause", "%+v", *a)
	}
	if rest := sum.To.Sub(sum.From) - time.Duration(a.WatchedSeconds+a.UnwatchedSeconds)*time.Second; rest.Abs() > 2*time.Second {
		l.violate("watched and unwatched time do not add up", "%s are missing in %+v", rest, *a)
	}
	if truth.outage.least > margin {
		l.explained["the outage time in the summary"] = true
	}
}

// checkAlertCounts compares the summary with the alerts of the incidents, which match those that were sent.
func (l *life) checkAlertCounts(all []*incidents.Incident) {
	fired := map[string]int{}
	for _, in := range all {
		for _, a := range in.Alerts {
			if a.Test == "" {
				fired[a.Name]++
			}
		}
	}
	for _, a := range l.summary().Alerts {
		fired[a.Name] -= a.Fired
	}
	for name, missing := range fired {
		if missing != 0 {
			l.violate("wrong count of "+name, "the summary is off by %d", -missing)
		}
	}
}

// expectTotal returns a step that compares a time in the summary with the one that a case has played.
func expectTotal(what string, seconds func(api.Totals) int64) step {
	return expect("about DURATION of "+what+" in the summary", func(l *life, a arguments) bool {
		got := time.Duration(seconds(l.summary())) * time.Second
		want, _ := time.ParseDuration(a["DURATION"])
		l.tracef("the summary has %s of %s", got, what)
		return (got - want).Abs() <= l.truth.twoPolls()
	})
}

func outageTime(sum api.Totals) int64 { return sum.Availability.OutageSeconds }

func ownLag(sum api.Totals) (seconds int64) {
	for _, o := range sum.Owners {
		seconds += o.OwnSeconds
	}
	return seconds
}

func lagInOutage(sum api.Totals) (seconds int64) {
	for _, o := range sum.Owners {
		seconds += o.InOutageSeconds
	}
	return seconds
}
