package testbed

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
)

const (
	lowestPort     = 20000
	ephemeralGuess = 32768 // Linux's default
)

// portSet has the TCP ports of one cluster. A stopped broker does not listen and could lose its port to another
// cluster, so each port is reserved by binding the UDP port with the same number. Unlike a lock file, that works
// across users and leaves nothing behind. It is safe for concurrent use.
type portSet struct {
	mu    sync.Mutex
	locks []net.PacketConn
}

// next reserves a free port of 127.0.0.1. It is below the ephemeral range, so that outgoing
// connections cannot take the port of a stopped server.
func (s *portSet) next() int {
	high := ephemeralStart()
	if high-lowestPort < 1000 { // unusual range: use the default
		high = ephemeralGuess
	}
	for range 100 * (high - lowestPort) {
		port := lowestPort + rand.IntN(high-lowestPort)
		if lock := claimPort(port); lock != nil {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.locks = append(s.locks, lock)
			return port
		}
	}
	panic(fmt.Sprintf("testbed: no free port between %d and %d", lowestPort, high))
}

// FreeAddress returns an address of 127.0.0.1 that nothing else uses until the end of the test.
func FreeAddress(t testing.TB) string {
	var ports portSet
	t.Cleanup(ports.release)
	return loopback(ports.next())
}

// release releases the ports.
func (s *portSet) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, lock := range s.locks {
		_ = lock.Close()
	}
	s.locks = nil
}

// claimPort returns the socket that reserves a port, or nil if the port is not free.
func claimPort(port int) net.PacketConn {
	lock, err := net.ListenPacket("udp", loopback(port))
	if err != nil {
		return nil
	}
	if !canListen(port) {
		_ = lock.Close()
		return nil
	}
	return lock
}

func canListen(port int) bool {
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return false
	}
	return l.Close() == nil
}

// ephemeralStart returns the first ephemeral port.
func ephemeralStart() int {
	b, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	if err != nil {
		return ephemeralGuess
	}
	if fields := strings.Fields(string(b)); len(fields) == 2 {
		if first, err := strconv.Atoi(fields[0]); err == nil {
			return first
		}
	}
	return ephemeralGuess
}
