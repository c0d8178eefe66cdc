// Package fakeserver accepts the connections of a fake server, on the real network or on that of package fakenet.
package fakeserver

import (
	"net"
	"sync"
	"testing"
)

// Server serves each connection in a goroutine of its own.
type Server struct {
	listener net.Listener
	running  sync.WaitGroup

	mu        sync.Mutex
	open      map[net.Conn]bool
	accepted  int
	isStopped bool
}

// Start calls serve for each connection, and closes the connection when serve returns. The caller must call Stop.
func Start(listener net.Listener, serve func(net.Conn)) *Server {
	s := &Server{listener: listener, open: map[net.Conn]bool{}}
	s.running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			s.add(conn)
			s.running.Go(func() {
				defer s.remove(conn)
				serve(conn)
			})
		}
	})
	return s
}

// New starts a server that is stopped when the test ends.
func New(t testing.TB, listener net.Listener, serve func(net.Conn)) *Server {
	s := Start(listener, serve)
	t.Cleanup(s.Stop)
	return s
}

// Listen returns a real loopback listener that is closed when the test ends.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener
}

func (s *Server) add(conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open[conn] = true
	s.accepted++
	// Stop would wait forever for a connection that was accepted just before it.
	if s.isStopped {
		_ = conn.Close()
	}
}

func (s *Server) remove(conn net.Conn) {
	_ = conn.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, conn)
}

// Addr returns the address on which the server listens.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// Accepted returns the number of connections so far.
func (s *Server) Accepted() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.accepted
}

// CloseConns closes all connections. The server accepts new ones.
func (s *Server) CloseConns() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for conn := range s.open {
		_ = conn.Close()
	}
}

// ResetConns closes all connections with RST, as the kernel does for a killed process. It needs the real network.
func (s *Server) ResetConns() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for conn := range s.open {
		_ = conn.(*net.TCPConn).SetLinger(0)
		_ = conn.Close()
	}
}

// Stop closes the listener and all connections, and waits until each call of serve has returned.
func (s *Server) Stop() {
	s.mu.Lock()
	s.isStopped = true
	s.mu.Unlock()
	_ = s.listener.Close()
	s.CloseConns()
	s.running.Wait()
}
