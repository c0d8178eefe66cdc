package exporter

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// controlHeaderTimeout limits how long a command may take to send its request. Only tests change it.
var controlHeaderTimeout = 5 * time.Second

// controlStopTimeout limits how long a manual election may take to finish its batch.
const controlStopTimeout = 10 * time.Second

// serveControl accepts commands of the same user and group on a Unix socket beside the state file, until the
// returned function is called. Without a state file it does nothing.
func (e *Exporter) serveControl(ctx context.Context) (stop func()) {
	if !e.state.Locked() {
		return func() {} // the socket, if any, belongs to the process that uses the file
	}
	path := e.cfg.ControlSocket()
	listen := listenControl
	if e.opts.ListenControl != nil {
		listen = e.opts.ListenControl
	}
	listener, err := listen(path)
	if err != nil {
		e.log.Warn("Failed to open the control socket: commands such as evenkeel pause cannot reach this process", "path", path, "err", err)
		e.mu.Lock()
		defer e.mu.Unlock()
		e.controlErr = err
		return func() {}
	}
	server := &http.Server{
		Handler:           e.controlHandler(),
		ReadHeaderTimeout: controlHeaderTimeout,
		BaseContext:       func(net.Listener) context.Context { return ctx },
	}
	go func() { _ = server.Serve(listener) }() // ends with Shutdown
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), controlStopTimeout)
		defer cancel()
		if err := server.Shutdown(ctx); err != nil {
			e.log.Warn("Failed to finish a command", "err", err)
		}
	}
}

// listenControl replaces the socket of an earlier process. The lock on the state file ensures that
// there is no other one.
func listenControl(path string) (net.Listener, error) {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	listener, err := net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o660); err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	return listener, nil
}

func (e *Exporter) controlHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /pause", e.serveCommand)
	mux.HandleFunc("POST /resume", e.serveCommand)
	mux.HandleFunc("POST /exclude", e.serveCommand)
	mux.HandleFunc("POST /maintenance", e.serveMaintenance)
	mux.HandleFunc("POST /state", e.serveState)
	mux.HandleFunc("POST /elect", e.serveElect)
	mux.HandleFunc("POST /reorder", e.serveElect)
	mux.HandleFunc("POST /accept", e.serveAccept)
	mux.HandleFunc("POST /addresses", e.serveAddresses)
	return mux
}

// serveAddresses returns the addresses of a cluster, from which a command sees whether this is the
// cluster that it means.
func (e *Exporter) serveAddresses(w http.ResponseWriter, r *http.Request) {
	watcher, err := e.watcherFromRequest(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	api.WriteJSON(w, watcher.Config.Addresses())
}

// serveState returns the stored state, from which a restart check takes the maintenance.
func (e *Exporter) serveState(w http.ResponseWriter, r *http.Request) {
	watcher, err := e.watcherFromRequest(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	state, err := rebalance.LoadState(r.Context(), watcher.Rebalancer)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	api.WriteJSON(w, state)
}

// serveMaintenance records a maintenance. It polls first, so that an earlier restart cannot be taken for the announced
// one, and afterwards, so that the page and the metrics show the maintenance when the command returns.
func (e *Exporter) serveMaintenance(w http.ResponseWriter, r *http.Request) {
	var m rebalance.Maintenance
	if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	e.execute(w, r, m.By, func(watcher *watch.Watcher) (string, error) {
		if _, err := watcher.PollNow(r.Context()); err != nil {
			return "", fmt.Errorf("poll the cluster: %w", err)
		}
		ctx, cancel := context.WithTimeout(r.Context(), commandTimeout)
		defer cancel()
		result, err := rebalance.Announce(ctx, watcher.Rebalancer, m)
		if err == nil {
			// The maintenance is recorded, whatever happens to this poll.
			_, _ = watcher.PollNow(ctx)
		}
		return result, err
	})
}

// serveElect returns the plan of a manual election, or runs a plan.
func (e *Exporter) serveElect(w http.ResponseWriter, r *http.Request) {
	watcher, err := e.watcherFromRequest(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var request api.ElectRequest
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var response api.ElectResponse
	if request.Plan == nil {
		response.Plan, err = planElection(r.Context(), watcher, request.Manual)
	} else {
		response.Run, err = watcher.Rebalancer.Elect(r.Context(), request.Manual, *request.Plan)
	}
	switch {
	case errors.Is(err, rebalance.ErrRunning), errors.Is(err, rebalance.ErrBlocked):
		http.Error(w, err.Error(), http.StatusConflict)
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadGateway)
	default:
		api.WriteJSON(w, response)
	}
}

// planElection polls first, because people often elect right after they have changed the cluster.
func planElection(ctx context.Context, watcher *watch.Watcher, m rebalance.Manual) (rebalance.Decision, error) {
	if _, err := watcher.PollNow(ctx); err != nil {
		return rebalance.Decision{}, fmt.Errorf("poll the cluster: %w", err)
	}
	return watcher.Rebalancer.Plan(ctx, m), nil
}
