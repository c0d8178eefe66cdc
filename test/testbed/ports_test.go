package testbed

import (
	"net"
	"testing"
)

func TestPorts(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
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
	// The port is reserved in another directory, so that no other test takes it while it is free.
	var reserved portSet
	defer reserved.release()
	port := reserved.next()
	dir := t.TempDir()
	l, err := net.Listen("tcp", loopback(port))
	if err != nil {
		t.Fatal(err)
	}
	if claimPort(dir, port) != nil {
		t.Error("claimed a port that is in use")
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	lock := claimPort(dir, port)
	if lock == nil {
		t.Fatal("could not claim a free port")
	}
	if claimPort(dir, port) != nil {
		t.Error("claimed a port twice")
	}
	set := portSet{}
	set.locks = append(set.locks, lock)
	set.release()
	if again := claimPort(dir, port); again == nil {
		t.Error("could not claim a port that was given up")
	} else if err := again.Close(); err != nil {
		t.Error(err)
	}
}
