// Package report implements the check, lag and elect commands, which poll a cluster and print a report.
//
// This package is not meant for reuse by other modules.
package report

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/problems"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// CheckOptions are the options of `evenkeel check`.
type CheckOptions struct {
	Clusters []string // names; empty for all clusters of the configuration
	JSON     bool
	Color    bool   // in the text report
	Restart  *int32 // only check whether this broker can be restarted; nil for a full report
	// Risks adds the details of risks to the text, and lets them count for the verdict.
	Risks bool
	// RestartNodes is Restart for several nodes that stop together.
	RestartNodes Nodes
	// Wait is how long to wait until they can be restarted and all other brokers are running and in sync.
	Wait   time.Duration
	Out    io.Writer
	Logger *slog.Logger
}

// nodes returns all nodes to restart.
func (o CheckOptions) nodes() Nodes {
	nodes := o.RestartNodes
	if o.Restart != nil {
		nodes.IDs = append(slices.Clip(nodes.IDs), *o.Restart)
	}
	return nodes
}

// clusterReport is a cluster in the report, with a summary of its groups instead of all
// groups.
type clusterReport struct {
	api.Cluster
	Groups groupsReport `json:"groups"`
	// Elections is nil without a journal in the state file.
	Elections *electionsReport `json:"rebalance,omitempty"`
}

// electionsReport sums up the journal of the last days.
type electionsReport struct {
	Days       int                               `json:"days"`
	Runs       map[rebalance.Result]int          `json:"runs"`
	Partitions map[rebalance.PartitionResult]int `json:"partitions"`
	LastRun    time.Time                         `json:"last_run,omitzero"`
}

func newElectionsReport(runs []rebalance.Run, now time.Time) *electionsReport {
	if len(runs) == 0 {
		return nil
	}
	r := &electionsReport{Days: 30, Runs: map[rebalance.Result]int{}, Partitions: map[rebalance.PartitionResult]int{}}
	for _, run := range runs {
		if run.Ended.Before(now.AddDate(0, 0, -r.Days)) {
			continue
		}
		if run.Ended.After(r.LastRun) {
			r.LastRun = run.Ended
		}
		r.Runs[run.Result]++
		for result, n := range run.Counts {
			r.Partitions[result] += n
		}
	}
	return r
}

// Check polls the clusters once, writes a report and returns the worst verdict.
func Check(ctx context.Context, cfg *config.Config, opts CheckOptions) (cluster.Verdict, error) {
	opts.Out = Terminal{opts.Out, opts.Color}
	clusters, err := selectClusters(cfg.Clusters, opts.Clusters)
	if err != nil {
		return cluster.Unknown, err
	}
	if !opts.nodes().IsEmpty() && len(clusters) > 1 {
		return cluster.Unknown, errors.New("--restart requires --cluster because the configuration has several clusters")
	}
	file, err := state.ReadFor(cfg, opts.Logger)
	if err != nil {
		return cluster.Unknown, err
	}
	if !opts.nodes().IsEmpty() {
		checker, err := newRestartChecker(ctx, cfg, clusters[0], file, opts.Logger)
		if err != nil {
			return cluster.Unknown, err
		}
		defer checker.close()
		return checkRestart(ctx, opts, func() *cluster.Snapshot { return checker.poll(ctx) })
	}
	snapshots := make([]*cluster.Snapshot, len(clusters))
	errs := make([]error, len(clusters))
	var polls sync.WaitGroup
	for i, c := range clusters {
		polls.Go(func() { snapshots[i], errs[i] = pollOnce(ctx, c, file, opts.Logger) })
	}
	polls.Wait()
	if err := errors.Join(errs...); err != nil {
		return cluster.Unknown, err
	}
	worst := cluster.Healthy
	reports := make([]clusterReport, 0, len(snapshots))
	for _, s := range snapshots {
		worst = worst.Worse(s.Verdict())
		if opts.Risks {
			worst = worst.Worse(riskVerdict(s))
		}
		elections := newElectionsReport(file.Cluster(s.Cluster).Rebalance.Runs, s.Finished)
		shown := *s
		if !opts.JSON {
			shown.Problems = problems.Fold(s.Problems)
		}
		groups := newGroupsReport(s)
		groups.NotEvaluated = s.Finished.Sub(file.Cluster(s.Cluster).Problems.At) > cluster.MaxSavedAge
		reports = append(reports, clusterReport{describe(&shown), groups, elections})
	}
	if opts.JSON {
		return worst, writeJSON(opts.Out, map[string]any{"verdict": worst.String(), "clusters": reports})
	}
	for _, r := range reports {
		text := r.text(colors(opts.Color)) + r.riskText(opts.Risks)
		if _, err := io.WriteString(opts.Out, text); err != nil {
			return worst, fmt.Errorf("write report: %w", err)
		}
	}
	return worst, nil
}

// describe describes the snapshot of a single poll. It shows since when there is a problem, and when its
// alerts fire, only if the state file does.
func describe(s *cluster.Snapshot) api.Cluster {
	c := api.DescribeSnapshot(s, false)
	startUnknown := func(a cluster.AlertState) bool { return !a.Start.Before(s.Started) }
	forgetStart := func(p *api.Problem) {
		if p.OrEarlier && !p.Since.Before(s.Started) {
			p.Since = time.Time{}
			p.OrEarlier = false
		}
		p.Alerts = slices.DeleteFunc(p.Alerts, startUnknown)
	}
	for i := range c.Troubles {
		forgetStart(&c.Troubles[i])
	}
	for _, risk := range c.Risks {
		if risk.Finding != nil {
			forgetStart(risk.Finding)
		}
	}
	return c
}

// newPoller returns a poller that knows the state file, which has the addresses of brokers that are down, and since
// when there are problems.
func newPoller(c config.Cluster, file *state.File, log *slog.Logger) (*poll.Poller, error) {
	saved := file.Cluster(c.Name)
	poller, err := poll.New(c, saved.Memory, log)
	if err != nil {
		return nil, fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	poller.FailedElection = rebalance.NewJournal(saved.Rebalance.Runs, nil).LastFailure
	poller.HasExcluded = func(broker int32) bool { return rebalance.HasExcluded(saved.Rebalance.State, broker, time.Now()) }
	poller.Orders = func() rebalance.State { return saved.Rebalance.State }
	poller.Outlook = func(s *cluster.Snapshot) cluster.ElectionOutlook { return electionOutlook(s, c.Rebalance, saved) }
	return poller, nil
}

func pollOnce(ctx context.Context, c config.Cluster, file *state.File, log *slog.Logger) (*cluster.Snapshot, error) {
	poller, err := newPoller(c, file, log)
	if err != nil {
		return nil, err
	}
	defer poller.Close()
	return poller.Poll(ctx, cluster.TriggerInterval).Snapshot, nil
}

// selectClusters returns the named clusters, or all if there are no names.
func selectClusters(all []config.Cluster, names []string) ([]config.Cluster, error) {
	if len(names) == 0 {
		return all, nil
	}
	var selected []config.Cluster
	for _, name := range names {
		i := slices.IndexFunc(all, func(c config.Cluster) bool { return c.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("--cluster: %w", api.UnknownClusterError(name))
		}
		selected = append(selected, all[i])
	}
	return selected, nil
}

func writeJSON(out io.Writer, v any) error {
	enc := json.NewEncoder(out)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// text returns the report without its risks. The first line has the verdict and the most important problem,
// or the size of a healthy cluster.
func (r *clusterReport) text(color colors) string {
	var b strings.Builder
	fmt.Fprintf(&b, "cluster %s: %s", r.Name, color.verdict(r.Verdict))
	problems := r.Troubles
	hasHeadline := len(problems) > 0 && problems[0].Severity != cluster.SeverityInfo.String()
	if hasHeadline {
		fmt.Fprintf(&b, " - %s\n", headline(&problems[0]))
		writeDetails(&b, &problems[0])
		problems = problems[1:]
	} else {
		fmt.Fprintf(&b, " - %s\n", r.Overview)
	}
	for i := range problems {
		p := &problems[i]
		if !p.Seen && p.Severity == cluster.SeverityInfo.String() {
			continue
		}
		fmt.Fprintf(&b, "  %s: %s\n", color.verdict(p.Severity), headline(p))
		writeDetails(&b, p)
	}
	// Without any broker, the overview would only say "Kafka".
	if hasHeadline && len(r.Brokers) > 0 {
		fmt.Fprintf(&b, "  %s\n", r.Overview)
	}
	// If neither partitions nor groups are known, the problems already say why.
	if r.Summary != nil || r.Groups.groupCounts != nil {
		fmt.Fprintf(&b, "  %s\n", strings.Join(r.Groups.lines(), "\n    "))
	}
	return b.String()
}

// headline returns what is wrong, since when, and the most important effect. Part of a greater
// problem has a reason instead.
func headline(p *api.Problem) string {
	text := p.Title
	if since := p.FormatSince(time.Now()); since != "" {
		text += ", " + since
	}
	switch {
	case len(p.Effects) > 0:
		text += ": " + p.Effects[0]
	case p.Part && p.Reason != "":
		text += ": " + p.Reason
	}
	return text
}

func writeDetails(b *strings.Builder, p *api.Problem) {
	line := func(name, text string) {
		if text != "" {
			fmt.Fprintf(b, "      %s%s\n", name, text)
		}
	}
	alert := api.FormatAlert(p.Alerts, time.Now())
	if p.Part {
		line("alert: ", alert)
		return
	}
	for _, effect := range p.Effects[min(1, len(p.Effects)):] {
		line("effect: ", effect)
	}
	if !p.Seen {
		line("", "as recorded in the state file; this poll could not check it")
	}
	line("why: ", p.Reason)
	line("error: ", p.Detail)
	writeAdvice(b, "      ", p.Advice)
	line("alert: ", alert)
	if p.Severity != cluster.SeverityInfo.String() {
		line("runbook: ", p.Runbook)
	}
}

// writeAdvice gives each step, warning and command a line of its own.
func writeAdvice(b *strings.Builder, indent string, a advice.Advice) {
	layout := a.Layout()
	label := "do"
	for _, step := range layout.Entries {
		fmt.Fprintf(b, "%s%s: %s\n", indent, label, step.Text)
		label = "then"
		for _, warning := range step.Warnings {
			fmt.Fprintf(b, "%s  warning: %s\n", indent, warning)
		}
		if step.Command != "" {
			fmt.Fprintf(b, "%s    %s\n", indent, step.Command)
		}
	}
	for _, warning := range layout.Warnings {
		fmt.Fprintf(b, "%swarning: %s\n", indent, warning)
	}
}
