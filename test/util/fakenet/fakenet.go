// Package fakenet is a TCP network in memory, for tests.
//
// The clock of a [testing/synctest] bubble stands still while a goroutine waits for a real socket. It advances while
// goroutines wait for this network. So a timeout takes no real time, and it never ends a call that is only slow.
package fakenet

import (
	"context"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
)

// Host is the IP address of all listeners. It is a loopback address, so that a test that uses the real network by
// mistake does not leave the machine.
const Host = "127.77.0.1"

var (
	mu        sync.Mutex
	listeners = map[netip.AddrPort]*listener{}
	lastPort  uint16
)

// Listen is like [net.Listen]. For port 0 it chooses the ports in turn, so that one that was closed stays free.
// A listener must only be used in the bubble that has created it.
func Listen(network, address string) (net.Listener, error) {
	addr, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	mu.Lock()
	defer mu.Unlock()
	for addr.Port() == 0 {
		lastPort++
		if next := netip.AddrPortFrom(addr.Addr(), lastPort); listeners[next] == nil {
			addr = next
		}
	}
	if listeners[addr] != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: os.NewSyscallError("bind", syscall.EADDRINUSE)}
	}
	l := &listener{addr: addr, changed: sync.NewCond(&mu)}
	listeners[addr] = l
	return l, nil
}

// Dial is like [net.Dialer.DialContext]. No host name can be resolved.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if err := ctx.Err(); err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	addr, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}}
	}
	remote := net.TCPAddrFromAddrPort(addr)
	mu.Lock()
	defer mu.Unlock()
	l := listeners[addr]
	if l == nil {
		return nil, &net.OpError{Op: "dial", Net: network, Addr: remote, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	}
	client, server := newPair(&net.TCPAddr{IP: net.ParseIP(Host)}, remote)
	l.backlog = append(l.backlog, server)
	l.changed.Broadcast()
	return client, nil
}

// LookupHost is like [net.Resolver.LookupHost]. No host name exists.
func LookupHost(_ context.Context, _ *net.Resolver, host string) ([]string, error) {
	return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
}

// listener is guarded by mu.
type listener struct {
	addr    netip.AddrPort
	changed *sync.Cond
	backlog []*conn
	closed  bool
}

// Accept implements [net.Listener].
func (l *listener) Accept() (net.Conn, error) {
	mu.Lock()
	defer mu.Unlock()
	for len(l.backlog) == 0 && !l.closed {
		l.changed.Wait()
	}
	if l.closed {
		return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
	}
	c := l.backlog[0]
	l.backlog = l.backlog[1:]
	return c, nil
}

// Close also closes the connections that were not accepted.
func (l *listener) Close() error {
	mu.Lock()
	defer mu.Unlock()
	if l.closed {
		return &net.OpError{Op: "close", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
	}
	l.closed = true
	delete(listeners, l.addr)
	for _, c := range l.backlog {
		_ = c.Close()
	}
	l.changed.Broadcast()
	return nil
}

// Addr implements [net.Listener].
func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.addr) }
