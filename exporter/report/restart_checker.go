package report

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// restartChecker polls for a restart check. All polls use one poller, which keeps its connections and pauses after a
// rejected login. Before each poll, it reads the maintenance again, which may begin or end while the check is waiting.
type restartChecker struct {
	poller      *poll.Poller
	pollTimeout time.Duration
	elector     elector
	// readsStore is false if the state file is all that a check can read without joining the group of the instances.
	readsStore bool
	log        *slog.Logger

	orders    rebalance.State
	last      *cluster.Snapshot
	hasWarned bool
}

func newRestartChecker(ctx context.Context, cfg *config.Config, c config.Cluster, file *state.File, log *slog.Logger) (*restartChecker, error) {
	poller, err := newPoller(c, file, log)
	if err != nil {
		return nil, err
	}
	e, err := newElector(ctx, cfg, c, log)
	if err != nil {
		poller.Close()
		return nil, fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	_, isRunning := e.(*server)
	checker := &restartChecker{
		poller:      poller,
		pollTimeout: c.Poll.Timeout,
		elector:     e,
		readsStore:  isRunning || c.ZooKeeper != nil && c.Rebalance.LockPath != "",
		log:         log,
		orders:      file.Cluster(c.Name).Rebalance.State,
	}
	poller.AlwaysConnects = true
	poller.Orders = func() rebalance.State { return checker.orders }
	return checker, nil
}

func (c *restartChecker) poll(ctx context.Context) *cluster.Snapshot {
	if c.readsStore {
		orders, err := c.elector.loadState(ctx)
		switch {
		case err == nil:
			c.orders = orders
		case !c.hasWarned && !errors.Is(err, errOldInstance):
			c.log.Warn("Failed to read the announced maintenance: the answer may not take it into account", "err", err)
			c.hasWarned = true
		}
	}
	c.last = c.poller.Poll(ctx, cluster.TriggerInterval).Snapshot
	return c.last
}

func (c *restartChecker) close() {
	c.elector.close()
	c.poller.Close()
}
