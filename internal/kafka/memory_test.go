package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"net"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/util/memory"
	"github.com/evenkeel/evenkeel/test/util/fakeserver"
)

// Three brokers that send oversized responses at the same time must not exhaust the memory
// of evenkeel, whose pod is limited to 384 MiB.
func TestResponseMemory(t *testing.T) {
	const (
		brokers = 3
		maxHeap = 150 << 20
	)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(384 << 20 * 9 / 10))
	maxResponse := uint32(memory.MaxResponse())
	chunk := make([]byte, 64<<10)
	for _, size := range []uint32{100 << 20, maxResponse} {
		for key, call := range allCalls {
			respond := func(conn net.Conn, correlation []byte) {
				_, _ = conn.Write(append(binary.BigEndian.AppendUint32(nil, size), correlation...))
				for sent := uint32(4); sent < size; sent += uint32(len(chunk)) {
					if _, err := conn.Write(chunk[:min(uint32(len(chunk)), size-sent)]); err != nil {
						return
					}
				}
				// Hang up at the next request, which would otherwise wait for its deadline.
				_, _ = conn.Read(make([]byte, 1))
			}
			runtime.GC()
			stop := make(chan struct{})
			heap := make(chan uint64)
			go func() { heap <- peakHeap(stop) }()
			var wg sync.WaitGroup
			for range brokers {
				f := newInvalidBroker(t, fakeserver.Listen(t), key, respond)
				c, _ := newLoginClient(t)
				wg.Go(func() {
					defer c.Close()
					ctx, cancel := context.WithTimeout(t.Context(), patience)
					defer cancel()
					err := call(ctx, c, f.node(5))
					var tooLarge *frameError
					if size > maxResponse && (!errors.As(err, &tooLarge) || !strings.HasPrefix(err.Error(), f.node(5).String()+": ")) {
						t.Errorf("request %d: %v, want it to be too large", key, err)
					}
				})
			}
			wg.Wait()
			close(stop)
			if peak := <-heap; peak > maxHeap {
				t.Errorf("request %d, responses of %d MiB: the heap grew to %d MiB", key, size>>20, peak>>20)
			}
		}
	}
}

// peakHeap returns the maximum size of the heap until stop is closed.
func peakHeap(stop <-chan struct{}) (peak uint64) {
	ticker := time.NewTicker(time.Millisecond)
	defer ticker.Stop()
	for {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		peak = max(peak, m.HeapAlloc)
		select {
		case <-ticker.C:
		case <-stop:
			return peak
		}
	}
}
