package incidents

import (
	"cmp"
	"slices"
	"time"
)

const (
	// minJump is the time between two polls above which the clock may be wrong. A long downtime looks the same.
	minJump = 2 * 24 * time.Hour
	// clockTrial is how long the clock must have run without a jump before anything expires.
	clockTrial = 7 * 24 * time.Hour
)

// noteJump records a jump of the clock. If it undoes the previous one, the record continues from the poll before that.
func (p *pass) noteJump() {
	distance := p.now.Sub(p.LastPoll).Abs()
	if p.LastPoll.IsZero() || distance <= minJump {
		return
	}
	before := p.LastJump.From
	p.LastJump = Gap{From: p.LastPoll, To: p.now}
	p.change(saveNow)
	if before.IsZero() || p.now.Before(before) || p.now.Sub(before) >= distance {
		return
	}
	p.LastPoll = before
	p.LastJump.From = before
	// A downtime that ends in the future was the clock's jump ahead.
	isFalse := func(g Gap) bool { return g.To.After(p.now) }
	p.Downtimes = slices.DeleteFunc(p.Downtimes, isFalse)
	for _, in := range p.live {
		in.Gaps = slices.DeleteFunc(in.Gaps, isFalse)
	}
}

func (r *Record) trustsClock(now time.Time) bool {
	return now.Sub(cmp.Or(r.LastJump.To, r.Since)) >= clockTrial
}

// HasExpired reports whether something from a time is too old to keep, according to the polls of this record.
func (r *Record) HasExpired(at time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hasPolled && r.trustsClock(r.LastPoll) && r.LastPoll.Sub(at) > Retention
}
