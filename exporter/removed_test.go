package exporter

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/incidents"
	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/snapshottest"
)

// removeCluster records an outage in cluster a, and returns its ID and the configuration with only cluster b.
func removeCluster(t *testing.T, at time.Time) (e *Exporter, id, without string) {
	stateFile := filepath.Join(t.TempDir(), "state.json")
	e = newRecorder(t, stateFile)
	publishPoll(e.watchers[0], &problems.Tracker{}, at, true, 2, 2)
	id = e.watchers[0].Incidents().List(incidents.Filter{}).Incidents[0].ID
	return e, id, fmt.Sprintf(`{state_file: %q, clusters: [{name: b, zookeeper: {servers: ["127.0.0.1:2"]}}]}`, stateFile)
}

func expectRemovedHistory(t *testing.T, cfg *config.Config, id string) {
	t.Helper()
	expectHistory(t, cfg, commands.HistoryOptions{Clusters: []string{"a"}}, id, "stored record", "end unknown", "!so far")
	expectHistory(t, cfg, commands.HistoryOptions{Clusters: []string{"a"}, ID: id}, "- End: unknown")
	if _, err := runHistory(t, cfg, commands.HistoryOptions{Clusters: []string{"a", "c"}}); !errors.Is(err, api.UnknownClusterError("c")) {
		t.Errorf("unknown cluster: %v", err)
	}
}

func expectRemovedCluster(t *testing.T, e *Exporter, id string) {
	t.Helper()
	defer e.serveControl(t.Context())()
	for _, cfg := range []*config.Config{e.cfg, through(t, urlOf(t, e.Handler()))} {
		expectRemovedHistory(t, cfg, id)
		expectHistory(t, cfg, commands.HistoryOptions{Clusters: []string{"a", "b"}}, id, "Nothing has been recorded yet")
		expectHistory(t, cfg, commands.HistoryOptions{}, "!"+id)
	}
	const note = "no longer in the configuration"
	expect(t, e, "/api/v1/clusters/a/incidents", id)
	expect(t, e, "/api/v1/clusters/a/incidents/"+id, `"timeline"`)
	expect(t, e, "/clusters/a/history", id, note, "!Incomplete polls", "!not polled yet", "!/brokers", `!class="ongoing"`, "!so far")
	expect(t, e, "/clusters/a/history/"+id, "Timeline", note, "(end unknown)", "<dt>Ended</dt><dd>unknown", "!not over yet")
	expect(t, e, "/clusters/b/history", "!"+note, "incomplete polls")
	for _, path := range []string{"/clusters/a", "/clusters/a/brokers/1"} {
		_, text := fetch(t, e, "GET", path)
		snapshottest.Contains(t, text, "/history/"+id, note)
	}
}

func TestHistoryOfRemovedCluster(t *testing.T) {
	t.Parallel()
	e, id, without := removeCluster(t, time.Now())
	cfg, err := config.Parse("test.yml", []byte(without))
	if err != nil {
		t.Fatal(err)
	}
	if err := e.apply(cfg); err != nil {
		t.Fatal(err)
	}
	expectRemovedCluster(t, e, id)
	e.closeState()
	expectRemovedHistory(t, cfg, id)

	e = newExporter(t, without, Options{})
	defer e.closeState()
	expectRemovedCluster(t, e, id)
}

func TestHistoryOfRemovedClusterExpires(t *testing.T) {
	t.Parallel()
	e, _, without := removeCluster(t, time.Now().Add(-incidents.Retention-time.Hour))
	e.closeState()
	e = newExporter(t, without, Options{})
	defer e.closeState()
	if res, _ := fetch(t, e, "GET", "/clusters/a/history"); res.StatusCode != http.StatusNotFound {
		t.Errorf("status %d", res.StatusCode)
	}
}
