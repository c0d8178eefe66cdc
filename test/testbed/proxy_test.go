package testbed

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

// deadline is generous, because no successful test waits for it.
const deadline = time.Minute

// silence is how long tests wait for data that must not arrive. On a busy machine, a failure may
// be missed.
const silence = 50 * time.Millisecond

// startEcho starts a server that returns every line. It must be called first, and checks for
// leaked goroutines at the end.
func startEcho(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = l.Close()
	})
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				_, _ = io.Copy(conn, conn)
			}()
		}
	}()
	return l.Addr().String()
}

func newTestProxy(t *testing.T, target string) *Proxy {
	t.Helper()
	w, err := NewProxy(target)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Close)
	return w
}

// caller is a client that sends and receives lines.
type caller struct {
	*net.TCPConn
	in *bufio.Reader
}

func call(t *testing.T, w *Proxy) caller {
	t.Helper()
	conn, err := net.DialTimeout("tcp", w.Addr(), deadline)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return caller{conn.(*net.TCPConn), bufio.NewReader(conn)}
}

func (c caller) say(t *testing.T, line string) {
	t.Helper()
	if _, err := io.WriteString(c, line+"\n"); err != nil {
		t.Fatal(err)
	}
}

// hear reads a line with a timeout.
func (c caller) hear(d time.Duration) (string, error) {
	_ = c.SetReadDeadline(time.Now().Add(d))
	line, err := c.in.ReadString('\n')
	return line, err
}

func (c caller) wantEcho(t *testing.T, line string) {
	t.Helper()
	if got, err := c.hear(deadline); err != nil || got != line+"\n" {
		t.Fatalf("heard %q, %v; want %q", got, err, line)
	}
}

func (c caller) wantSilence(t *testing.T) {
	t.Helper()
	if got, err := c.hear(silence); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("heard %q, %v; want nothing", got, err)
	}
}

func (c caller) wantReset(t *testing.T) {
	t.Helper()
	if got, err := c.hear(deadline); !errors.Is(err, syscall.ECONNRESET) {
		t.Fatalf("heard %q, %v; want a reset", got, err)
	}
}

func TestProxyForwards(t *testing.T) {
	w := newTestProxy(t, startEcho(t))
	c := call(t, w)
	c.say(t, "one")
	c.wantEcho(t, "one")
	// Closing one direction leaves the other open.
	c.say(t, "two")
	if err := c.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	c.wantEcho(t, "two")
	if got, err := c.hear(deadline); !errors.Is(err, io.EOF) {
		t.Errorf("heard %q, %v; want the end", got, err)
	}
}

func TestProxyBlackhole(t *testing.T) {
	w := newTestProxy(t, startEcho(t))
	before := call(t, w)
	closing := call(t, w)
	for _, c := range []caller{before, closing} {
		c.say(t, "before")
		c.wantEcho(t, "before")
	}
	w.Blackhole()
	during := call(t, w)
	before.say(t, "lost")
	during.say(t, "early")
	if err := closing.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []caller{before, during, closing} {
		c.wantSilence(t)
	}
	w.Restore()
	before.wantEcho(t, "lost")
	during.wantEcho(t, "early")
	if got, err := closing.hear(deadline); !errors.Is(err, io.EOF) {
		t.Errorf("heard %q, %v; want the end", got, err)
	}
}

func TestProxyRefuse(t *testing.T) {
	w := newTestProxy(t, startEcho(t))
	c := call(t, w)
	c.say(t, "before")
	c.wantEcho(t, "before")
	for range 20 { // the port is reused every time
		w.Refuse()
		if conn, err := net.DialTimeout("tcp", w.Addr(), deadline); !errors.Is(err, syscall.ECONNREFUSED) {
			if err == nil {
				_ = conn.Close()
			}
			t.Fatalf("connecting gave %v, want a refusal", err)
		}
		w.Restore()
		after := call(t, w)
		after.say(t, "after")
		after.wantEcho(t, "after")
	}
	c.wantReset(t)
	w.Refuse()
	w.Blackhole() // replaces the refusal
	silent := call(t, w)
	silent.say(t, "hello")
	silent.wantSilence(t)
	w.Refuse()
	silent.wantReset(t)
}

func TestProxyReset(t *testing.T) {
	w := newTestProxy(t, startEcho(t))
	c := call(t, w)
	c.say(t, "before")
	c.wantEcho(t, "before")
	w.Reset()
	c.wantReset(t)
	again := call(t, w)
	again.say(t, "again")
	again.wantEcho(t, "again")
}

func TestProxyDelay(t *testing.T) {
	const delay = 300 * time.Millisecond
	w := newTestProxy(t, startEcho(t))
	c := call(t, w)
	c.say(t, "before")
	c.wantEcho(t, "before")
	w.Delay(delay)
	start := time.Now()
	lines := []string{"a", "b", "c", "d", "e", "f", "g", "h"}
	for _, line := range lines {
		c.say(t, line)
		time.Sleep(time.Millisecond) // send separate chunks
	}
	for i, line := range lines {
		c.wantEcho(t, line)
		if took := time.Since(start); i == 0 && took < delay {
			t.Errorf("the first line came after %v", took)
		}
	}
	w.Delay(time.Hour)
	c.say(t, "held")
	c.wantSilence(t)
	w.Delay(0)
	c.wantEcho(t, "held")
}

func TestProxyThrottle(t *testing.T) {
	w := newTestProxy(t, startEcho(t))
	c := call(t, w)
	w.Throttle(1000)
	start := time.Now()
	c.say(t, string(bytes.Repeat([]byte{'x'}, 400)))
	if line, err := c.hear(deadline); err != nil || len(line) != 401 {
		t.Fatalf("heard %d bytes, %v", len(line), err)
	}
	if took := time.Since(start); took < 300*time.Millisecond {
		t.Errorf("401 bytes took %v at 1000 bytes a second", took)
	}
	w.Throttle(1)
	slow := strings.Repeat("x", int(deadline/time.Second))
	c.say(t, slow)
	first, err := c.hear(silence)
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("heard %q, %v; want less than a line", first, err)
	}
	w.Restore()
	if rest, err := c.hear(deadline); err != nil || first+rest != slow+"\n" {
		t.Errorf("heard %q and %q, %v", first, rest, err)
	}
}

func TestProxyWithoutTarget(t *testing.T) {
	target := newTestProxy(t, startEcho(t))
	w := newTestProxy(t, target.Addr())
	target.Refuse()
	// The reset may arrive before Dial returns.
	if conn, err := net.DialTimeout("tcp", w.Addr(), deadline); err == nil {
		_, err = conn.Read(make([]byte, 1))
		_ = conn.Close()
		if !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("got %v, want a reset", err)
		}
	} else if !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("connecting gave %v, want a reset", err)
	}
	target.Restore()
	c := call(t, w)
	c.say(t, "there")
	c.wantEcho(t, "there")
}

func TestProxyClosed(t *testing.T) {
	w := newTestProxy(t, startEcho(t))
	c := call(t, w)
	w.Blackhole()
	c.say(t, "held")
	// The port stays reserved, so that no other test listens on it.
	reserved := portSet{locks: w.port.locks}
	defer reserved.release()
	w.port.locks = nil
	w.Close()
	c.wantReset(t)
	w.Restore()
	w.Close()
	if conn, err := net.DialTimeout("tcp", w.Addr(), deadline); err == nil {
		_ = conn.Close()
		t.Error("a closed proxy takes connections")
	}
}

func TestProxyHoldsFollowers(t *testing.T) {
	w := newTestProxy(t, startEcho(t))
	held := call(t, w)
	held.say(t, "broker-1-fetcher-0")
	held.wantEcho(t, "broker-1-fetcher-0")
	w.HoldFollowers(1)
	held.say(t, "fetch")
	other := call(t, w)
	other.say(t, "broker-11-fetcher-0")
	other.wantEcho(t, "broker-11-fetcher-0")
	held.wantSilence(t)
	w.Restore()
	held.wantEcho(t, "fetch")
}
