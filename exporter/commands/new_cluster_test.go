package commands

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/rebalance"
	"github.com/evenkeel/evenkeel/internal/util/security"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
	"github.com/evenkeel/evenkeel/test/util/fakenet"
	"github.com/evenkeel/evenkeel/test/util/fakeserver"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

// A busy cluster needs more than ten seconds to create the offsets topic. If that exists, a plan waits only once.
func TestPlanWaitsForNewOffsetsTopic(t *testing.T) {
	for _, isNew := range []bool{true, false} {
		fakenet.Test(t, func(t *testing.T) {
			dialLoadingCoordinator(t, time.Now().Add(25*time.Second))
			sim := simulation.New(simulation.Releases["4.4"])
			sim.IsZooKeeperConfigured = false
			sim.CreateTopic("orders", 3, 3)
			if isNew {
				delete(sim.Topics, cluster.OffsetsTopic)
			}
			cfg, err := config.Parse("test.yml", fmt.Appendf(nil, "clusters: [{name: a, %s}]", sim.Addresses()))
			if err != nil {
				t.Fatal(err)
			}
			log := slog.New(slog.DiscardHandler)
			readState := func() (*state.File, error) { return state.Read("", log) }
			p := &process{config: cfg.Clusters[0], log: log, connector: sim.Connector(func() {}), readState: readState}
			defer p.close()
			d, err := p.plan(t.Context(), rebalance.Manual{Reorder: true})
			if err != nil || d.IsBlockedBy(rebalance.NotLeader) == isNew {
				t.Errorf("new cluster %t: got %+v, %v", isNew, d.Blocked, err)
			}
		})
	}
}

// dialLoadingCoordinator leads all connections to a coordinator that cannot be joined before some time.
func dialLoadingCoordinator(t *testing.T, loaded time.Time) {
	listener, err := fakenet.Listen("tcp", fakenet.Host+":0")
	if err != nil {
		t.Fatal(err)
	}
	var coordinator fakekafka.Coordinator
	broker := fakekafka.Broker{Errorf: t.Errorf, Allow: fakekafka.GroupRequests, Handle: func(r fakekafka.Request) fakekafka.Response {
		switch {
		case r.Key == kmsg.FindCoordinator:
			return r.Answer(&kmsg.FindCoordinatorResponse{Host: fakenet.Host, Port: 9092})
		case r.Key == kmsg.JoinGroup && time.Now().Before(loaded):
			return r.Answer(&kmsg.JoinGroupResponse{ErrorCode: kerr.CoordinatorLoadInProgress.Code})
		default:
			return coordinator.Handle(r)
		}
	}}
	address := fakeserver.New(t, listener, broker.Serve).Addr().String()
	dial := security.DialSocket
	lookup := security.LookupHost
	t.Cleanup(func() {
		security.DialSocket = dial
		security.LookupHost = lookup
	})
	security.LookupHost = func(context.Context, *net.Resolver, string) ([]string, error) { return []string{fakenet.Host}, nil }
	security.DialSocket = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return fakenet.Dial(ctx, network, address)
	}
}
