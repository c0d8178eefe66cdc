package fakenet

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// connect returns both ends of a connection whose listener is closed.
func connect(t *testing.T) (client, server net.Conn) {
	t.Helper()
	l, err := Listen("tcp", Host+":0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err = Dial(t.Context(), "tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	server, err = l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	return client, server
}

func TestClose(t *testing.T) {
	client, server := connect(t)
	go func() {
		_, _ = server.Write(make([]byte, 3*bufferSize))
		_ = server.Close()
	}()
	if n, err := io.Copy(io.Discard, client); n != 3*bufferSize || err != nil {
		t.Errorf("read %d bytes, error %v", n, err)
	}
	for _, want := range []error{nil, syscall.EPIPE} {
		if _, err := client.Write([]byte("x")); !errors.Is(err, want) {
			t.Errorf("write: got error %v, want %v", err, want)
		}
	}
	if _, err := Dial(t.Context(), "tcp", client.RemoteAddr().String()); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("dial: got error %v, want a refusal", err)
	}
}

func TestDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, _ := connect(t)
		for name, call := range map[string]func([]byte) (int, error){"read": client.Read, "write": client.Write} {
			deadline := time.Now().Add(time.Hour)
			if err := client.SetDeadline(deadline); err != nil {
				t.Fatal(err)
			}
			_, err := call(make([]byte, bufferSize+1))
			if !errors.Is(err, os.ErrDeadlineExceeded) || !time.Now().Equal(deadline) {
				t.Errorf("%s: got error %v, %v before the deadline", name, err, time.Until(deadline))
			}
		}
	})
}
