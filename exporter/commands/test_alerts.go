package commands

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
	"github.com/evenkeel/evenkeel/internal/util/timeouts"
)

var (
	errNeedsInstance = errors.New("test-alert needs a running evenkeel: run the command as its user or group, or name it with --url")
	errNoShard       = errors.New("none of these shards sends the alert: name every shard with --url")
	errLiftsVeto     = errors.New("the real alert is pending, and a test would keep the other replicas from refuting it: test another alert")
	errTestEnded     = errors.New("the test has ended, because its time is up, the real alert has fired, or evenkeel has restarted")
	errNotPublished  = errors.New("no poll has published the test: check evenkeel's log")
	errNotScraped    = errors.New("nothing has scraped the test: check that evenkeel is up on the Targets page of Prometheus, " +
		"and that --wait and --for exceed the scrape interval. Without Prometheus, set alerts.evaluate and alerts.alertmanagers")
	errNotAccepted = errors.New("has not accepted the test: check its URL, credentials and TLS settings in alerts.alertmanagers")
)

// AlertTestOptions are the options of [FireTest].
type AlertTestOptions struct {
	api.AlertTest
	// Cluster may be empty if there is only one.
	Cluster string
	By      string
	// Wait limits the time until the alert is scraped or accepted.
	Wait   time.Duration
	Out    io.Writer
	Logger *slog.Logger
}

// FireTest makes running instances fire an alert as a test. It fails unless the alert of each one is scraped, or is
// accepted by all of its Alertmanagers.
func FireTest(ctx context.Context, cfg *config.Config, o AlertTestOptions) error {
	o.ID = "test-" + strings.ToLower(rand.Text()[:6])
	o.Out = Terminal{Out: o.Out}
	all, err := findTarget(ctx, cfg, []string{o.Cluster}, accepting, o.Logger)
	defer all.close()
	if err != nil {
		return err
	}
	instances, err := o.checkInstances(ctx, all.clusters[0].sources)
	if err != nil {
		return errors.Join(append(all.failures, err)...)
	}
	_, errs := askAll(instances, func(i *instance) (*api.AlertTestStatus, error) { return o.ask(ctx, i, "start") })
	deadline := time.Now().Add(o.Wait)
	var statuses []*api.AlertTestStatus
	for n, i := range instances {
		if errs[n] != nil {
			continue
		}
		var status *api.AlertTestStatus
		status, errs[n] = o.follow(ctx, i, deadline)
		if errs[n] == nil {
			statuses = append(statuses, status)
		}
	}
	o.writeLimits(statuses)
	return errors.Join(append(all.failures, errs...)...)
}

func (o *AlertTestOptions) ask(ctx context.Context, i *instance, step string) (*api.AlertTestStatus, error) {
	r := request{method: http.MethodPost, path: "test-alert", query: url.Values{"by": {o.By}, "step": {step}}, body: o.AlertTest}
	return ask[api.AlertTestStatus](ctx, i, r)
}

// checkInstances returns the instances that would send the real alert. It fails unless all of them allow the test.
func (o *AlertTestOptions) checkInstances(ctx context.Context, sources []source) (instances []*instance, err error) {
	for _, s := range sources {
		i, isRunning := s.(*instance)
		if !isRunning {
			return nil, errNeedsInstance
		}
		if o.IsOfShard(i.shard()) {
			instances = append(instances, i)
		}
	}
	if len(instances) == 0 {
		return nil, errNoShard
	}
	for _, i := range instances {
		status, err := o.ask(ctx, i, "check")
		if err != nil {
			return nil, err
		}
		if status.IsPending && len(instances) > 1 && o.isRefutable() {
			return nil, fmt.Errorf("%s: %w", i.name, errLiftsVeto)
		}
	}
	return instances, nil
}

func (o *AlertTestOptions) isRefutable() bool { return alert.BuiltIn[o.Alert].Refuted != "" }

// follow prints the labels of the test on one instance, and waits until it has got as far as evenkeel can see.
func (o *AlertTestOptions) follow(ctx context.Context, i *instance, deadline time.Time) (*api.AlertTestStatus, error) {
	hasLabels := false
	for {
		status, err := o.ask(ctx, i, "status")
		if err != nil {
			return nil, err
		}
		if !hasLabels && len(status.Labels) > 0 {
			hasLabels = true
			fmt.Fprintf(o.Out, "%s: firing a test for %s with these labels:\n", i.name, humanize.Duration(o.For))
			labels.FromMap(status.Labels).Range(func(l labels.Label) { fmt.Fprintf(o.Out, "  %s=%q\n", l.Name, l.Value) })
			fmt.Fprintln(o.Out, "waiting until it is scraped, or accepted by each Alertmanager")
		}
		missing := missingDelivery(status)
		if missing != nil && status.IsRunning && time.Now().Before(deadline) && timeouts.Sleep(ctx, time.Second) {
			continue
		}
		writeTestStatus(status, o.Out)
		switch {
		case missing == nil:
			return status, nil
		case !status.IsRunning:
			return nil, fmt.Errorf("%s: %w; %w", i.name, errTestEnded, missing)
		default:
			return nil, fmt.Errorf("%s: %w", i.name, missing)
		}
	}
}

// missingDelivery returns what has not happened yet. A scrape does not count for an instance that sends its alerts itself.
func missingDelivery(s *api.AlertTestStatus) error {
	var errs []error
	for _, d := range s.Deliveries {
		if !d.IsAccepted {
			errs = append(errs, fmt.Errorf("%s %w (%s)", d.Alertmanager, errNotAccepted, cmp.Or(d.Error, "no response yet")))
		}
	}
	switch {
	case s.IsRunning && len(s.Labels) == 0:
		return errNotPublished
	case len(s.Deliveries) == 0 && s.Scraper == "":
		return errNotScraped
	default:
		return errors.Join(errs...)
	}
}

func writeTestStatus(s *api.AlertTestStatus, out io.Writer) {
	if s.Scraper != "" {
		fmt.Fprintln(out, "scraped by", s.Scraper)
	}
	for _, d := range s.Deliveries {
		if d.IsAccepted {
			fmt.Fprintln(out, "accepted by Alertmanager", d.Alertmanager)
		}
	}
}

// writeLimits says what evenkeel cannot know about the tests that have left it.
func (o *AlertTestOptions) writeLimits(statuses []*api.AlertTestStatus) {
	if len(statuses) == 0 {
		return
	}
	fmt.Fprintln(o.Out, "\nevenkeel cannot see any further. Check that the notification arrives. It resolves five minutes after the test ends.")
	if slices.ContainsFunc(statuses, func(s *api.AlertTestStatus) bool { return len(s.Deliveries) == 0 }) {
		o.writePrometheusLimits()
	} else {
		fmt.Fprintln(o.Out, "If it does not arrive, check the routes, silences and log of Alertmanager.")
	}
	fmt.Fprintln(o.Out, `Every group_by in Alertmanager needs the "failure" label. Otherwise, a real alert joins the test's notification and arrives late.`)
}

// writePrometheusLimits says what can happen to a test that Prometheus has scraped.
func (o *AlertTestOptions) writePrometheusLimits() {
	fmt.Fprintln(o.Out, "If it does not arrive, check the Alerts page of Prometheus, then the routes, silences and log of Alertmanager.")
	fmt.Fprintln(o.Out, "Prometheus adds the labels of the target.")
	if o.isRefutable() {
		fmt.Fprintf(o.Out, "A replica that does not run the test holds %s back, so name all replicas with --url.\n", o.Alert)
	}
}
