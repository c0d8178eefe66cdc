package exporter

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

const (
	// reconnectPeriod is how long a manual election goes on after its command has disconnected.
	reconnectPeriod = 20 * time.Second
	// outcomePeriod is how long a command can ask why its election has not started. The journal has all other outcomes.
	outcomePeriod = 5 * time.Minute
)

// manualElection is a run that outlives the request that has started it.
type manualElection struct {
	stop context.CancelFunc
	// followers counts the requests that are waiting for the outcome.
	followers atomic.Int32
	// done is closed after run and err are set.
	done chan struct{}
	run  *rebalance.Run
	err  error
}

// serveElect returns the plan of a manual election, or runs a plan.
func (e *Exporter) serveElect(w http.ResponseWriter, r *http.Request) {
	watcher, err := e.watcherFromRequest(r)
	var request api.ElectRequest
	if err == nil {
		err = json.NewDecoder(r.Body).Decode(&request)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if request.Plan == nil {
		servePlan(w, r, watcher, request.Manual)
		return
	}
	// The command of an earlier release has no ID, and cannot come back for the outcome.
	ctx := r.Context()
	if request.Manual.ID != "" {
		ctx = context.WithoutCancel(ctx)
	}
	ctx, stop := context.WithCancel(ctx)
	election := &manualElection{stop: stop, done: make(chan struct{})}
	e.manualElections.Store(request.Manual.ID, election)
	e.log.Info("Manual election started", "kafka_cluster", watcher.Config.Name, "user", userOf(r), "remote", r.RemoteAddr)
	go func() {
		defer close(election.done)
		defer stop()
		defer time.AfterFunc(outcomePeriod, func() { e.manualElections.CompareAndDelete(request.Manual.ID, election) })
		election.run, election.err = watcher.Rebalancer.Elect(ctx, request.Manual, *request.Plan)
	}()
	election.follow(w, r)
}

// servePlan polls first, because people often elect right after they have changed the cluster.
func servePlan(w http.ResponseWriter, r *http.Request, watcher *watch.Watcher, m rebalance.Manual) {
	if _, err := watcher.PollNow(r.Context()); err != nil {
		http.Error(w, "poll the cluster: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	api.WriteJSON(w, api.ElectResponse{Plan: watcher.Rebalancer.Plan(r.Context(), m)})
}

// serveOutcome responds like the request that has started a run. It can stop the run first.
func (e *Exporter) serveOutcome(w http.ResponseWriter, r *http.Request) {
	watcher, err := e.watcherFromRequest(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	id := r.FormValue("id")
	if found, ok := e.manualElections.Load(id); ok {
		election := found.(*manualElection)
		if r.FormValue("stop") == "true" {
			election.stop()
		}
		election.follow(w, r)
		return
	}
	run := rebalance.FindRun(r.Context(), watcher.Rebalancer, id)
	if run == nil {
		http.Error(w, "it has no record of the election", http.StatusGone)
		return
	}
	api.WriteJSON(w, api.ElectResponse{Run: run})
}

// follow responds with the outcome. If the command disconnects and does not return, the run ends after its batch.
func (m *manualElection) follow(w http.ResponseWriter, r *http.Request) {
	m.followers.Add(1)
	defer context.AfterFunc(r.Context(), func() {
		m.followers.Add(-1)
		time.AfterFunc(reconnectPeriod, func() {
			if m.followers.Load() == 0 {
				m.stop()
			}
		})
	})()
	<-m.done
	switch {
	case errors.Is(m.err, rebalance.ErrRunning), errors.Is(m.err, rebalance.ErrBlocked):
		http.Error(w, m.err.Error(), http.StatusConflict)
	case m.err != nil:
		http.Error(w, m.err.Error(), http.StatusInternalServerError)
	default:
		api.WriteJSON(w, api.ElectResponse{Run: m.run})
	}
}
