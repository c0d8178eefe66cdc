package security

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
)

const podResolvConf = `nameserver 127.0.0.1
search monitoring.svc.cluster.local svc.cluster.local cluster.local
options ndots:5
`

// TestSearchDomains runs Go's resolver with the configuration of a Kubernetes pod, against a name server in memory.
func TestSearchDomains(t *testing.T) {
	if !withResolvConf(t, podResolvConf) {
		return
	}
	const host = "kafka-0.brokers.kafka.svc"
	const record = host + ".cluster.local."
	var server atomic.Pointer[nameServer]
	LookupHost = func(ctx context.Context, r *net.Resolver, host string) ([]string, error) {
		inMemory := &net.Resolver{PreferGo: true, StrictErrors: r.StrictErrors, Dial: server.Load().dial}
		return inMemory.LookupHost(ctx, host)
	}
	for name, c := range map[string]struct {
		server  nameServer
		want    []string
		isFault bool
	}{
		"the zone fails":       {nameServer{failing: ".cluster.local."}, []string{"127.77.0.1"}, true},
		"another domain fails": {nameServer{failing: ".monitoring.svc.cluster.local.", record: record, ip: "127.77.0.2"}, []string{"127.77.0.2"}, false},
		"the name is deleted":  {nameServer{}, nil, false},
	} {
		var r Resolver
		server.Store(&nameServer{record: record, ip: "127.77.0.1"})
		if _, err := r.resolve(t.Context(), host); err != nil {
			t.Fatal(err)
		}
		server.Store(&c.server)
		ips, err := r.resolve(t.Context(), host)
		if !slices.Equal(ips, c.want) || isNotFound(err) != (c.want == nil) {
			t.Errorf("%s: got %v, %v, want %v", name, ips, err, c.want)
		}
		if err := r.Check([]string{host + ":9092"}); (err != nil) != c.isFault {
			t.Errorf("%s: Check returned %v", name, err)
		}
	}
}

// withResolvConf runs a test again in a process that has its own /etc/resolv.conf and no network, because Go reads
// search domains from nowhere else. It returns true in that process.
func withResolvConf(t *testing.T, content string) bool {
	t.Helper()
	const variable = "EVENKEEL_TEST_RESOLV_CONF"
	if file := os.Getenv(variable); file != "" {
		if err := syscall.Mount(file, "/etc/resolv.conf", "", syscall.MS_BIND, ""); err != nil {
			t.Skipf("cannot mount /etc/resolv.conf: %v", err)
		}
		return true
	}
	file := filepath.Join(t.TempDir(), "resolv.conf")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), variable+"="+file)
	// Mounts in a new user namespace never propagate to the host.
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	output, err := cmd.CombinedOutput()
	switch {
	case cmd.Process == nil:
		t.Skipf("cannot create namespaces: %v", err)
	case err != nil:
		t.Errorf("%v\n%s", err, output)
	case strings.Contains(string(output), "--- SKIP"):
		t.Skip(string(output))
	}
	return false
}

// nameServer knows the IPv4 address of at most one name, and returns SERVFAIL for names with the suffix failing.
type nameServer struct {
	record  string
	ip      string
	failing string
}

// dial returns a connection that answers one query, which is framed as in TCP.
func (s *nameServer) dial(context.Context, string, string) (net.Conn, error) {
	client, conn := net.Pipe()
	go func() {
		defer func() { _ = conn.Close() }()
		var size uint16
		if binary.Read(conn, binary.BigEndian, &size) != nil {
			return
		}
		query := make([]byte, size)
		if _, err := io.ReadFull(conn, query); err != nil {
			return
		}
		response := s.answer(query)
		_, _ = conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(response))), response...))
	}()
	return client, nil
}

// answer returns the response to a query; see RFC 1035, section 4.1.
func (s *nameServer) answer(query []byte) []byte {
	const (
		headerSize = 12
		typeA      = 1
		servFail   = 2
		nxDomain   = 3
	)
	name := ""
	end := headerSize
	for query[end] > 0 {
		next := end + 1 + int(query[end])
		name += string(query[end+1:next]) + "."
		end = next
	}
	// The response has the ID and the question of the query, and says that recursion is available.
	response := slices.Concat(query[:2], []byte{0x81, 0x80, 0, 1, 0, 0, 0, 0, 0, 0}, query[headerSize:end+5])
	switch {
	case s.failing != "" && strings.HasSuffix(name, s.failing):
		response[3] |= servFail
	case name != s.record:
		response[3] |= nxDomain
	case query[end+2] == typeA:
		// The only answer points to the name in the question.
		response[7] = 1
		response = slices.Concat(response, []byte{0xc0, headerSize, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4}, net.ParseIP(s.ip).To4())
	}
	return response
}
