package exporter

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/hostproc"
)

// serveTotals serves the summary in the API.
func (e *Exporter) serveTotals(w http.ResponseWriter, r *http.Request) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		http.Error(w, "invalid parameters: "+err.Error(), http.StatusBadRequest)
		return
	}
	sum, status, err := e.sumUp(r.PathValue("name"), query)
	if err != nil {
		http.Error(w, err.Error(), status)
		return
	}
	api.WriteJSON(w, sum)
}

// answerSummary answers history --summary.
func (e *Exporter) answerSummary(w http.ResponseWriter, name string, query url.Values) {
	sum, _, err := e.sumUp(name, url.Values{"month": query["month"], "owner": query["owner"]})
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	api.WriteJSON(w, commands.NewSummaryAnswer(sum))
}

// sumUp returns the totals of a cluster, which may have left the configuration, or an error with its HTTP status.
func (e *Exporter) sumUp(name string, query url.Values) (sum *api.Totals, status int, err error) {
	q, err := api.ParseTotalsQuery(query)
	if err != nil {
		return nil, http.StatusBadRequest, err
	}
	watchers := e.currentWatchers()
	// All clusters have the same shard.
	cfg := &config.Cluster{Name: name, Shard: watchers[0].Config.Shard}
	instance := ""
	if watcher := watch.Find(watchers, name); watcher != nil {
		cfg = &watcher.Config
		instance = hostproc.ProcessName()
	}
	ledger, err := e.state.Totals(cfg.Name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, http.StatusNotFound, api.UnknownClusterError(name)
	}
	if err != nil {
		return nil, http.StatusInternalServerError, fmt.Errorf("cluster %s: read the stored totals: %w", name, err)
	}
	sum, err = api.SumUp(cfg, instance, ledger, q)
	if errors.As(err, new(api.UnknownOwnerError)) {
		return nil, http.StatusNotFound, err
	}
	if err != nil {
		return nil, http.StatusBadRequest, err
	}
	return sum, http.StatusOK, nil
}
