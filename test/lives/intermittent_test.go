package lives

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

const (
	// intermittently is followed by a colon and by any step that has an undo.
	intermittently   = "for about PRESENT and then not for ABSENT"
	endIntermittence = "end the intermittent faults"
)

var intermittentSteps = []step{
	{text: endIntermittence, do: func(l *life, _ arguments) { l.endIntermittence() }},
}

// intermittence is a fault that comes and goes while the other steps are played.
type intermittence struct {
	// lines, steps and periods are those for the fault and for its end.
	lines   [2]string
	steps   [2]*step
	periods [2]time.Duration
	random  *rand.Rand
	// turn is the index of the next line, which is due at next.
	turn int
	next time.Time
}

// intermittentStep returns the step for a line such as "for about 45s and then not for 30s: stop voter 1", or nil.
func intermittentStep(line string) *step {
	prefix, faultLine, _ := strings.Cut(line, ": ")
	timing := (&step{text: intermittently}).match(prefix)
	if timing == nil {
		return nil
	}
	fault := findStep(faultLine)
	if fault == nil || fault.undo == "" {
		return nil
	}
	return &step{text: line, do: func(l *life, _ arguments) {
		random := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(line))), 0))
		undoLine := fill(random, fault.undo, fault.match(faultLine))
		i := &intermittence{
			lines:   [2]string{faultLine, undoLine},
			steps:   [2]*step{fault, findStep(undoLine)},
			periods: [2]time.Duration{timing.duration("PRESENT"), timing.duration("ABSENT")},
			random:  random,
		}
		l.intermittent = append(l.intermittent, i)
		l.toggle(i)
	}}
}

// toggle starts or ends the fault. Each period varies by a fifth.
func (l *life) toggle(i *intermittence) {
	line := i.lines[i.turn]
	s := i.steps[i.turn]
	period := time.Duration(float64(i.periods[i.turn]) * (0.8 + 0.4*i.random.Float64()))
	i.next = time.Now().Add(period)
	i.turn = 1 - i.turn
	l.tracef("INTERMITTENT %s", line)
	s.do(l, s.match(line))
}

func (l *life) endIntermittence() {
	all := l.intermittent
	l.intermittent = nil
	for _, i := range all {
		if i.turn == 1 {
			l.toggle(i)
		}
	}
}

// scheduledChange happens once, while the other steps are played.
type scheduledChange struct {
	at time.Time
	do func()
}

// scheduledStep returns the step for a line such as "in 40s: stop broker 1", or nil.
func scheduledStep(line string) *step {
	prefix, later, _ := strings.Cut(line, ": ")
	timing := (&step{text: "in DURATION"}).match(prefix)
	if timing == nil || findStep(later) == nil {
		return nil
	}
	return &step{text: line, do: func(l *life, _ arguments) {
		l.schedule(timing.duration("DURATION"), func() { l.play(later) })
	}}
}

func (l *life) schedule(in time.Duration, do func()) {
	l.scheduled = append(l.scheduled, scheduledChange{at: time.Now().Add(in), do: do})
}

// nextEvent returns when the cluster next advances or changes without a step, and what happens then.
func (l *life) nextEvent() (at time.Time, happen func()) {
	at = l.nextMinute
	happen = l.endMinute
	for _, i := range l.intermittent {
		if i.next.Before(at) {
			at = i.next
			happen = func() { l.toggle(i) }
		}
	}
	for i, change := range l.scheduled {
		if change.at.Before(at) {
			at = change.at
			happen = func() {
				l.scheduled = slices.Delete(l.scheduled, i, i+1)
				change.do()
			}
		}
	}
	return at, happen
}

// planIntermittence returns steps in which a random fault comes and goes with random periods.
func planIntermittence(random *rand.Rand) []string {
	faults := slices.Concat(brokerSteps, brokerSteps, quorumSteps, quorumSteps, outageSteps, requestSteps, networkSteps, denialSteps, groupSteps)
	faults = slices.DeleteFunc(faults, func(s step) bool { return s.undo == "" })
	present := time.Duration(20+random.IntN(choose(random, []int{60, 280, 600}))) * time.Second
	absent := (10*time.Second + time.Duration(random.Float64()*choose(random, []float64{0.3, 0.3, 3})*float64(present))).Round(time.Second)
	line := fmt.Sprint(intermittently, ": ", choose(random, faults).text)
	return []string{
		choose(random, []string{"poll every 15s", "poll every 15s", "poll every 1m"}),
		fill(random, line, arguments{"PRESENT": present.String(), "ABSENT": absent.String()}),
		choose(random, []string{"wait 12m", "wait 25m"}),
		choose(random, []string{"restart evenkeel", "kill and start evenkeel", "run check --restart"}),
		choose(random, []string{"wait 6m", "wait 25m", "wait 40m"}),
	}
}
