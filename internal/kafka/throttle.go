package kafka

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/timeouts"
)

// throttle is until when a broker asked this client to wait because it has exceeded a quota. The broker
// does not read further requests from the same connection until then.
type throttle struct {
	mu    sync.Mutex
	until time.Time
}

// observeThrottle records the throttle time of a response. Brokers before Kafka 2.0 have waited for that
// time before they responded (KIP-219).
func (c *brokerConn) observeThrottle(response kmsg.Response) {
	throttled, ok := response.(kmsg.ThrottleResponse)
	if !ok {
		return
	}
	millis, afterResponse := throttled.Throttle()
	if millis <= 0 || !afterResponse {
		return
	}
	t := c.cfg.throttle
	t.mu.Lock()
	defer t.mu.Unlock()
	// Another connection may still be muted for longer.
	t.until = time.Now().Add(max(time.Duration(millis)*time.Millisecond, time.Until(t.until)))
}

// wait waits until the broker accepts requests again. If ctx ends before, it returns cluster.ErrThrottled at once.
func (t *throttle) wait(ctx context.Context) error {
	t.mu.Lock()
	left := time.Until(t.until)
	t.mu.Unlock()
	if left <= 0 {
		return nil
	}
	if left >= timeLeft(ctx) || !timeouts.Sleep(ctx, left) {
		return fmt.Errorf("%w, and the broker accepts no requests for another %v: raise the quota of its user or client ID",
			cluster.ErrThrottled, left.Round(time.Millisecond))
	}
	return nil
}

// isThrottled reports whether nothing was sent because the broker throttles this client.
func isThrottled(err error) bool { return errors.Is(err, cluster.ErrThrottled) }
