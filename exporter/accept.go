package exporter

import (
	"fmt"
	"net/http"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// serveAccept accepts a new cluster. Unlike the other commands, it works on every shard, because each has its own
// connections and state.
func (e *Exporter) serveAccept(w http.ResponseWriter, r *http.Request) {
	name := r.FormValue("cluster")
	watcher := watch.Find(e.currentWatchers(), name)
	if watcher == nil {
		http.Error(w, api.UnknownClusterError(name).Error(), http.StatusBadRequest)
		return
	}
	id, err := watcher.AcceptCluster(r.Context())
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	e.log.Info("New cluster accepted", "kafka_cluster", name, "id", id, "user", r.FormValue("by"))
	if id != "" {
		id = " with ID " + cluster.Printable(id)
	}
	fmt.Fprintf(w, "cluster %s: this instance has accepted the new cluster%s\n", name, id)
}
