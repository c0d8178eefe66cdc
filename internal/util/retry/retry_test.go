package retry

import (
	"errors"
	"testing"
	"time"
)

func TestBackoff(t *testing.T) {
	failure := errors.New("denied")
	for name, tc := range map[string]struct {
		wait Wait
		want []time.Duration
	}{
		"fixed":    {Fixed(time.Minute), []time.Duration{time.Minute, time.Minute}},
		"doubling": {Doubling(10 * time.Second), []time.Duration{0, time.Second, 3 * time.Second, 7 * time.Second, 10 * time.Second}},
	} {
		t.Run(name, func(t *testing.T) {
			var b Backoff
			now := time.Now()
			// The second round shows that failures before a success do not delay later retries.
			for range 2 {
				for i, want := range tc.want {
					b.Record(now, failure, tc.wait)
					now = now.Add(want)
					if !errors.Is(b.Check(now.Add(-1)), failure) || b.Check(now) != nil || b.Failures != i+1 {
						t.Fatalf("after %d failures: got %+v, want a wait of %v", i+1, b, want)
					}
					now = now.Add(time.Second)
				}
				b.Record(now, nil, tc.wait)
				if b != (Backoff{}) {
					t.Fatalf("after a success: got %+v, want no backoff", b)
				}
			}
		})
	}
}
