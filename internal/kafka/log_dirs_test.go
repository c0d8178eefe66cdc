package kafka

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/fakenet"
)

func TestLogDirsOfHungDisk(t *testing.T) {
	fakenet.Test(t, func(t *testing.T) {
		var blocked atomic.Int32
		recovered := make(chan struct{})
		f := newKRaftBrokerOn(t, listenInMemory(t), func(r fakeRequest) fakeResponse {
			blocked.Add(1)
			<-recovered
			return r.answer(&kmsg.DescribeLogDirsResponse{Dirs: []kmsg.DescribeLogDirsResponseDir{{Dir: "/data"}}})
		})
		c := newClientInMemory(t, nil)
		for range 12 * 60 {
			if dirs, err := c.LogDirs(t.Context(), f.node(0)); dirs != nil || Status(err) != cluster.BrokerTimeout {
				t.Errorf("got %v, %v; want a timeout", dirs, err)
			}
			time.Sleep(time.Minute)
		}
		if got := blocked.Load(); got != 2 {
			t.Errorf("%d threads are blocked, want two", got)
		}
		close(recovered)
		synctest.Wait()
		if dirs, err := c.LogDirs(t.Context(), f.node(0)); len(dirs) != 1 || err != nil {
			t.Errorf("got %v, %v after the disk has recovered", dirs, err)
		}
	})
}

func TestLogDirsWaitEnds(t *testing.T) {
	for _, name := range []string{"connection hangs", "broker is replaced"} {
		t.Run(name, func(t *testing.T) {
			fakenet.Test(t, func(t *testing.T) { testLogDirsWaitEnds(t, name == "connection hangs") })
		})
	}
}

func testLogDirsWaitEnds(t *testing.T, dialHangs bool) {
	var isBroken, hasMoved atomic.Bool
	isBroken.Store(true)
	f := newKRaftBrokerOn(t, listenInMemory(t), func(r fakeRequest) fakeResponse {
		if isBroken.Load() {
			return fakeResponse{}
		}
		return r.answer(&kmsg.DescribeLogDirsResponse{Dirs: []kmsg.DescribeLogDirsResponseDir{{Dir: "/data"}}})
	})
	var dials atomic.Int32
	c := NewClient(Options{
		HasMoved: func(string, net.Addr) bool { return hasMoved.Load() },
		Dial: func(ctx context.Context, network, addr string) (net.Conn, error) {
			if dials.Add(1) == 2 && dialHangs {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return fakenet.Dial(ctx, network, addr)
		},
	})
	defer c.Close()
	askTwice := func() (err error) {
		for range 2 {
			_, err = c.LogDirs(t.Context(), f.node(0))
			time.Sleep(time.Minute)
		}
		return err
	}
	if askTwice() == nil {
		t.Fatal("got no error")
	}
	isBroken.Store(false)
	hasMoved.Store(!dialHangs)
	if err := askTwice(); err != nil {
		t.Error(err)
	}
}

// TestThreadLimit has a broker that closes each connection instead of responding, and a new client for each request.
func TestThreadLimit(t *testing.T) {
	for delay, want := range map[time.Duration]int32{0: 24, 2 * time.Second: 2, 10 * time.Minute: 2} {
		fakenet.Test(t, func(t *testing.T) {
			var received atomic.Int32
			f := newKRaftBrokerOn(t, listenInMemory(t), func(fakeRequest) fakeResponse {
				received.Add(1)
				time.Sleep(delay)
				return fakeResponse{close: true}
			})
			var limit ThreadLimit
			for i := range 24 {
				c := NewClient(Options{Dial: fakenet.Dial, ThreadLimit: &limit})
				_, err := c.LogDirs(t.Context(), f.node(0))
				c.Close()
				if i == 2 && errors.Is(err, ErrWithheld) != (delay > 0) {
					t.Errorf("closed after %v: got %v for the third request", delay, err)
				}
				time.Sleep(20 * time.Minute)
			}
			if got := received.Load(); got != want {
				t.Errorf("closed after %v: got %d requests, want %d", delay, got, want)
			}
		})
	}
}
