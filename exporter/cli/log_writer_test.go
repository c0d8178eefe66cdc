package cli

import (
	"io"
	"strings"
	"testing"
	"time"
)

// TestLogWriterNeverBlocks logs into a pipe that nobody reads, and reads it afterwards.
func TestLogWriterNeverBlocks(t *testing.T) {
	r, pipe := io.Pipe()
	w := newLogWriter(pipe)
	const lines = 3 * logBuffer
	for range lines {
		if _, err := w.Write([]byte("line\n")); err != nil {
			t.Fatal(err)
		}
	}
	w.Flush() // gives up
	dropped := w.dropped.Load()
	if dropped < lines-logBuffer-1 || dropped >= lines {
		t.Errorf("%d of %d lines dropped", dropped, lines)
	}
	var text strings.Builder
	read := make(chan struct{})
	go func() {
		defer close(read)
		buf := make([]byte, 1024)
		for !strings.Contains(text.String(), "Log lines dropped") {
			n, err := r.Read(buf)
			if err != nil {
				return
			}
			text.Write(buf[:n])
		}
	}()
	select {
	case <-read:
	case <-time.After(time.Minute):
		t.Fatal("the dropped lines are not reported")
	}
	if n := strings.Count(text.String(), "line\n"); uint64(n) != lines-dropped {
		t.Errorf("%d lines written, want %d", n, lines-dropped)
	}
}
