//go:build simulation || race

package pictures

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter"
	"github.com/evenkeel/evenkeel/internal/config"
)

// recorder advances the clusters, and scrapes their instances of evenkeel as Prometheus would.
type recorder struct {
	t         *testing.T
	directory string
	// interval is the time between two scrapes.
	interval  time.Duration
	started   int
	sites     []*site
	instances []*instance
	// metrics contains all scrapes, in the OpenMetrics format.
	metrics  bytes.Buffer
	pictures []picture
}

type instance struct {
	name    string
	handler http.Handler
	stop    func()
}

// picture is a dashboard at a time. Without a dashboard, it is the status page in the file NAME.html.
type picture struct {
	Name      string `json:"name"`
	Dashboard string `json:"dashboard,omitempty"`
	Cluster   string `json:"cluster,omitempty"`
	Time      int64  `json:"time,omitempty"`
}

func newRecorder(t *testing.T, directory string, sites ...*site) *recorder {
	return &recorder{t: t, directory: directory, interval: 30 * time.Second, sites: sites}
}

func (r *recorder) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

const configuration = `
state_file: %q
%s
clusters: [{name: %s, %s, rebalance: {mode: auto, settle: 10m, lock_path: ""}%s}]
`

// watch starts an evenkeel for a cluster, until the end of the test. Settings are top-level keys of its configuration.
func (r *recorder) watch(s *site, shard config.Shard, settings string) *instance {
	return r.watchWithState(s, shard, settings, filepath.Join(r.t.TempDir(), "state.json"))
}

func (r *recorder) watchWithState(s *site, shard config.Shard, settings, stateFile string) *instance {
	// Polls must not start at the instant at which the clusters advance.
	time.Sleep(100 * time.Millisecond)
	cfg, err := config.Parse("evenkeel.yml", fmt.Appendf(nil, configuration, stateFile, settings, s.name, s.Addresses(), s.settings))
	r.must(err)
	shard.Take(cfg)
	e, err := exporter.New(cfg, exporter.Options{
		EnableAdminAPI: true,
		Authenticates:  func() (bool, error) { return true, nil },
		Logger:         slog.New(slog.DiscardHandler),
		Connector:      s.Connector(func() {}),
		ListenControl:  func(string) (net.Listener, error) { return make(idleListener), nil },
	})
	r.must(err)
	var running sync.WaitGroup
	ctx, cancel := context.WithCancel(r.t.Context())
	running.Go(func() { e.Run(ctx) })
	r.t.Cleanup(running.Wait)
	i := &instance{name: fmt.Sprintf("evenkeel%d:9308", r.started), handler: e.Handler()}
	i.stop = func() {
		cancel()
		running.Wait()
		r.instances = slices.DeleteFunc(r.instances, func(other *instance) bool { return other == i })
	}
	r.started++
	r.instances = append(r.instances, i)
	return i
}

// idleListener is a control socket to which nobody connects. A real one would keep the fake clock from advancing.
type idleListener chan struct{}

func (l idleListener) Accept() (net.Conn, error) {
	<-l
	return nil, net.ErrClosed
}

func (l idleListener) Close() error {
	close(l)
	return nil
}

func (l idleListener) Addr() net.Addr { return &net.UnixAddr{} }

// runUntil lets time pass until a time of the day, such as "08:20".
func (r *recorder) runUntil(clock string) {
	const step = 5 * time.Second
	for time.Now().UTC().Format("15:04") < clock {
		time.Sleep(time.Until(time.Now().Truncate(step).Add(step)))
		for _, s := range r.sites {
			s.change(s.advance)
		}
		if time.Now().Truncate(r.interval).Equal(time.Now()) {
			for _, i := range r.instances {
				r.scrape(i)
			}
		}
	}
}

func (r *recorder) scrape(i *instance) {
	target := fmt.Sprintf(`job="evenkeel",instance=%q`, i.name)
	for line := range strings.Lines(r.get(i, "/metrics")) {
		// The dashboards use no series without labels.
		name, rest, hasLabels := strings.Cut(strings.TrimSpace(line), "{")
		if hasLabels && !strings.HasPrefix(name, "#") {
			fmt.Fprintf(&r.metrics, "%s{%s,%s %d\n", name, target, rest, time.Now().Unix())
		}
	}
}

// announce starts half an hour of maintenance for a broker.
func (r *recorder) announce(i *instance, s *site, broker int) {
	body := fmt.Sprintf(`{"nodes": {"IDs": [%d]}, "for": %d, "reason": "new disk", "force": true}`, broker, 30*time.Minute)
	r.request(i, http.MethodPost, "/-/commands/maintenance?cluster="+s.name, body)
}

func (r *recorder) get(i *instance, path string) string {
	return r.request(i, http.MethodGet, path, "")
}

func (r *recorder) request(i *instance, method, path, body string) string {
	response := httptest.NewRecorder()
	i.handler.ServeHTTP(response, httptest.NewRequestWithContext(r.t.Context(), method, "http://localhost"+path, strings.NewReader(body)))
	if response.Code != http.StatusOK {
		r.t.Fatalf("%s%s: %d %s", i.name, path, response.Code, response.Body)
	}
	return response.Body.String()
}

var (
	script  = regexp.MustCompile(`<script.*?</script>`)
	asset   = regexp.MustCompile(`"[./]*assets/([\w.-]+)[^"]*"`)
	unknown = regexp.MustCompile(`(?i)>[^<]*unknown[^<]*<`)
)

// savePage saves a status page with its assets. It drops the script, which would report that evenkeel is gone.
func (r *recorder) savePage(name string, i *instance, path string) {
	page := script.ReplaceAllString(r.get(i, path), "")
	if found := unknown.FindAllString(page, -1); found != nil {
		r.t.Errorf("%s has unknown values: %q", path, found)
	}
	for _, match := range asset.FindAllStringSubmatch(page, -1) {
		r.write(match[1], []byte(r.get(i, "/assets/"+match[1])))
	}
	r.write("page-"+name+".html", []byte(asset.ReplaceAllString(page, `"$1"`)))
	r.pictures = append(r.pictures, picture{Name: "page-" + name})
}

// addDashboard asks for a picture of a dashboard as it is now. The overview shows all clusters.
func (r *recorder) addDashboard(dashboard, state string, s *site) {
	r.pictures = append(r.pictures, picture{
		Name:      "dashboard-" + dashboard + "-" + state,
		Dashboard: dashboard,
		Cluster:   s.name,
		Time:      time.Now().Unix(),
	})
}

func (r *recorder) finish() {
	r.metrics.WriteString("# EOF\n")
	r.write("metrics.txt", r.metrics.Bytes())
	list, err := json.Marshal(r.pictures)
	r.must(err)
	r.write("pictures.json", list)
}

func (r *recorder) write(name string, content []byte) {
	r.must(os.WriteFile(filepath.Join(r.directory, name), content, 0o600))
}
