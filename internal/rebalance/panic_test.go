package rebalance

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

func TestPanicInManualElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newStage(t, 70)
		g.beforeDo = func(batch int) {
			if batch == 2 {
				panic("bug")
			}
		}
		shared := newAgreed()
		r := g.start(quick(config.ModeOff), &member{agreed: shared, self: "a"}, shared.store(), NewJournal(nil, nil))
		time.Sleep(5 * time.Minute)
		m := Manual{ID: "first"}
		run, err := r.Elect(t.Context(), m, r.Plan(t.Context(), m))
		if err != nil || run.Result != Unknown || r.Status().Running || shared.acting != "" {
			t.Fatalf("%v, lock held by %q, %+v", err, shared.acting, run)
		}
		if run := FindRun(t.Context(), r.Runner, m.ID); run == nil || run.Result != Partial || run.Counts[Restored] != 50 {
			t.Errorf("the journal has %+v", run)
		}
		g.beforeDo = nil
		run, err = r.Elect(t.Context(), Manual{}, r.Plan(t.Context(), Manual{}))
		if err != nil || run.Result != Success || g.misplaced() != 0 {
			t.Errorf("the next run: %v, %+v", err, run)
		}
	})
}
