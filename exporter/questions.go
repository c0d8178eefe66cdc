package exporter

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/rebalance"
	"github.com/evenkeel/evenkeel/internal/util/encodings"
	"github.com/evenkeel/evenkeel/internal/util/hostproc"
)

// serveCheck answers the check command. Only a POST request makes the instance poll.
func (e *Exporter) serveCheck(w http.ResponseWriter, r *http.Request) {
	e.serveLatest(w, r, func(watcher *watch.Watcher, snapshot *cluster.Snapshot) any {
		var runs []rebalance.Run
		if watcher.Rebalancer != nil {
			runs = watcher.Rebalancer.Journal.Runs()
		}
		a := commands.NewCheckAnswer(snapshot, runs)
		a.TrimFor(r.FormValue("output"))
		a.Report.Instance = hostproc.ProcessName()
		e.mu.RLock()
		defer e.mu.RUnlock()
		a.HasDefaultURL = e.cfg.Web.HasDefaultURL
		return a
	})
}

// serveSelection answers the check command with --owner or --group.
func (e *Exporter) serveSelection(w http.ResponseWriter, r *http.Request) {
	arrival := time.Now()
	query := r.URL.Query()
	q := commands.SelectionQuestion{
		WithProgress: query.Has("progress"),
		Owner:        query.Get("owner"),
		Groups:       query["group"],
	}
	if q.IsEmpty() {
		http.Error(w, "the parameter owner or group is required", http.StatusBadRequest)
		return
	}
	// A cache would make an old poll look new.
	w.Header().Set("Cache-Control", "no-store")
	e.serveLatest(w, r, func(_ *watch.Watcher, snapshot *cluster.Snapshot) any {
		a := q.Answer(snapshot, arrival)
		a.Instance = hostproc.ProcessName()
		e.mu.RLock()
		defer e.mu.RUnlock()
		a.HasDefaultURL = e.cfg.Web.HasDefaultURL
		return a
	})
}

// serveLag answers the lag command.
func (e *Exporter) serveLag(w http.ResponseWriter, r *http.Request) {
	q := commands.LagQuestion{Group: r.FormValue("group"), Owner: r.FormValue("owner")}
	e.serveLatest(w, r, func(watcher *watch.Watcher, snapshot *cluster.Snapshot) any {
		return q.Answer(watcher.Config, snapshot)
	})
}

func (e *Exporter) serveLatest(w http.ResponseWriter, r *http.Request, answer func(*watch.Watcher, *cluster.Snapshot) any) {
	watcher := watch.Find(e.currentWatchers(), r.FormValue("cluster"))
	if watcher == nil {
		http.Error(w, api.UnknownClusterError(r.FormValue("cluster")).Error(), http.StatusBadRequest)
		return
	}
	snapshot, err := snapshotFor(r, watcher)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	data, err := encodings.Gzip(func(w io.Writer) error {
		e.encoding.Lock()
		defer e.encoding.Unlock()
		return json.NewEncoder(w).Encode(answer(watcher, snapshot))
	})
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	// An error means that the client has disconnected.
	_ = encodings.ServeGzip(w, r, data)
}

// snapshotFor returns the last snapshot. For a POST request, it polls and reads all topic configs again.
func snapshotFor(r *http.Request, watcher *watch.Watcher) (*cluster.Snapshot, error) {
	if r.Method != http.MethodPost {
		return watch.Latest(r.Context(), watcher)
	}
	ctx, cancel := context.WithTimeout(r.Context(), watcher.Config.Poll.MaxAge())
	defer cancel()
	return watch.PollConfigs(ctx, watcher)
}

// serveHistory answers the history command.
func (e *Exporter) serveHistory(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	name := cmp.Or(query.Get("removed"), query.Get("cluster"))
	if query.Has("summary") {
		e.answerSummary(w, name, query)
		return
	}
	watcher := watch.Find(e.withRemoved(name), name)
	if watcher == nil {
		http.Error(w, api.UnknownClusterError(name).Error(), http.StatusBadRequest)
		return
	}
	id := query.Get("id")
	query.Del("cluster")
	query.Del("removed")
	query.Del("id")
	filter, err := api.ParseIncidentFilter(query)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	instance := hostproc.ProcessName()
	// The command presents a record without an instance as a stored one, whose open incidents have an unknown end.
	if watcher.IsRemoved {
		instance = ""
	}
	api.WriteJSON(w, commands.HistoryQuestion{ID: id, Filter: filter}.Answer(&watcher.Config, instance, watcher.Incidents()))
}
