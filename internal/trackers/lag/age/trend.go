package age

import (
	"math"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
)

const (
	// precision is 50 for 2%. A level covers that share of the lag.
	precision = 50
	// constantRatio is how many times longer than its tolerance a level must last to be constant, but at most a day.
	// It rules out a change of two minutes a day.
	constantRatio = 720
	// measurementGap is the least time between the two measurements that people get to compare.
	measurementGap = 10 * time.Minute
)

// Trend follows a group's lag in seconds over days, as a series of levels. A window cannot distinguish a lag that
// creeps up from a constant one. The trend is the zero value while the lag is below half of the objective.
type Trend struct {
	// Start is the first level, or the last one that was constant.
	Start Level `json:"start"`
	// Level is the current one, and Previous the one before, or the same at first.
	Previous Level `json:"previous"`
	Level    Level `json:"level"`
	// Earlier is the measurement to show beside the current one. Next replaces it after an hour, or a change by a tenth.
	Earlier Level `json:"earlier,omitzero"`
	Next    Level `json:"next,omitzero"`
}

// Level is a lag in seconds, and when the group reached it.
type Level struct {
	Age time.Duration `json:"age"`
	At  time.Time     `json:"at"`
}

// Tolerance returns by how much a lag may change and still be at the same level.
func Tolerance(age, resolution time.Duration) time.Duration { return max(age/precision, resolution) }

// pace returns by how many seconds per second the lag has changed between two levels.
func pace(from, to Level) float64 {
	return (to.Age - from.Age).Seconds() / max(to.At.Sub(from.At).Seconds(), 1)
}

// Observe sets the earlier measurement of a group, and HasConstantAge.
func (t *Trend) Observe(g *commits.Group) {
	if !g.LagTime.Known() || g.IsLagTimePartial {
		return
	}
	current := Level{Age: g.LagTime.Duration(), At: g.Now}
	tolerance := Tolerance(current.Age, g.Resolution())
	// Crossing the objective is a level too, so that the pace is known by the time that the group is lagging.
	hasCrossed := t.Level == t.Start && t.Level.Age <= g.MaxLag && current.Age > g.MaxLag
	switch {
	case g.MaxLag == 0, current.Age <= g.MaxLag/2:
		*t = Trend{}
		return
	case t.Level.At.IsZero():
		*t = Trend{Start: current, Previous: current, Level: current}
	case (current.Age - t.Level.Age).Abs() > tolerance, hasCrossed:
		t.Previous = t.Level
		t.Level = current
	}
	t.record(current)
	if !g.Verdict.Status.IsReading() || current.Age <= g.MaxLag {
		return
	}
	stayed := g.Now.Sub(t.Level.At)
	// isExplained reports whether the lag may be changing at a pace, although it has not reached another level yet.
	isExplained := func(pace float64) bool { return pace != 0 && math.Abs(pace)*stayed.Seconds() < 3*tolerance.Seconds() }
	recent := pace(t.Previous, t.Level)
	isLong := stayed >= min(constantRatio*tolerance, 24*time.Hour)
	g.HasConstantAge = isLong && !isExplained(recent) && !isExplained(pace(t.Start, t.Level))
	if g.HasConstantAge {
		t.Start = t.Level
		t.Earlier = t.Level
		t.Next = t.Level
	}
	if g.Now.Sub(t.Earlier.At) >= measurementGap {
		g.EarlierLagTime = cluster.AgeOf(t.Earlier.Age)
		g.EarlierLagTimeAt = t.Earlier.At
	}
}

// record keeps a measurement that is old enough to show a change, which takes days if the lag creeps up.
func (t *Trend) record(current Level) {
	switch {
	case t.Next.At.IsZero():
		t.Earlier = current
		t.Next = current
	case current.At.Sub(t.Next.At) >= measurementGap && (current.Age-t.Next.Age).Abs() > current.Age/10:
		t.Earlier = t.Next
		t.Next = current
	case current.At.Sub(t.Next.At) >= time.Hour:
		// The measurement before may be from a short stall.
		t.Earlier = t.Next
	}
}
