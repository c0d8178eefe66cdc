//go:build cluster

package zookeeper

import (
	"errors"
	"net"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestSASL logs in to a real server that serves nobody else.
func TestSASL(t *testing.T) {
	t.Parallel()
	testSASL(t, "3.8.6", config.DigestMD5)
}

func testSASL(t *testing.T, release string, mechanism config.Mechanism) {
	c := testbed.StartT(t, testbed.Spec{
		ZooKeeper: release, ZooKeeperOnly: true, ZooKeepers: 1, ZooKeeperSASL: string(mechanism),
		Users:               map[string]string{"alice": "m² 5½"},
		ZooKeeperProperties: map[string]string{"sessionRequireClientSASLAuth": "true"},
	})
	_, port, err := net.SplitHostPort(c.ZooKeeper(0).Addr())
	if err != nil {
		t.Fatal(err)
	}
	sasl := config.ZooKeeperSASL{Mechanism: mechanism, Username: "alice", Password: "m² 5½"}
	if mechanism == config.GSSAPI {
		if err := c.KDC().AddPrincipal(t.Context(), "alice", "m² 5½"); err != nil {
			t.Fatal(err)
		}
		sasl.Kerberos = config.Kerberos{ServiceName: "zookeeper", Realm: c.KDC().Realm(), ConfigFile: c.KDC().ConfigFile()}
	}
	read := func(sasl config.ZooKeeperSASL) error {
		s := newTestSession(t, SessionOptions{Servers: []string{"localhost:" + port}, Auth: NewAuth(config.ZooKeeper{SASL: sasl})})
		_, err := s.get(within(t), "/zookeeper")
		return err
	}
	if err := read(sasl); err != nil {
		t.Error(err)
	}
	wrong := sasl
	wrong.Password = "wrong"
	if err := read(wrong); Reason(err) != cluster.ReasonPermission {
		t.Errorf("wrong password: got reason %s, error %v", Reason(err), err)
	}
	if err := read(config.ZooKeeperSASL{}); release != "3.4.14" && !errors.Is(err, errAuthRequired) {
		t.Errorf("no login: got error %v", err)
	}
}
