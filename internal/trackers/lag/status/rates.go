package status

import (
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

const (
	// usualRatePeriod is roughly how far back the usual rate of a partition looks.
	usualRatePeriod = time.Hour
	// A rate has changed once it differs from the usual one by changeFactor, and until it is within settledFactor. The
	// gap between the two keeps the diagnosis from flapping.
	changeFactor  = 2
	settledFactor = 1.5
)

// usualRate is the messages per second in a partition while the group kept up, so it applies to both producers and
// consumers. It does not change while the group is behind.
type usualRate struct {
	perSecond float32
	// seconds is how much time the average covers.
	seconds uint16
	// keptUp is true if the previous commit left only recent messages unread.
	keptUp bool
}

// observe adds a commit that has advanced by some messages, after a gap since the previous commit.
func (u *usualRate) observe(messages int64, gap time.Duration, keepsUp bool) {
	if u.keptUp && keepsUp && messages >= 0 && gap > 0 {
		seconds := min(float64(u.seconds)+gap.Seconds(), usualRatePeriod.Seconds())
		weight := min(gap.Seconds()/seconds, 1)
		u.perSecond += float32(weight * (float64(messages)/gap.Seconds() - float64(u.perSecond)))
		u.seconds = uint16(seconds)
	}
	u.keptUp = keepsUp
}

// slowRates contains the total messages per second in the slow partitions of a group.
type slowRates struct {
	written, read, usual float64
	// isUnknown applies to written and read, and usualUnknown to usual.
	isUnknown, usualUnknown bool
}

// rateChange says which side has made a group slow.
type rateChange struct{ slowerConsumers, fasterProducers bool }

// add adds the rates of a slow partition.
func (r *slowRates) add(g *Input, w observation, usual usualRate, checkpoints []window.Point) {
	if len(checkpoints) > 1 {
		w.Checkpoints = checkpoints
	}
	r.written += max(w.Rate(func(p window.Point) int64 { return p.End }), 0)
	r.read += max(w.Rate(func(p window.Point) int64 { return p.Committed }), 0)
	r.usual += float64(usual.perSecond)
	// A single commit may cover much more time than the window.
	r.isUnknown = r.isUnknown || w.Checkpoints == nil && w.CountCommits() < 2
	// A commit that skips deleted messages does not show how fast the consumers are.
	r.isUnknown = r.isUnknown || g.Now.Sub(g.LostAt) <= g.WindowLength()
	// Neither do commits that return to where the group was before a reset.
	r.isUnknown = r.isUnknown || w.hasMovedBack()
	r.usualUnknown = r.usualUnknown || float64(usual.seconds) < min(2*g.WindowLength(), usualRatePeriod).Seconds()
}

// compare returns which side has changed. The result of the previous poll is last.
func (r *slowRates) compare(last rateChange) rateChange {
	if r.isUnknown || r.usualUnknown {
		return rateChange{}
	}
	return rateChange{
		slowerConsumers: exceeds(r.usual, r.read, last.slowerConsumers),
		fasterProducers: exceeds(r.written, r.usual, last.fasterProducers),
	}
}

func exceeds(high, low float64, didBefore bool) bool {
	if didBefore {
		return high > settledFactor*low
	}
	return high > changeFactor*low
}

// describe returns the rates and the side that has changed, as the end of a sentence.
func (r *slowRates) describe(change rateChange) string {
	text := fmt.Sprintf("; producers are writing %s to the slow partitions, and consumers are reading %s", humanize.MessageRate(r.written), humanize.MessageRate(r.read))
	if change == (rateChange{}) {
		return text
	}
	return text + "; " + change.String() + " from " + humanize.MessageRate(r.usual)
}

func (c rateChange) String() string {
	switch {
	case c.slowerConsumers && c.fasterProducers:
		return "the producers have sped up and the consumers have slowed down"
	case c.slowerConsumers:
		return "the consumers have slowed down"
	case c.fasterProducers:
		return "the producers have sped up"
	default:
		return ""
	}
}

// totalRates adds up the rates in the partitions of a group.
type totalRates struct {
	sum       cluster.GroupRates
	isUnknown bool
}

func (r *totalRates) add(g *Input, from, to window.Point) {
	took := to.At - from.At
	if took < g.Interval/2 || to.Committed < from.Committed || to.End < from.End {
		r.isUnknown = true
		return
	}
	r.sum.Written += float64(to.End-from.End) / took.Seconds()
	r.sum.Committed += float64(to.Committed-from.Committed) / took.Seconds()
}

// result returns nil if the rates are unknown.
func (r *totalRates) result(g *Input) *cluster.GroupRates {
	if r.isUnknown || !g.isComplete() || g.HasNothingToRead {
		return nil
	}
	// A commit that skips deleted messages does not show how fast the consumers are.
	if g.Now.Sub(g.LostAt) <= g.WindowLength() {
		return nil
	}
	return new(r.sum)
}

// ratePeriod returns the observations between which the rates of a partition are measured. They are equal if there are
// too few.
func ratePeriod(g *Input, p *commits.Partition, checkpoints []window.Point, isBetweenCommits bool) (from, to window.Point) {
	from, to = g.RatePeriod(p)
	isIdle := from.Committed == to.End
	switch {
	case isIdle, !isBetweenCommits:
		return from, to
	case len(checkpoints) < 2:
		return to, to
	case g.Elapsed-checkpoints[len(checkpoints)-1].At > 2*window.LongestGap(checkpoints):
		// The partition has been idle since these checkpoints.
		return from, to
	default:
		// With rare commits, the window has either none, or one that covers more than the window.
		return checkpoints[0], checkpoints[len(checkpoints)-1]
	}
}
