package testbed

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
)

const (
	lowestPort     = 20000
	ephemeralGuess = 32768 // Linux's default
)

// portSet has the ports of one cluster. Each is reserved by a lock on a file until release is called,
// because a stopped broker does not listen and could otherwise lose its port to another cluster. It is
// safe for concurrent use.
type portSet struct {
	mu    sync.Mutex
	locks []*os.File
}

// next reserves a free port of 127.0.0.1. It is below the ephemeral range, so that outgoing
// connections cannot take the port of a stopped server.
func (s *portSet) next() int {
	dir := filepath.Join(os.TempDir(), "evenkeel-testbed-ports")
	if err := os.MkdirAll(dir, 0o777); err != nil {
		panic("testbed: reserve a port: " + err.Error())
	}
	high := ephemeralStart()
	if high-lowestPort < 1000 { // unusual range: use the default
		high = ephemeralGuess
	}
	for range 100 * (high - lowestPort) {
		port := lowestPort + rand.IntN(high-lowestPort)
		if lock := claimPort(dir, port); lock != nil {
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

// release releases the ports. Each file is removed before it is unlocked, so that a process that
// gets the lock can detect the removal.
func (s *portSet) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.locks {
		_ = os.Remove(f.Name())
		_ = f.Close()
	}
	s.locks = nil
}

// claimPort returns the locked file of a free port, or nil.
func claimPort(dir string, port int) *os.File {
	name := filepath.Join(dir, strconv.Itoa(port))
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o666)
	if err != nil {
		return nil // owned by another user
	}
	if tryLock(f) && sameFile(f, name) && canListen(port) {
		return f
	}
	_ = f.Close()
	return nil
}

// sameFile reports whether name still refers to the open file.
func sameFile(f *os.File, name string) bool {
	held, err := f.Stat()
	now, err2 := os.Stat(name)
	return errors.Join(err, err2) == nil && os.SameFile(held, now)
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
