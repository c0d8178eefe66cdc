package members

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// Counts contains the number of workers for each slot. It is nil for a group that consumes topics.
type Counts []int

// ClearSlot prepares a slot for a new observation. A poll may miss the group, so it keeps the previous number.
func (c Counts) ClearSlot(slot int) {
	if c != nil {
		c[slot] = c[window.SlotBefore(slot)]
	}
}

// WorkerGroup contains the members of a group that does not consume topics.
type WorkerGroup struct {
	// Workers are the expected members, and WorkersAt is when the group last had as many.
	Workers   []cluster.GroupClient `json:"workers,omitempty"`
	WorkersAt time.Time             `json:"workers_at,omitzero"`
	// WorkerLoop is zero unless the group has rebalanced recently.
	WorkerLoop WorkerLoop `json:"worker_loop,omitzero"`
}

// Observe returns the verdict of a group that does not consume topics. Its status is
// StatusMembersMissing if it has had fewer members than before for a whole window, which is longer
// than a restart, and StatusStalled if it keeps rebalancing.
func (w *WorkerGroup) Observe(g *commits.Group, r *Rebalances, counts *Counts) cluster.GroupVerdict {
	if g.Members == cluster.UnknownMembers {
		return cluster.GroupVerdict{Status: cluster.StatusUnknown, Reason: "the members are unknown"}
	}
	if *counts == nil {
		*counts = make(Counts, window.Slots)
	}
	(*counts)[g.Slot] = g.Members
	if g.Members >= len(w.Workers) {
		w.WorkersAt = g.Now
	}
	// A group that has had a worker is expected to have one, however briefly evenkeel has seen it.
	if len(w.Workers) == 0 {
		w.update(min(g.Members, 1), g.Clients, g.Now)
	}
	if g.Observations == window.Slots {
		w.update(slices.Min(*counts), g.Clients, g.Now)
	}
	isLoop := w.observeLoop(g, r)
	isComplete := g.Now.Sub(w.WorkersAt).Abs() < g.WindowLength()
	if isComplete && isLoop {
		reason := "it has spent " + humanize.Duration(w.WorkerLoop.Rebalancing) + " rebalancing or waiting for crashed workers"
		g.SteadyReason = "it has spent several minutes rebalancing or waiting for crashed workers"
		return cluster.GroupVerdict{Status: cluster.StatusStalled, Reason: reason}
	}
	if isComplete {
		return cluster.GroupVerdict{Status: cluster.StatusOK, Reason: "no member is missing"}
	}
	reason := fmt.Sprintf("%d of %s", g.Members, humanize.Plural(len(w.Workers), "member is left", "members are left"))
	if missing := w.missing(g.Clients); len(missing) > 0 {
		reason += ", missing: " + strings.Join(missing, ", ")
	}
	g.MembersMissingSince = w.WorkersAt
	return cluster.GroupVerdict{Status: cluster.StatusMembersMissing, Reason: reason}
}

// WorkerLoop adds up the rebalances of a group that does not consume topics. Consumers only alert if they also lag.
// Workers have no lag, and each deployed connector causes a rebalance, so their time counts instead of their number.
type WorkerLoop struct {
	Rebalancing time.Duration `json:"rebalancing"`
	// Stable is for how long polls have found no rebalance since the last one.
	Stable time.Duration `json:"stable,omitempty"`
	// HasCrashed is true if the last worker to leave had only just joined. The time until a restart then counts too.
	HasCrashed bool `json:"crashed,omitempty"`
}

// workerLoopTime is how long workers must have spent rebalancing to be in a loop, and be stable to leave it.
const workerLoopTime = 5 * time.Minute

// observeLoop updates the WorkerLoop of the group, and reports whether the group keeps rebalancing.
func (w *WorkerGroup) observeLoop(g *commits.Group, r *Rebalances) bool {
	loop := &w.WorkerLoop
	limit := max(workerLoopTime, g.WindowLength())
	// Time in which evenkeel could not see the group does not count.
	elapsed := min(g.Now.Sub(g.Seen).Abs(), g.Interval)
	life := r.longestLife
	hasCrashed := life > 0 && life < shortLife
	if hasCrashed && r.shortLives > 0 {
		loop.HasCrashed = true
	}
	if life >= shortLife {
		loop.HasCrashed = false
	}
	// A single crash is not a loop, however long the worker is missing.
	isSingleOutage := r.shortLives < crashLoopLives && g.Now.Sub(w.WorkersAt) > limit/2
	awaitsRestart := loop.HasCrashed && g.Members < len(w.Workers) && !isSingleOutage
	switch {
	case life >= LoopPeriod && loop.Rebalancing < limit:
		// A rolling restart takes any time, but it keeps replacing members that have run for long.
		*loop = WorkerLoop{}
	case g.State.IsRebalancing(), hasCrashed, awaitsRestart:
		loop.Rebalancing += elapsed
		loop.Stable = 0
	case loop.Rebalancing > 0:
		loop.Stable += elapsed
	}
	if loop.Stable >= limit {
		*loop = WorkerLoop{}
	}
	return loop.Rebalancing >= limit
}

// missingWorkersPeriod is how long missing workers are expected to return. Later, they were probably
// removed on purpose.
const missingWorkersPeriod = time.Hour

// update updates the expected workers after a full window, in which there were always as many as lasting.
// If none is left, they are expected for a day.
func (w *WorkerGroup) update(lasting int, current []cluster.GroupClient, now time.Time) {
	period := missingWorkersPeriod
	if lasting == 0 {
		period = 24 * time.Hour
	}
	if lasting >= len(w.Workers) || now.Sub(w.WorkersAt) >= period {
		w.Workers = current[:min(lasting, len(current))]
		w.WorkersAt = now
	}
}

func (w *WorkerGroup) missing(current []cluster.GroupClient) (missing []string) {
	for _, worker := range w.Workers {
		if !slices.ContainsFunc(current, func(c cluster.GroupClient) bool { return c.ID == worker.ID && c.Host == worker.Host }) {
			missing = append(missing, fmt.Sprintf("%s at %s", humanize.Printable(worker.ID), worker.Host))
		}
	}
	return missing
}
