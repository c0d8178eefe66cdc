package testbed

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

// defaultTimeout applies if the context has no deadline.
const defaultTimeout = 5 * time.Minute

// permanent marks an error that should not be retried.
type permanent struct{ error }

// waitFor calls try until it returns nil or a permanent error. If ctx is done first, the error
// includes what was waited for and the last error of try.
func waitFor(ctx context.Context, what string, try func() error) error {
	ctx, cancel := withDeadline(ctx)
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		err := try()
		var p permanent
		switch {
		case err == nil:
			return nil
		case errors.As(err, &p):
			return fmt.Errorf("testbed: %s: %w", what, p.error)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("testbed: %s: %w; last seen: %w", what, context.Cause(ctx), err)
		case <-tick.C:
		}
	}
}

// withDeadline is used wherever something waits for ctx.
func withDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, defaultTimeout)
}

// await calls f, which cannot be cancelled, and returns when f returns or ctx is done. In the
// latter case f continues until its client is closed, and its result must not be used.
func await[T any](ctx context.Context, f func() (T, error)) (T, error) {
	ctx, cancel := withDeadline(ctx)
	defer cancel()
	type result struct {
		value T
		err   error
	}
	done := make(chan result, 1)
	go func() {
		v, err := f()
		done <- result{v, err}
	}()
	select {
	case r := <-done:
		return r.value, r.err
	case <-ctx.Done():
		var zero T
		return zero, context.Cause(ctx)
	}
}

// tail returns the last lines of a file, or a message if it cannot be read.
func tail(name string, lines int) string {
	b, err := os.ReadFile(name)
	if err != nil {
		return err.Error()
	}
	b = bytes.TrimRight(b, "\n")
	from := len(b)
	for range lines {
		from = bytes.LastIndexByte(b[:from], '\n')
		if from < 0 {
			return string(b)
		}
	}
	return string(b[from+1:])
}

// progress writes a line to log, if it is not nil.
func progress(log io.Writer, format string, args ...any) {
	if log != nil {
		_, _ = fmt.Fprintf(log, format+"\n", args...)
	}
}
