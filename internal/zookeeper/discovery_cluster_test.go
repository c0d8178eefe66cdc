//go:build cluster

package zookeeper

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// routes lets names lead to real servers. Several servers of one name take turns.
type routes struct {
	mu      sync.Mutex
	servers map[string][]*testbed.Server
	dialed  int
}

func (r *routes) set(name string, servers ...*testbed.Server) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.servers[name] = servers
}

func (r *routes) dial(ctx context.Context, network, name string) (net.Conn, error) {
	r.mu.Lock()
	servers := r.servers[name]
	r.dialed++
	turn := r.dialed
	r.mu.Unlock()
	if len(servers) == 0 {
		return nil, &net.DNSError{Name: name, IsNotFound: true}
	}
	return defaultDial(ctx, network, servers[turn%len(servers)].Addr())
}

func TestDiscovery(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{ZooKeeper: "3.8.6", ZooKeeperOnly: true, OneJVM: true})
	other := testbed.StartT(t, testbed.Spec{ZooKeeper: "3.8.6", ZooKeeperOnly: true, OneJVM: true})
	network := &routes{servers: map[string][]*testbed.Server{}}
	members := []cluster.Member{{ID: "1", Host: "zk1", Voting: true}, {ID: "2", Host: "zk2", Voting: true}, {ID: "3", Host: "zk3", Voting: true}}
	configured := []string{"localhost:2181"}
	start := func(saved cluster.KnownServers) *Discovery {
		d := NewDiscovery(SessionOptions{Servers: configured, Dial: network.dial}, saved)
		t.Cleanup(d.Close)
		return d
	}
	poll := func(d *Discovery) *cluster.Ensemble {
		e, _ := NewEnsemble(configured, EnsembleOptions{Dial: network.dial, Discovery: d}).Read(within(t))
		e.Members = members
		e.Served = true
		d.nextSearch = time.Time{}
		d.Update(e)
		d.searches.Wait()
		return e
	}
	expect := func(step string, d *Discovery, want ...string) {
		t.Helper()
		poll(d)
		if diff := cmp.Diff(strings.Join(want, " "), strings.Join(d.Known().Discovered(), " ")); diff != "" {
			t.Fatalf("%s: wrong servers: %s", step, diff)
		}
	}

	network.set("localhost:2181", c.ZooKeepers()...)
	network.set("zk1:2181", c.ZooKeeper(0))
	network.set("zk2:2181", c.ZooKeeper(1))
	expect("the configured address is a load balancer", start(cluster.KnownServers{}))

	d := start(cluster.KnownServers{})
	network.set("localhost:2181", c.ZooKeeper(0))
	expect("a name does not resolve", d, "zk2:2181")
	if got := poll(d).Unconfigured(); !slices.Equal(got, []string{"zk3"}) {
		t.Errorf("got the note for %v, want it for zk3", got)
	}
	network.set("zk3:2181", other.ZooKeeper(2))
	expect("a server of another ensemble has the same ID", d, "zk2:2181")
	network.set("zk3:2181", c.ZooKeeper(1))
	expect("another member answers", d, "zk2:2181")
	network.set("zk3:2181", c.ZooKeeper(2))
	expect("all answer", d, "zk2:2181", "zk3:2181")

	network.set("localhost:2181", c.ZooKeeper(1))
	expect("the configured address has failed over", d, "zk1:2181", "zk3:2181")
	network.set("localhost:2181", other.ZooKeeper(0))
	expect("it leads to another ensemble", d)
	network.set("localhost:2181", c.ZooKeeper(0))
	expect("it is back", d, "zk2:2181", "zk3:2181")

	network.set("localhost:2181")
	d = start(d.Known())
	expect("restart while the configured server is down", d, "zk2:2181", "zk3:2181")
	e := poll(d)
	if serving, known := e.ServingVoters(); serving != 2 || !known || e.IsOutdated(&e.Servers[0]) {
		t.Errorf("got %d voters (known: %t), outdated: %t; want 2, and a member that is down", serving, known, e.IsOutdated(&e.Servers[0]))
	}
	t.Run("sessions", func(t *testing.T) { testDiscoveredSessions(t, d, network.dial) })

	network.set("zk3:2181")
	expect("a discovered server is down", d, "zk2:2181", "zk3:2181")
	members[2].Port = 2182
	network.set("zk3:2182", c.ZooKeeper(2))
	expect("it has moved", d, "zk2:2181", "zk3:2182")
	members = members[:2]
	if e := poll(d); len(e.Servers) != 2 {
		t.Errorf("a member has left: got servers %+v", e.Servers)
	}
	saved := d.Known()
	members = nil
	expect("the ensemble lists no members", d)

	configured = []string{"zk2:2181"}
	if got := start(saved).Known().Discovered(); len(got) > 0 {
		t.Errorf("other servers are configured: got %v", got)
	}
}

// testDiscoveredSessions opens sessions while the configured server is down.
func testDiscoveredSessions(t *testing.T, d *Discovery, dial DialFunc) {
	auth := func(string) (*Login, error) { return digestLogin("alice:secret"), nil }
	read := func(networks ...string) error {
		s := newTestSession(t, SessionOptions{Servers: d.configured, Discovery: d, Dial: dial, Auth: auth, LoginNetworks: networks})
		_, err := s.get(within(t), "/zookeeper")
		return err
	}
	if err := errors.Join(read(), read("127.0.0.0/8")); err != nil {
		t.Error(err)
	}
	if err := read("10.0.0.0/8"); !errors.Is(err, errCredentials) {
		t.Errorf("outside the networks: got error %v", err)
	}
}
