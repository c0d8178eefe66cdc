package exporter

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/config"
)

// controlHeaderTimeout limits how long a command may take to send its request. Only tests change it.
var controlHeaderTimeout = 5 * time.Second

// controlStopTimeout limits how long a command may take to read its response.
const controlStopTimeout = 2 * time.Second

// serveControl accepts commands of the same user and group on a Unix socket beside the state file, until the
// returned function is called. Without a state file it does nothing.
func (e *Exporter) serveControl(ctx context.Context) (stop func()) {
	if e.state.LockedPath() == "" {
		return func() {} // the socket, if any, belongs to the process that uses the file
	}
	path := state.ControlSocket(e.state.LockedPath())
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
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) })
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), controlStopTimeout)
		defer cancel()
		if err := server.Shutdown(ctx); err != nil {
			e.log.Warn("Failed to finish a command", "err", err)
		}
		// If Serve has not begun yet, it would close the listener later, and so remove the socket of a successor.
		serving.Wait()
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
	for _, c := range e.commandRoutes() {
		mux.HandleFunc(c.method+" /"+c.name, c.handler)
	}
	mux.HandleFunc("POST /addresses", e.serveSetting(func(c config.Cluster) any { return c.Addresses() }))
	mux.HandleFunc("POST /settings", e.serveSetting(func(c config.Cluster) any { return c.Digest() }))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if DefaultLimits.limitBody(w, r, "/") {
			mux.ServeHTTP(w, r)
		}
	})
}

// serveSetting responds with something from which a command sees whether this is the cluster that it means.
func (e *Exporter) serveSetting(get func(config.Cluster) any) http.HandlerFunc {
	return e.forCluster(func(w http.ResponseWriter, r *http.Request, watcher *watch.Watcher) {
		if watcher.Rebalancer == nil && r.FormValue("any_shard") != "true" {
			http.Error(w, "it is shard "+watcher.Config.Shard.String(), http.StatusBadRequest)
			return
		}
		api.WriteJSON(w, get(watcher.Config))
	})
}
