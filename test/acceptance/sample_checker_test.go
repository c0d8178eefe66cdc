//go:build cluster

package acceptance

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"
)

// stateChecker takes a sample every 200 ms and compares it with the recorded state.
type stateChecker struct {
	t        *testing.T
	p        *program
	recorder *stateRecorder
	cancel   context.CancelFunc
	done     chan struct{}
	mu       sync.Mutex // guards samples until done is closed
	samples  []samples
	dead     map[int][]interval // when each broker's process was not running
	// lag is the maximum difference between brokers' metadata, if evenkeel or the recorder reads
	// it.
	lag time.Duration
}

type interval struct{ from, to time.Time }

// startChecker starts taking samples.
func startChecker(t *testing.T, p *program, recorder *stateRecorder) *stateChecker {
	ctx, cancel := context.WithCancel(context.Background())
	j := &stateChecker{t: t, p: p, recorder: recorder, cancel: cancel, done: make(chan struct{}), dead: map[int][]interval{}}
	go func() {
		defer close(j.done)
		for ctx.Err() == nil {
			if s, err := p.scrape(); err == nil {
				j.mu.Lock()
				j.samples = append(j.samples, s)
				j.mu.Unlock()
			} else {
				t.Errorf("scrape: %v", err)
			}
			time.Sleep(200 * time.Millisecond)
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-j.done
	})
	return j
}

// killed is called after a broker was killed, and starting before it is started again.
func (j *stateChecker) killed(broker int) {
	j.dead[broker] = append(j.dead[broker], interval{from: time.Now()})
}

func (j *stateChecker) starting(broker int) {
	j.t.Helper()
	j.awaitSamples()
	j.dead[broker][len(j.dead[broker])-1].to = time.Now()
}

// awaitSamples waits until the current state has been sampled often enough, however soon the test would go on.
func (j *stateChecker) awaitSamples() {
	j.t.Helper()
	since := time.Now().Add(clockSlack)
	waitFor(j.t, "samples of new polls", time.Minute, func() error {
		j.mu.Lock()
		defer j.mu.Unlock()
		count := 0
		for _, s := range j.samples {
			if started, _ := pollTime(s); started.After(since) {
				count++
			}
		}
		if count < 10 {
			return fmt.Errorf("there are %d", count)
		}
		return nil
	})
}

// restarted is called instead if the exact time of the outage is unknown. The broker's state is
// not checked afterwards.
func (j *stateChecker) restarted(broker int) {
	now := time.Now()
	j.dead[broker] = append(j.dead[broker], interval{from: now, to: now})
}

// clockSlack is the tolerance for clock differences between two processes and for timestamps in
// milliseconds.
const clockSlack = 20 * time.Millisecond

// finish stops sampling and checks all samples: each value must have been correct at some time
// during the sample's poll. Each series in often must have been compared at least least times, in
// at least half as many polls.
func (j *stateChecker) finish(minCount int, often ...string) {
	j.t.Helper()
	j.awaitSamples()
	j.cancel()
	<-j.done
	j.recorder.stop()
	compared := map[string]int{}
	polls := map[float64]bool{}
	for _, s := range j.samples {
		finished, found := s.values["evenkeel_poll_timestamp_seconds"]
		if !found {
			continue // before the end of the first poll
		}
		polls[finished] = true
		from, to := pollTime(s)
		from = from.Add(-clockSlack)
		to = to.Add(clockSlack)
		for _, lie := range s.mismatches(j.recorder.possible(j.window(from, to)), compared) {
			j.t.Errorf("%v: %s between %v and %v", s.at, lie, from, to)
		}
		j.checkUp(s, from, to, compared)
	}
	if len(polls) < minCount/2 {
		j.t.Errorf("only %d polls were sampled", len(polls))
	}
	for _, series := range often {
		if compared[series] < minCount {
			j.t.Errorf("%s was compared only %d times", series, compared[series])
		}
	}
}

// window returns the time in which the values of a poll must have been true. A broker that stalls has old metadata
// for that long, and delays a poll, so the window includes the slow polls that it touches.
func (j *stateChecker) window(from, to time.Time) (time.Time, time.Time) {
	if j.lag == 0 {
		return from, to
	}
	const longestStall = 10 * time.Second
	var before, after time.Duration
	for _, s := range j.samples {
		started, ended := pollTime(s)
		isSlow := ended.Sub(started) > j.lag
		if isSlow && ended.After(from.Add(-j.lag)) && started.Before(to.Add(j.lag)) {
			before = max(before, from.Sub(started))
			after = max(after, ended.Sub(to))
		}
	}
	return from.Add(-j.lag - min(before, longestStall)), to.Add(j.lag + min(after, longestStall))
}

// mismatches returns the series whose values are not among the possible ones. It counts the
// comparisons in compared.
func (s samples) mismatches(possible map[string][]float64, compared map[string]int) (mismatched []string) {
	for series, values := range possible {
		got, there := s.values[series]
		if !there {
			continue // absent series are not compared
		}
		compared[series]++
		right := slices.Contains(values, got)
		if countSeries[series] {
			right = got >= slices.Min(values) && got <= slices.Max(values)
		}
		if !right {
			mismatched = append(mismatched, fmt.Sprintf("%s is %v, true was %v", series, got, values))
		}
	}
	return mismatched
}

// checkUp checks that a killed broker is never reported as up. A running broker may be reported as
// down on a busy machine, but only because of a timeout.
func (j *stateChecker) checkUp(s samples, from, to time.Time, compared map[string]int) {
	for id := range maxBrokers {
		series := brokerSeries("kafka_broker_up", id)
		up, there := s.values[series]
		if !there {
			continue
		}
		dead := false
		doubtful := false
		for _, gap := range j.dead[id] {
			dead = dead || from.After(gap.from) && to.Before(gap.to)
			doubtful = doubtful || to.After(gap.from.Add(-time.Second)) // after the kill, its registration may still exist
		}
		switch {
		case dead:
			compared[series]++
			if up != 0 {
				j.t.Errorf("%v: %s is %v, but the process was not running", s.at, series, up)
			}
		case !doubtful:
			compared[series]++
			if slow := fmt.Sprintf(`kafka_broker_status{broker="%d",status="timeout"}`, id); up != 1 && s.values[slow] != 1 {
				j.t.Errorf("%v: %s is %v, but the broker was always running", s.at, series, up)
			}
		}
	}
}
