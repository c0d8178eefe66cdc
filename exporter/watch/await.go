package watch

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ErrStopped means that evenkeel is stopping, or has reloaded the cluster's configuration.
var ErrStopped = errors.New("polling has stopped")

// Latest returns the last snapshot. If a poll is running, or an event has asked for one, it waits for that poll.
func Latest(ctx context.Context, w *Watcher) (*cluster.Snapshot, error) {
	return Await(ctx, w, *w.lastActivity.Load())
}

// Await returns a snapshot whose poll began no earlier than a time. It starts no poll, and fails if the polls are stuck.
func Await(ctx context.Context, w *Watcher, notBefore time.Time) (*cluster.Snapshot, error) {
	errStuck := fmt.Errorf("cluster %s: evenkeel's polls are stuck: check its log", w.Config.Name)
	ctx, cancel := context.WithTimeoutCause(ctx, max(time.Until(notBefore), 0)+w.Config.Poll.MaxAge(), errStuck)
	defer cancel()
	for {
		published := *w.published.Load()
		p, isFresh := w.Current(time.Now())
		switch {
		case w.Healthy(time.Now()) != nil, p != nil && !isFresh:
			return nil, errStuck
		case p != nil && !p.Snapshot.Started.Before(notBefore):
			return p.Snapshot, nil
		}
		select {
		case <-published:
		case <-w.done:
			return nil, ErrStopped
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// PollConfigs is like [Watcher.PollNow], but also reads the configs that other polls only refresh from time to time.
func PollConfigs(ctx context.Context, w *Watcher) (*cluster.Snapshot, error) {
	if err := w.betweenPolls(ctx, w.reader.RereadConfigs); err != nil {
		return nil, err
	}
	return w.PollNow(ctx)
}

// AwaitConfigs is like [PollConfigs], but waits for the next poll instead of starting one.
func AwaitConfigs(ctx context.Context, w *Watcher) (*cluster.Snapshot, error) {
	// This fails if the polls are stuck.
	if _, err := Latest(ctx, w); err != nil {
		return nil, err
	}
	if err := w.betweenPolls(ctx, w.reader.RereadConfigs); err != nil {
		return nil, err
	}
	return Await(ctx, w, time.Now())
}

// pollAfter runs a change between two polls. Then it polls.
func (w *Watcher) pollAfter(ctx context.Context, change func()) (*cluster.Snapshot, error) {
	if err := w.betweenPolls(ctx, change); err != nil {
		return nil, err
	}
	return w.Refresh(ctx)
}

// betweenPolls runs a change before the next poll, when it may use the reader and the analysis.
func (w *Watcher) betweenPolls(ctx context.Context, change func()) error {
	select {
	case w.changes <- change:
		return nil
	case <-w.done:
		return ErrStopped
	case <-ctx.Done():
		return fmt.Errorf("wait for poll to end: %w", ctx.Err())
	}
}
