package report

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// Exit statuses of `evenkeel elect`.
const (
	ElectDone      = 0 // all preferred leaders were restored, or there was nothing to do
	ElectPartly    = 1
	ElectForbidden = 2 // blocked, or not confirmed
	ElectUnknown   = 3 // the cluster could not be read
)

// maxPlanLines limits the partitions in a printed plan.
const maxPlanLines = 40

// ElectOptions are the options of `evenkeel elect`.
type ElectOptions struct {
	Cluster string // may be empty if the configuration has only one
	rebalance.Manual
	DryRun bool // only print the plan
	Yes    bool // do not ask for confirmation
	In     io.Reader
	Out    io.Writer
	Logger *slog.Logger
}

// Elect elects preferred leaders once and returns the exit status.
func Elect(ctx context.Context, cfg *config.Config, opts ElectOptions) (int, error) {
	opts.Out = Terminal{Out: opts.Out}
	c, err := selectCluster(cfg.Clusters, opts.Cluster)
	if err != nil {
		return ElectUnknown, err
	}
	e, err := newElector(ctx, cfg, c, opts.Logger)
	if err != nil {
		return ElectUnknown, fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	defer e.close()
	return (&manualElection{opts, e}).run(ctx)
}

func selectCluster(all []config.Cluster, name string) (config.Cluster, error) {
	if name == "" {
		if len(all) > 1 {
			return config.Cluster{}, errors.New("--cluster is required because the configuration has several clusters")
		}
		return all[0], nil
	}
	selected, err := selectClusters(all, []string{name})
	if err != nil {
		return config.Cluster{}, err
	}
	return selected[0], nil
}

// manualElection is one run of `evenkeel elect`.
type manualElection struct {
	opts    ElectOptions
	elector elector
}

func (e *manualElection) printf(format string, args ...any) {
	fmt.Fprintf(e.opts.Out, format+"\n", args...)
}

// run prints the plan, asks for confirmation and elects.
func (e *manualElection) run(ctx context.Context) (int, error) {
	d, err := e.elector.plan(ctx, e.opts.Manual)
	if err != nil {
		return ElectUnknown, err
	}
	e.printPlan(d)
	switch {
	case len(d.Plan()) == 0:
		return emptyPlanStatus(d), nil
	case e.opts.DryRun:
		return ElectDone, nil
	case !e.opts.Yes && !e.confirm(len(d.Plan())):
		e.printf("canceled")
		return ElectForbidden, nil
	}
	run, err := e.elector.elect(ctx, e.opts.Manual, d)
	switch {
	case errors.Is(err, rebalance.ErrRunning), errors.Is(err, rebalance.ErrBlocked), errors.Is(err, errRejected):
		return ElectForbidden, err
	case err != nil:
		return ElectUnknown, fmt.Errorf("election not started: %w", err)
	}
	e.printRun(run)
	if run.Result == rebalance.Success {
		return ElectDone, nil
	}
	return ElectPartly, nil
}

// emptyPlanStatus returns the exit status of a decision without a plan.
func emptyPlanStatus(d rebalance.Decision) int {
	switch {
	case !d.Known():
		return ElectUnknown
	case len(d.Candidates)+len(d.Waiting) > 0:
		return ElectForbidden
	default:
		return ElectDone // nothing to elect
	}
}

func (e *manualElection) printPlan(d rebalance.Decision) {
	for i, c := range d.Candidates {
		if i == maxPlanLines {
			e.printf("  ... and %s more", cluster.Count(len(d.Candidates)-maxPlanLines))
			break
		}
		e.printf("  %s-%d: leader %s, preferred leader %d", c.Topic, c.ID, formatLeader(c.Leader), c.Preferred)
	}
	forceable := false
	for _, b := range d.Blocks() {
		until := ""
		if !b.Until.IsZero() {
			until = ", until " + b.Until.UTC().Format(time.DateTime+" MST")
		}
		if b.Partitions > 0 {
			e.printf("%s blocked: %s%s", api.Plural(b.Partitions, "partition"), b.Message, until)
		} else {
			e.printf("elections blocked: %s%s", b.Message, until)
		}
		forceable = forceable || b.Reason.Forceable()
	}
	switch {
	case len(d.Plan()) > 0:
		e.printf("plan: elect the preferred leaders of %s", api.Plural(len(d.Plan()), "partition"))
	case d.Skipped()[rebalance.BrokerProblem] > 0:
		e.printf("repair what evenkeel check shows for these brokers: with --force, the clients of their partitions may fail")
	case forceable:
		e.printf("use --force to elect the replicas that are in sync anyway")
	case emptyPlanStatus(d) == ElectDone:
		e.printf("nothing to elect: all partitions are led by their preferred leaders")
	}
}

func formatLeader(id int32) string {
	if id == cluster.NoLeader {
		return "none"
	}
	return fmt.Sprint(id)
}

// confirm asks for confirmation. The end of the input is a no.
func (e *manualElection) confirm(partitions int) bool {
	fmt.Fprintf(e.opts.Out, "Elect the preferred leaders of %s now? [y/N] ", api.Plural(partitions, "partition"))
	answer, _ := bufio.NewReader(e.opts.In).ReadString('\n')
	answer = strings.ToLower(strings.TrimSpace(answer))
	return answer == "y" || answer == "yes"
}

func (e *manualElection) printRun(run *rebalance.Run) {
	for _, p := range run.Partitions {
		if p.Result == rebalance.Restored || p.Result == rebalance.NotNeeded {
			continue
		}
		e.printf("  %s-%d: %s: %s", p.Topic, p.ID, p.Result, p.Error)
	}
	var counts []string
	for _, result := range slices.Sorted(maps.Keys(run.Counts)) {
		counts = append(counts, fmt.Sprintf("%s %s", cluster.Count(run.Counts[result]), result))
	}
	e.printf("%s in %.1f s: %s", run.Result, run.Seconds, strings.Join(counts, ", "))
	if run.Reason != "" {
		e.printf("stopped early: %s", run.Reason)
	}
}
