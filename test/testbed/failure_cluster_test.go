//go:build cluster && verify

package testbed

import (
	"context"
	"errors"
	"slices"
	"syscall"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestTestbed_ExpireSession kills and restarts the controller, and then another broker. The sessions must end through
// ExpireSession, and not count as failures.
func TestTestbed_ExpireSession(t *testing.T) {
	t.Parallel()
	for _, kafka := range Chosen("0.9.0.1", "2.1.1", "3.3.2", "3.9.2", "4.4.0") {
		t.Run(kafka, func(t *testing.T) {
			t.Parallel()
			spec := Spec{Kafka: kafka, KRaft: kafka == "3.3.2", Brokers: 3, ZooKeepers: 1}
			spec.Properties = map[string]string{"replica.lag.time.max.ms": "600000"} // Only the controller may shrink ISRs.
			c := StartT(t, spec)
			ctx := t.Context()
			must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
			controller, err := c.Controller(ctx)
			must(t, err)
			for _, s := range []*Server{controller, c.Broker((controller.ID() + 1) % 3)} {
				if s.ExpireSession(ctx) == nil {
					t.Fatalf("the session of %s was expired while it runs", s.Name())
				}
				expiry := s.expiry.Load()
				must(t, s.KillAndExpire(ctx))
				must(t, c.WaitForTopic(ctx, "test", haveISRs(2)))
				if expiry.appeared() {
					t.Errorf("the session of %s has expired by itself", s.Name())
				}
				must(t, s.Start(ctx))
				must(t, c.WaitForTopic(ctx, "test", haveISRs(3)))
			}
			must(t, c.findFailure())
		})
	}
}

func haveISRs(size int) func([]Partition) bool {
	return func(partitions []Partition) bool {
		return !slices.ContainsFunc(partitions, func(p Partition) bool { return len(p.ISR) != size })
	}
}

// TestTestbed_Failure signals servers without the knowledge of the testbed. A wait for something else must report that.
func TestTestbed_Failure(t *testing.T) {
	t.Parallel()
	short := map[string]string{"zookeeper.session.timeout.ms": "10000", "broker.session.timeout.ms": "10000"}
	broker := func(c *Cluster) *Server { return c.Broker(0) }
	for name, test := range map[string]struct {
		spec   Spec
		victim func(*Cluster) *Server
		signal syscall.Signal
	}{
		"ZooKeeper exits":     {Spec{ZooKeepers: 1, Brokers: 1}, func(c *Cluster) *Server { return c.ZooKeeper(0) }, syscall.SIGKILL},
		"broker exits":        {Spec{ZooKeepers: 1, Brokers: 1}, broker, syscall.SIGKILL},
		"broker stalls":       {Spec{ZooKeepers: 1, Brokers: 1, Properties: short}, broker, syscall.SIGSTOP},
		"KRaft broker stalls": {Spec{Kafka: "4.4.0", Controllers: 1, Brokers: 1, Properties: short}, broker, syscall.SIGSTOP},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := StartT(t, test.spec)
			must(t, c.findFailure())
			victim := test.victim(c)
			must(t, syscall.Kill(victim.PID(), test.signal))
			t.Cleanup(func() { must(t, victim.retire()) })
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			err := c.waitFor(ctx, "wait for nothing", func() error { return errors.New("not yet") })
			if !errors.Is(err, ErrServerFailed) {
				t.Errorf("got %v, want ErrServerFailed", err)
			}
			t.Run("subtest", func(t *testing.T) {
				if err := Failure(t); !errors.Is(err, ErrServerFailed) {
					t.Errorf("got %v, want ErrServerFailed", err)
				}
			})
		})
	}
}
