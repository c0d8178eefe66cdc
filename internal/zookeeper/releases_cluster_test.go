//go:build cluster && verify

package zookeeper

import (
	"crypto/x509"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsClients_ObserverAndReadOnlyServer checks the modes of real servers, and that a read-only server
// is refused.
func TestCollectorsClients_ObserverAndReadOnlyServer(t *testing.T) {
	for release, members := range map[string]int{"3.4.6": 0, "3.9.5": 3, "3.10.0": 3} {
		t.Run(release, func(t *testing.T) {
			c := testbed.StartT(t, testbed.Spec{
				ZooKeeper: release, ZooKeeperOnly: true, ZooKeepers: 2, Observers: 1,
				ZooKeeperOptions: []string{"-Dreadonlymode.enabled=true"},
			})
			var names []string
			for _, s := range c.ZooKeepers() {
				names = append(names, s.Addr())
			}
			e := NewEnsemble(names, EnsembleOptions{})
			out, faults := e.Read(t.Context())
			voters, known := out.ServingVoters()
			if out.Servers[2].Mode != cluster.ModeObserver || voters != 2 || !known || len(faults) > 0 {
				t.Errorf("%+v, faults %v", out, faults)
			}
			s := newTestSession(t, SessionOptions{Servers: names[:2]})
			reported, err := s.Members(within(t))
			out.Members = reported
			if err != nil || len(reported) != members {
				t.Errorf("members %+v, error %v", reported, err)
			}
			if n, known := out.Voters(); known != (members > 0) || known && n != 2 {
				t.Errorf("%d voters, known %v", n, known)
			}
			if err := c.ZooKeeper(0).Kill(); err != nil {
				t.Fatal(err)
			}
			eventually(t, "the voter that is left serves read-only", func() bool {
				out, _ = e.Read(t.Context())
				return out.Servers[1].Mode == cluster.ModeReadOnly
			})
			if has, known := out.HasQuorum(); has || !known {
				t.Errorf("quorum %v (%v)", has, known)
			}
			alone := newTestSession(t, SessionOptions{Servers: names[1:2]})
			if _, err := alone.get(within(t), "/zookeeper"); Reason(err) != string(cluster.ServerNotServing) {
				t.Errorf("a session with a read-only server: %v", err)
			}
		})
	}
}

// TestCollectorsClients_AdminServer compares real AdminServers with mntr.
func TestCollectorsClients_AdminServer(t *testing.T) {
	for _, release := range []string{"3.5.10", "3.9.5", "3.10.0"} {
		t.Run(release, func(t *testing.T) {
			c := testbed.StartT(t, testbed.Spec{ZooKeeper: release, ZooKeeperOnly: true, ZooKeepers: 1, AdminServer: true})
			_, port, err := net.SplitHostPort(c.ZooKeeper(0).AdminAddr())
			if err != nil {
				t.Fatal(err)
			}
			var opts EnsembleOptions
			opts.AdminPort, err = strconv.Atoi(port)
			if err != nil {
				t.Fatal(err)
			}
			eventually(t, "the AdminServer answers", func() bool { // its first response takes long
				got, faults := readOne(t, NewEnsemble([]string{c.ZooKeeper(0).Addr()}, opts))
				return got.Stats["zk_max_file_descriptor_count"] > 0 && len(faults) == 0
			})
		})
	}
}

// TestCollectorsClients_TLSAndDigest connects to the secure port of real servers.
func TestCollectorsClients_TLSAndDigest(t *testing.T) {
	for _, release := range []string{"3.5.10", "3.9.5", "3.10.0"} {
		t.Run(release, func(t *testing.T) {
			secure, pool, c := startSecure(t, release)
			if _, err := c.ZK().Create("/secret", []byte("reported"), 0, zk.DigestACL(zk.PermAll, "watcher", secret)); err != nil {
				t.Fatal(err)
			}
			got, faults := readAnswer(t, NewEnsemble([]string{secure}, EnsembleOptions{Dial: tlsDial(pool)}))
			if got.Mode != cluster.ModeStandalone || got.Version != release || len(faults) > 0 {
				t.Errorf("words over TLS: %+v, faults %v", got, faults)
			}
			s := newTestSession(t, SessionOptions{Servers: []string{secure}, Dial: tlsDial(pool), Auth: digest(passwordOf(secret))})
			mustGet(t, s, "/secret", "reported")
			wrong := newTestSession(t, SessionOptions{Servers: []string{secure}, Dial: tlsDial(pool), Auth: digest(passwordOf("wrong"))})
			if _, err := wrong.get(within(t), "/secret"); Reason(err) != cluster.ReasonPermission {
				t.Errorf("with the wrong password: %v", err)
			}
			plain, _ := readAnswer(t, NewEnsemble([]string{c.ZooKeeper(0).Addr()}, EnsembleOptions{Dial: tlsDial(pool)}))
			if plain.Status != cluster.ServerTLSError {
				t.Errorf("TLS to the plain port: %s, %v", plain.Status, plain.Err)
			}
			// A server needs more than four bytes to detect plaintext.
			silent, _ := readOne(t, NewEnsemble([]string{secure}, EnsembleOptions{}))
			if silent.Mode != cluster.ModeUnreachable || silent.Status != cluster.ServerTimeout && silent.Status != cluster.ServerTLSError {
				t.Errorf("plain words to the secure port: %s, %v", silent.Status, silent.Err)
			}
			lost := newTestSession(t, SessionOptions{Servers: []string{secure}})
			_, err := lost.get(within(t), "/secret")
			if status := Reason(err); status != string(cluster.ServerTLSError) && status != string(cluster.ServerNotServing) {
				t.Errorf("a plain session with the secure port: %s, %v", status, err)
			}
			t.Logf("plain to the secure port: words %v; session %v", silent.Err, err)
		})
	}
}

// readAnswer reads a server until it answers in time, which a new JVM on a busy machine may not do at first.
func readAnswer(t *testing.T, e *Ensemble) (server cluster.Server, faults []cluster.Fault) {
	t.Helper()
	isTimeout := func(f cluster.Fault) bool { return f.Reason == string(cluster.ServerTimeout) }
	eventually(t, "the server answers in time", func() bool {
		server, faults = readOne(t, e)
		return server.Status != cluster.ServerTimeout && !slices.ContainsFunc(faults, isTimeout)
	})
	return server, faults
}

// startSecure starts a server with a TLS port and a plaintext port.
func startSecure(t *testing.T, release string) (secure string, pool *x509.CertPool, c *testbed.Cluster) {
	t.Helper()
	cert, pool := newCertificate(t)
	key, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "server.pem")
	both := append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Certificate[0]})...)
	if err := os.WriteFile(file, both, 0o600); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	secure = l.Addr().String()
	_, port, _ := net.SplitHostPort(secure)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return secure, pool, testbed.StartT(t, testbed.Spec{
		ZooKeeper: release, ZooKeeperOnly: true, ZooKeepers: 1,
		ZooKeeperProperties: map[string]string{
			"secureClientPort":        port,
			"serverCnxnFactory":       "org.apache.zookeeper.server.NettyServerCnxnFactory",
			"ssl.keyStore.location":   file,
			"ssl.keyStore.type":       "PEM",
			"ssl.trustStore.location": file,
			"ssl.trustStore.type":     "PEM",
			"ssl.clientAuth":          "none",
		},
	})
}

// TestCollectorsClients_SASL covers both mechanisms.
func TestCollectorsClients_SASL(t *testing.T) {
	for _, release := range []string{"3.4.14", "3.6.4", "3.8.6", "3.10.0"} {
		for _, mechanism := range []config.Mechanism{config.DigestMD5, config.GSSAPI} {
			t.Run(release+"/"+string(mechanism), func(t *testing.T) { testSASL(t, release, mechanism) })
		}
	}
}
