package zookeeper

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"time"
)

func TestClusterIDOfClosedConnection(t *testing.T) {
	for reply, want := range map[string]bool{"": false, "This ZooKeeper instance is not currently serving requests\n": true} {
		listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			for {
				conn, err := listener.Accept()
				if err != nil {
					return
				}
				request := make([]byte, 1024)
				if n, _ := conn.Read(request); n >= 4 && string(request[:4]) == "srvr" {
					_, _ = io.WriteString(conn, reply)
				}
				_ = conn.Close()
			}
		}()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		s := NewSession(SessionOptions{Servers: []string{listener.Addr().String()}})
		if _, err := s.ClusterID(ctx); err == nil || errors.Is(err, ErrNotServing) != want {
			t.Errorf("reply %q: got %v", reply, err)
		}
		cancel()
		s.Close()
		_ = listener.Close()
	}
}
