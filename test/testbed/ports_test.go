package testbed

import (
	"net"
	"os"
	"testing"
)

func TestPorts(t *testing.T) {
	// Reservations need no directory, which another user could own.
	t.Setenv("TMPDIR", os.DevNull)
	var sets [2]portSet
	seen := map[int]bool{}
	for range 20 {
		for i := range sets {
			port := sets[i].next()
			if seen[port] || port < lowestPort || port >= ephemeralStart() {
				t.Errorf("port %d is used twice, or not between %d and %d", port, lowestPort, ephemeralStart())
			}
			seen[port] = true
		}
	}
	for i := range sets {
		sets[i].release()
	}
}

func TestClaimPort(t *testing.T) {
	// Other tests do not take ports below lowestPort.
	port := lowestPort - 1 - os.Getpid()%5000
	for !canListen(port) {
		port--
	}
	l, err := net.Listen("tcp", loopback(port))
	if err != nil {
		t.Fatal(err)
	}
	if claimPort(port) != nil {
		t.Error("claimed a port that is in use")
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	lock := claimPort(port)
	if lock == nil {
		t.Fatal("could not claim a free port")
	}
	if claimPort(port) != nil {
		t.Error("claimed a port twice")
	}
	set := portSet{}
	set.locks = append(set.locks, lock)
	set.release()
	if again := claimPort(port); again == nil {
		t.Error("could not claim a port that was given up")
	} else if err := again.Close(); err != nil {
		t.Error(err)
	}
}
