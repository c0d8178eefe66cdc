package cli

import (
	"fmt"
	"io"
	"sync/atomic"
	"time"
)

const (
	// logBuffer is how many log lines wait for a reader that is slow. It holds the summarized bursts of many clusters.
	logBuffer = 10_000
	// logFlushTimeout limits how long evenkeel waits for the log when it stops.
	logFlushTimeout = time.Second
)

// logWriter writes log lines in the background, so that a slow reader of the log does not block
// evenkeel. It drops lines that do not fit into the buffer.
type logWriter struct {
	to      io.Writer
	lines   chan []byte
	flushed chan chan struct{}
	dropped atomic.Uint64
}

func newLogWriter(to io.Writer) *logWriter {
	w := &logWriter{to: to, lines: make(chan []byte, logBuffer), flushed: make(chan chan struct{})}
	go w.run()
	return w
}

// Write implements io.Writer. It never blocks and never fails.
func (w *logWriter) Write(line []byte) (int, error) {
	select {
	case w.lines <- append([]byte(nil), line...):
	default:
		w.dropped.Add(1)
	}
	return len(line), nil
}

func (w *logWriter) run() {
	var reported uint64
	for {
		select {
		case line := <-w.lines:
			_, _ = w.to.Write(line) // nowhere to report an error to
		case done := <-w.flushed:
			for len(w.lines) > 0 {
				_, _ = w.to.Write(<-w.lines)
			}
			close(done)
		}
		if dropped := w.dropped.Load(); dropped > reported && len(w.lines) == 0 {
			fmt.Fprintf(
				w.to,
				"time=%s level=WARN msg=\"Log lines dropped because the log was not read\" lines=%d\n",
				time.Now().UTC().Format(time.RFC3339),
				dropped-reported,
			)
			reported = dropped
		}
	}
}

// Flush writes the remaining lines, unless that takes too long.
func (w *logWriter) Flush() {
	timeout := time.After(logFlushTimeout)
	done := make(chan struct{})
	select {
	case w.flushed <- done:
	case <-timeout:
		return
	}
	select {
	case <-done:
	case <-timeout:
	}
}
