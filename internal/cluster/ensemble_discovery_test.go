package cluster_test

import (
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestPossibleAddresses(t *testing.T) {
	remote := &cluster.Server{Name: "zk1:2281", Address: "10.0.0.1:2281"}
	local := &cluster.Server{Name: "localhost:2181", Address: "127.0.0.1:2181"}
	for _, test := range []struct {
		member cluster.Member
		other  *cluster.Server
		want   string
	}{
		{cluster.Member{Host: "zk2"}, remote, "zk2:2281"},
		{cluster.Member{Host: "zk2", Port: 2181}, remote, "zk2:2181 zk2:2281"},
		{cluster.Member{Host: "2001:db8::2", Port: 2181}, local, "[2001:db8::2]:2181"},
		{cluster.Member{Host: "0.0.0.0"}, local, ""},
		{cluster.Member{Host: "127.0.0.1", Port: 2182}, remote, ""},
		{cluster.Member{Host: "127.0.0.1", Port: 2182}, local, "127.0.0.1:2182 127.0.0.1:2181"},
	} {
		if got := strings.Join(test.member.PossibleAddresses(test.other), " "); got != test.want {
			t.Errorf("%+v next to %s: got %q, want %q", test.member, test.other.Name, got, test.want)
		}
	}
}

// A configured server that has never answered may be one of the members that seem to be missing.
func TestUndiscovered(t *testing.T) {
	e := &cluster.Ensemble{
		Members: []cluster.Member{{ID: "1", Host: "zk1"}, {ID: "2", Host: "zk2"}, {ID: "3", Host: "zk3"}},
		Servers: []cluster.Server{
			{Name: "10.0.0.1:2181", Member: "1", Mode: cluster.ModeFollower, Status: cluster.ServerOK},
			{Name: "10.0.0.2:2181", Mode: cluster.ModeUnreachable, Status: cluster.ServerRefused},
		},
	}
	if got := e.Undiscovered(); got != nil {
		t.Errorf("got %v, want none", got)
	}
	e.Servers[1].Member = "2"
	if got := e.Undiscovered(); len(got) != 1 || got[0].ID != "3" {
		t.Errorf("got %v, want member 3", got)
	}
}
