package lives

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing/synctest"
	"time"
)

const (
	shrinksTotal     = "kafka_isr_shrinks_total"
	stallsTotal      = "kafka_replication_stalls_total"
	truncationsTotal = "kafka_log_truncations_total"
	uncleanTotal     = "kafka_unclean_leader_elections_total"

	// A leader drops a follower between minStall and maxStall after it was last caught up.
	minStall = 30 * time.Second
	maxStall = 45 * time.Second
)

// addShortEvents gives a quarter of the lives stalls, and a quarter a lost tail. Half of these come first, where no
// other fault hides them. It leaves the other steps as they are.
func addShortEvents(seed uint64, steps []string) []string {
	random := rand.New(rand.NewPCG(seed, 11))
	for _, plan := range []func(*rand.Rand) []string{planStalls, planLostTail} {
		if random.IntN(4) == 0 {
			steps = slices.Insert(steps, random.IntN(2)*random.IntN(len(steps)), plan(random)...)
		}
	}
	return steps
}

func planStalls(random *rand.Rand) []string {
	steps := []string{choose(random, []string{"poll every 15s", "poll every 15s", "poll every 1m"}), "wait 2m"}
	text := choose(random, stallSteps).text
	id := fmt.Sprint(random.IntN(3))
	for range 3 + random.IntN(3) {
		stall := minStall + time.Duration(random.Int64N(int64(maxStall-minStall))).Round(time.Second)
		steps = append(steps, randomPhase(random), fill(random, text, arguments{"BROKER": id, "STALL": stall.String()}))
		pause := choose(random, []string{"wait 1s", "wait 1m", "wait 3m", "restart evenkeel; wait 2m"})
		steps = append(steps, strings.Split(pause, "; ")...)
	}
	return append(steps, "poll every 1m", "wait 6m")
}

func planLostTail(random *rand.Rand) []string {
	return []string{
		randomPhase(random),
		fill(random, choose(random, lostTailSteps).text, arguments{}),
		choose(random, []string{"wait 1m", "restart evenkeel"}),
		"wait 6m",
	}
}

func randomPhase(random *rand.Rand) string { return fmt.Sprintf("wait %dms", random.IntN(60_000)) }

func brokerSeries(name string, b *broker) series {
	return series(fmt.Sprintf(`%s{kafka_cluster="prod",broker="%d"}`, name, b.ID))
}

// checkCounters checks that evenkeel has not counted more than has happened in the whole life.
func (l *life) checkCounters(all map[series]float64) {
	most := map[series]int{uncleanTotal + `{kafka_cluster="prod"}`: len(l.truth.truncations)}
	for _, b := range l.Brokers {
		most[brokerSeries(shrinksTotal, b)] = b.Shrinks + l.truth.hiddenReturns[b.ID]
		most[brokerSeries(stallsTotal, b)] = len(l.truth.stalls.asFollower[b.ID])
	}
	var messages int64
	truncations := map[string]int{}
	for _, lost := range l.truth.truncations {
		messages += lost.end - lost.start
		truncations[lost.partition.Topic.Name]++
	}
	for name := range l.Topics {
		most[series(fmt.Sprintf(`%s{kafka_cluster="prod",topic=%q}`, truncationsTotal, name))] = truncations[name]
	}
	for s, limit := range most {
		if all[s] > float64(limit) {
			l.violate("too high "+s.name(), "%s is %v, want at most %d", s, all[s], limit)
		}
	}
	if said := l.lostMessages(); said > messages {
		l.violate("too many lost messages", "evenkeel reports at least %d, but %d were lost", said, messages)
	}
}

// observeView notes since when evenkeel gets all responses about all partitions.
func (t *truth) observeView() {
	isHidden := func(b *broker) bool { return !b.IsReachable() && t.hasReplicas(b) }
	isClear := !t.isObstructed() && len(t.Failures) == 0 && t.settings.excludedTopic == nothing
	t.clearSince = since(t.clearSince, isClear && !slices.ContainsFunc(t.Brokers, isHidden))
}

// isClearSince reports whether one process has got all responses since the poll before some time.
func (t *truth) isClearSince(at time.Time) bool {
	poll := at.Add(-t.settings.interval)
	return !t.clearSince.IsZero() && t.clearSince.Before(poll) && t.restarted.Before(poll)
}

// measurement compares the counters before and after a step.
type measurement struct {
	life   *life
	began  time.Time
	before map[series]float64
	after  map[series]float64
	// isAlone is true if nothing else moves the counters or hides the step.
	isAlone bool
	// isRestarted is true if the counters have started again from zero.
	isRestarted bool
}

func (l *life) beginMeasurement() *measurement {
	// Earlier steps must have been counted.
	l.awaitPoll()
	m := &measurement{life: l, began: time.Now(), before: l.parseMetrics(l.evenkeel.get("/metrics"))}
	l.Lock()
	defer l.Unlock()
	m.isAlone = l.truth.isClearSince(m.began) && len(l.intermittent) == 0 && l.truth.isReplicating()
	return m
}

// isReplicating reports whether all replicas are in sync, and will stay so.
func (t *truth) isReplicating() bool {
	for p := range t.Partitions() {
		fails := func(id int32) bool { return t.Brokers[id].Lags || t.IsCut(p, t.Brokers[id]) }
		if len(p.ISR) < len(p.Replicas) || t.IsUnderMinISR(p) || slices.ContainsFunc(p.Replicas, fails) {
			return false
		}
	}
	return true
}

// endMeasurement waits for a poll, and reports whether the step alone accounts for the difference.
func (l *life) endMeasurement(m *measurement) bool {
	l.awaitPoll()
	m.after = l.parseMetrics(l.evenkeel.get("/metrics"))
	l.Lock()
	defer l.Unlock()
	return m.isAlone && l.ElectionRequested.Before(m.began)
}

func (l *life) awaitPoll() {
	l.waitExactly(l.settings.interval + 2*time.Second)
	synctest.Wait()
}

// expect checks by how much a counter has risen.
func (m *measurement) expect(s series, least, most float64) {
	rise := m.after[s]
	if !m.isRestarted {
		rise -= m.before[s]
	}
	if rise < least || rise > most {
		m.life.violate("wrong rise of "+s.name(), "%s has risen by %v, want %v to %v", s, rise, least, most)
	}
	if least > 0 {
		m.life.demanded[s.name()] = true
	}
}
