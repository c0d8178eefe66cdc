package problems

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// maxCatchUp is how long a broker may close its gap without an alert.
	maxCatchUp = 6 * time.Hour
	// maxEstimate keeps the estimate for a nearly stalled copy from overflowing.
	maxEstimate = 365 * 24 * time.Hour
)

// excuseCatchUps makes lagging replicas information while all their brokers are closing their gaps. The finding's Since
// must be the start of its alert, or zero.
func (d *detector) excuseCatchUps(p *finding) {
	s := d.snapshot
	start := cmp.Or(p.Since, s.Finished)
	var closing, excused []int32
	for _, id := range slices.Sorted(maps.Keys(s.History.CatchUps)) {
		c := s.History.CatchUps[id]
		isClosing := s.Finished.Sub(c.Progressed) < cluster.StuckPeriod
		if isClosing {
			closing = append(closing, id)
		}
		switch {
		case isClosing && s.Finished.Sub(c.Since) < maxCatchUp:
			excused = append(excused, id)
		case !c.Progressed.IsZero() && c.Since.Before(start):
			// The time for which the broker was excused counts toward the alert's delay.
			start = c.Since
			p.DelayStart = start
		}
	}
	if len(closing) == 0 || d.impacts.of(cluster.KeyReplicasLag).isCritical() || !d.partitionsKnown() {
		return
	}
	// Sizes are read at different times, so a complete replica that stays outside the ISR may seem to have closed a gap.
	isComplete := func(id int32) bool { return s.History.CatchUps[id].Gap == 0 }
	if len(closing) == len(s.History.CatchUps) && !slices.ContainsFunc(closing, isComplete) {
		d.explainCatchUps(p, closing)
	}
	if len(excused) == len(s.History.CatchUps) {
		p.Severity = cluster.SeverityInfo
	}
	// A broker that falls behind during the long copy of another one has the usual time to catch up.
	p.DelayStart = start
}

func (d *detector) explainCatchUps(p *finding, brokers []int32) {
	p.Text = "Replicas on " + cluster.BrokerNames(brokers).Brokers() + " are catching up"
	p.Reason = ""
	p.Claims = nil
	p.Advice = advice.Join(advice.Do("await catch-up", "Wait for the replicas to catch up. A restart would not speed this up."), keepLeader)
	d.explainThrottle(p)
	var progress cluster.Names
	for _, id := range brokers {
		c := d.snapshot.History.CatchUps[id]
		rate := float64(c.FirstGap-c.Gap) / c.Progressed.Sub(c.Measured).Seconds()
		left := time.Duration(min(float64(c.Gap)/rate, maxEstimate.Seconds())) * time.Second
		progress.Add(fmt.Sprintf("broker %d has %s of %s left to copy and should be in sync at about %s",
			id, cluster.Size(c.Gap), cluster.Size(c.FirstGap), cluster.InUTC(c.Progressed.Add(left))))
	}
	p.Reason = cluster.JoinReasons(progress.String(), p.Reason)
	p.also("", cluster.ClaimCatchingUp, brokers...)
}
