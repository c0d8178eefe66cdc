package poll

import (
	"context"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/collectors/analysis"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

func TestParseZooKeeperConnect(t *testing.T) {
	for connect, want := range map[string]string{
		"z2:2181,z1:2181/kafka/":      "z1:2181,z2:2181/kafka",
		"z1, z2:2182 ,z1:2181":        "z1:2181,z2:2182",
		"localhost:2181/":             "k1:2181",
		"127.0.0.1:2181,[::1]:2182":   "k1:2181,k1:2182",
		"[2001:db8::1]":               "[2001:db8::1]:2181",
		"z1:2181/kafka,z2:2181/kafka": "z1:2181/kafka,z2:2181/kafka",
		"z1:2181;$(reboot)":           "",
		"":                            "",
	} {
		servers, chroot := parseZooKeeperConnect(connect, "k1:9092")
		if got := strings.Join(servers, ",") + chroot; got != want {
			t.Errorf("%q: got %q, want %q", connect, got, want)
		}
	}
}

func FuzzParseZooKeeperConnect(f *testing.F) {
	f.Add("z2:2181, localhost,[::1]:2/kafka/")
	f.Fuzz(func(t *testing.T, connect string) {
		servers, chroot := parseZooKeeperConnect(connect, "k1:9092")
		if text := strings.Join(servers, ",") + chroot; strings.ContainsAny(text, " \n;$'\"`") {
			t.Errorf("%q is not safe to show as a flag", text)
		}
	})
}

func TestIgnoresManagedZooKeeper(t *testing.T) {
	for address, want := range map[string]bool{
		"b-1.prod.abc123.c2.kafka.eu-west-1.amazonaws.com:9094": true,
		"pkc-1.eu-west-1.aws.confluent.cloud:9092":              true,
		"kafka-prod.aivencloud.com:12693":                       true,
		"ec2-10-0-0-1.eu-west-1.compute.amazonaws.com:9092":     false,
		"kafka:9092": false,
	} {
		if got := ignoresZooKeeper(&config.Kafka{Brokers: []string{address}}); got != want {
			t.Errorf("%s: got %t", address, got)
		}
	}
}

// connectingBrokers are brokers with a zookeeper.connect.
type connectingBrokers struct {
	*fakeCluster
	connect string
}

func (b *connectingBrokers) BrokerConfigs(context.Context, kafka.Node, ...string) (map[string]string, error) {
	return map[string]string{zooKeeperConnectKey: b.connect}, nil
}

func (b *connectingBrokers) Metadata(ctx context.Context, n kafka.Node) (*kafka.Metadata, error) {
	metadata, err := b.fakeCluster.Metadata(ctx, n)
	metadata.ClusterID = "own"
	return metadata, err
}

// namedServer holds the cluster ID that its host name says.
type namedServer struct {
	registryOf
	address string
}

func (s namedServer) ClusterID(context.Context) (string, error) {
	id, _, _ := strings.Cut(s.address, ":")
	return id, nil
}

func TestOnlyServersOfTheClusterAreFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newKRaft()
		f.identity.Mode = cluster.ModeZooKeeper
		brokers := &connectingBrokers{f, "other:1,own:1"}
		cfg := testConfig(t)
		cfg.ZooKeeper = nil
		cfg.Kafka.Brokers = []string{"k0:9092"}
		cfg.Kafka.SASL.Username = "user"
		p := newPoller(cfg, analysis.Memory{}, nil, nil, brokers, slog.New(slog.DiscardHandler))
		defer p.Close()
		attempts := 0
		p.useZooKeeper(func(z config.ZooKeeper, _ cluster.KnownServers) ZooKeeperClients {
			if z.TLS.Enabled || z.SASL.Username != "" || !reflect.ValueOf(z.Auth).IsZero() {
				t.Errorf("got credentials in %+v", z)
			}
			if slices.Contains(z.Servers, "other:1") {
				attempts++
			}
			return ZooKeeperClients{Ensemble: f, Session: namedServer{registryOf{f}, z.Servers[0]}, Close: func() {}}
		}, cluster.KnownServers{})
		foundAfter := func(d time.Duration) string {
			for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Minute) {
				p.poll(t)
			}
			return p.Save(analysis.Memory{}).FoundZooKeeper.Connect()
		}
		if got := foundAfter(3 * time.Hour); got != "own:1" || attempts < 4 || attempts > 8 {
			t.Errorf("found %q, and tried the other server %d times", got, attempts)
		}
		brokers.connect = "own:2"
		if got := foundAfter(6 * time.Minute); got != "own:2" {
			t.Errorf("found %q after the brokers have moved", got)
		}
		f.identity.Mode = cluster.ModeKRaft
		if got := foundAfter(2 * time.Minute); got != "" {
			t.Errorf("found %q after a migration", got)
		}
		f.identity.Mode = cluster.ModeZooKeeper
		if got := foundAfter(2 * time.Minute); got != "own:2" {
			t.Errorf("found %q after a rollback", got)
		}
		brokers.connect = "other:2"
		if got := foundAfter(6 * time.Minute); got != "" || p.LastEnsemble() != nil {
			t.Errorf("found %q after the brokers have moved out of reach", got)
		}
	})
}
