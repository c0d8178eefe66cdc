package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// MaintenanceOptions are the options of `evenkeel maintenance`.
type MaintenanceOptions struct {
	// Cluster may be empty if the configuration has only one.
	Cluster string
	Nodes   Nodes
	// For is 0 to end the maintenance.
	For    time.Duration
	By     string
	Reason string
	// Wait is as in [CheckOptions].
	Wait time.Duration
	// Force records the maintenance whatever the restart check says.
	Force  bool
	Color  bool
	Out    io.Writer
	Logger *slog.Logger
}

// Maintain runs the restart check for some nodes, and announces their maintenance if it says yes. It returns Healthy if
// the maintenance was recorded or ended, and otherwise the verdict of the check.
func Maintain(ctx context.Context, cfg *config.Config, opts MaintenanceOptions) (cluster.Verdict, error) {
	opts.Out = Terminal{opts.Out, opts.Color}
	c, err := selectCluster(cfg.Clusters, opts.Cluster)
	if err != nil {
		return cluster.Unknown, err
	}
	file, err := state.ReadFor(cfg, opts.Logger)
	if err != nil {
		return cluster.Unknown, err
	}
	checker, err := newRestartChecker(ctx, cfg, c, file, opts.Logger)
	if err != nil {
		return cluster.Unknown, err
	}
	defer checker.close()
	// Nobody should wait for a yes that cannot be recorded.
	if _, err := checker.elector.loadState(ctx); err != nil {
		return cluster.Unknown, fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	checker.readsStore = true
	deadline := time.Now().Add(opts.Wait)
	for {
		verdict, err := opts.checkAndAnnounce(ctx, checker)
		if !errors.Is(err, rebalance.ErrOtherMaintenance) {
			return verdict, err
		}
		fmt.Fprintf(opts.Out, "%s: checking again\n", rebalance.ErrOtherMaintenance)
		if opts.Wait > 0 {
			opts.Wait = max(time.Until(deadline), time.Nanosecond)
		}
	}
}

func (o MaintenanceOptions) checkAndAnnounce(ctx context.Context, checker *restartChecker) (cluster.Verdict, error) {
	check := CheckOptions{RestartNodes: o.Nodes, Wait: o.Wait, Color: o.Color, Out: o.Out}
	if o.For == 0 {
		checker.poll(ctx)
	} else {
		verdict, err := checkRestart(ctx, check, func() *cluster.Snapshot { return checker.poll(ctx) })
		if err != nil || verdict != cluster.Healthy && !o.Force {
			return verdict, err
		}
	}
	nodes, err := o.Nodes.names(checker.last, o.For == 0)
	if err != nil {
		return cluster.Unknown, err
	}
	ctx, cancel := context.WithTimeout(ctx, commandTimeout+2*checker.pollTimeout)
	defer cancel()
	result, err := checker.elector.announce(ctx, rebalance.Maintenance{
		Nodes:   nodes,
		Name:    cluster.NameNodes(checker.last, nodes),
		For:     o.For,
		By:      cmp.Or(o.By, "unknown user"),
		Reason:  o.Reason,
		Checked: checker.orders.Maintenance,
		Force:   o.Force,
	})
	if err != nil {
		return cluster.Unknown, fmt.Errorf("cluster %s: record the maintenance: %w", checker.last.Cluster, err)
	}
	_, err = fmt.Fprintln(o.Out, result)
	return cluster.Healthy, err
}
