package poll

import (
	"cmp"
	"context"
	"errors"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/configs"
	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/util/retry"
)

// Without zookeeper.servers, evenkeel monitors the servers in a broker's zookeeper.connect that hold the ID of the
// cluster. It sends them no credentials, and keeps reading brokers and partitions from the brokers.

const (
	zooKeeperConnectKey  = "zookeeper.connect"
	defaultZooKeeperPort = "2181"
	// confirmTimeout is how long a poll waits for servers that may be out of reach.
	confirmTimeout = 2 * time.Second
	// minConfirmPause and maxConfirmPause limit the pause before such servers are tried again.
	minConfirmPause = 5 * time.Minute
	maxConfirmPause = time.Hour
	// outageConfirmPause replaces them while the brokers are waiting for ZooKeeper.
	outageConfirmPause = time.Minute
)

var errUnconfirmed = errors.New("a server has not shown the ID of the cluster")

// zooKeeperSearch is the state of the search for ZooKeeper.
type zooKeeperSearch struct {
	cluster.FoundZooKeeper
	// open returns the clients for some servers. It is nil if evenkeel does not search.
	open func(cfg config.ZooKeeper, saved cluster.KnownServers) ZooKeeperClients
	// connect is the broker's zookeeper.connect with the hosts that evenkeel has to use, as it was read at asked.
	connect string
	asked   time.Time
	backoff retry.Backoff
}

// managedAddress matches the addresses of Amazon MSK, Confluent Cloud and Aiven.
var managedAddress = regexp.MustCompile(`(?i)\.(kafka(-serverless)?\.[a-z0-9-]+\.amazonaws\.com(\.cn)?|confluent\.cloud|aivencloud\.com)\.?:\d+$`)

// ignoresZooKeeper reports whether a provider runs the cluster's ZooKeeper, or the user does not want it monitored.
func ignoresZooKeeper(cfg *config.Kafka) bool {
	return cfg.HideZooKeeperNote || cfg.SASL.Mechanism == config.AWSMSKIAM || slices.ContainsFunc(cfg.Brokers, managedAddress.MatchString)
}

// searchZooKeeper starts to monitor the servers that have become known, in this poll already.
func (r *pollState) searchZooKeeper(ctx context.Context) {
	search := &r.reader.search
	before := search.Connect()
	if search.open != nil && r.ClusterID != "" {
		r.readZooKeeperConnect(ctx)
		r.confirmServers(ctx)
	}
	if search.Connect() != before {
		r.reader.useFound(search.FoundZooKeeper, cluster.KnownServers{})
		r.Ensemble = nil
		delete(r.Outcomes, cluster.SourceEnsemble)
		r.readEnsemble(ctx)
		// The servers may show that the outage has ended for which earlier processes have sent requests.
		if r.Ensemble != nil && r.reader.zooKeeperCheck.IsWaiting(r.Round) {
			r.readConfigs(ctx)
		}
	}
	if c := r.ZooKeeperCheck; c != nil {
		c.Connect = search.connect
		c.HidesNote = ignoresZooKeeper(&r.Config.Kafka)
	}
}

// readZooKeeperConnect keeps asking the same broker for as long as the cluster has it.
func (r *pollState) readZooKeeperConnect(ctx context.Context) {
	search := &r.reader.search
	nodes := r.AnsweringWith(func(i kafka.Identity) bool { return i.Configs && i.Mode == cluster.ModeZooKeeper })
	if b := r.Broker(search.Broker); b != nil && len(search.Servers) > 0 {
		nodes = slices.DeleteFunc(nodes, func(n kafka.Node) bool { return n.ID != b.ID })
	}
	if len(nodes) == 0 || r.Started.Sub(search.asked) < configs.MaxAge || ctx.Err() != nil {
		return
	}
	n := nodes[0]
	ctx, cancel := round.WithShare(ctx, 2)
	defer cancel()
	search.asked = r.Started
	values, _ := r.Kafka.BrokerConfigs(ctx, n, zooKeeperConnectKey)
	listed, chroot := parseZooKeeperConnect(values[zooKeeperConnectKey], n.Addr)
	if len(listed) == 0 {
		return
	}
	connect := strings.Join(listed, ",") + chroot
	if connect != search.connect {
		search.connect = connect
		search.backoff = retry.Backoff{}
	}
	found := cluster.FoundZooKeeper{Broker: n.ID, Chroot: chroot}
	for _, server := range listed {
		if chroot == search.Chroot && slices.Contains(search.Servers, server) {
			found.Servers = append(found.Servers, server)
		} else {
			found.Unconfirmed = append(found.Unconfirmed, server)
		}
	}
	search.FoundZooKeeper = found
}

// zooKeeperConnect matches the values that are safe to show as a flag.
var zooKeeperConnect = regexp.MustCompile(`^[\w.:,/\[\]-]{1,500}$`)

// parseZooKeeperConnect returns the sorted servers and the chroot. A loopback address means the host of the broker.
func parseZooKeeperConnect(connect, brokerAddress string) (servers []string, chroot string) {
	connect = strings.Join(strings.Fields(connect), "")
	if !zooKeeperConnect.MatchString(connect) {
		return nil, ""
	}
	list, path, _ := strings.Cut(connect, "/")
	brokerHost, _, _ := net.SplitHostPort(brokerAddress)
	for _, server := range strings.FieldsFunc(list, func(r rune) bool { return r == ',' }) {
		host, port, err := net.SplitHostPort(server)
		if err != nil {
			host = strings.Trim(server, "[]")
		}
		if cluster.IsLoopback(host) && !cluster.IsLoopback(brokerHost) {
			host = brokerHost
		}
		servers = append(servers, net.JoinHostPort(host, cmp.Or(port, defaultZooKeeperPort)))
	}
	slices.Sort(servers)
	return slices.Compact(servers), strings.TrimSuffix("/"+path, "/")
}

// confirmServers asks each unconfirmed server for the ID of its cluster.
func (r *pollState) confirmServers(ctx context.Context) {
	search := &r.reader.search
	if len(search.Unconfirmed) == 0 || search.backoff.Check(r.Started) != nil || !round.HasTime(ctx, confirmTimeout/2) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	holdsCluster := make([]bool, len(search.Unconfirmed))
	var wg sync.WaitGroup
	for i, server := range search.Unconfirmed {
		clients := search.open(config.ZooKeeper{Servers: []string{server}, Chroot: search.Chroot}, cluster.KnownServers{})
		wg.Go(func() {
			defer clients.Close()
			id, err := clients.Session.ClusterID(ctx)
			holdsCluster[i] = id == r.ClusterID
			r.Log.Debug("Tried a server in zookeeper.connect", "server", server, "cluster_id", id, "err", err)
		})
	}
	wg.Wait()
	found := cluster.FoundZooKeeper{Broker: search.Broker, Chroot: search.Chroot, Servers: slices.Clone(search.Servers)}
	var err error
	for i, server := range search.Unconfirmed {
		if holdsCluster[i] {
			found.Servers = append(found.Servers, server)
			r.Log.Info("Found a ZooKeeper server in zookeeper.connect", "server", server)
		} else {
			found.Unconfirmed = append(found.Unconfirmed, server)
			err = errUnconfirmed
		}
	}
	slices.Sort(found.Servers)
	search.FoundZooKeeper = found
	search.backoff.Record(r.Started, err, func(_ int, failing time.Duration) time.Duration {
		// The servers can show the end of an outage much sooner than the next request to a broker.
		if r.reader.zooKeeperCheck.IsWaiting(r.Round) {
			return outageConfirmPause
		}
		return min(max(failing, minConfirmPause), maxConfirmPause)
	})
}

// useFound replaces the found ensemble.
func (p *Reader) useFound(found cluster.FoundZooKeeper, discovered cluster.KnownServers) {
	p.zooKeeper.Close()
	p.zooKeeper = noZooKeeper
	p.search.FoundZooKeeper = found
	if len(found.Servers) > 0 {
		p.zooKeeper = p.search.open(config.ZooKeeperAt(found.Servers, found.Chroot), discovered)
	}
}

// forgetFound stops monitoring a found ensemble that the cluster does not use.
func (r *pollState) forgetFound() {
	p := r.reader
	if p.search.open == nil {
		return
	}
	p.useFound(cluster.FoundZooKeeper{}, cluster.KnownServers{})
	p.search = zooKeeperSearch{open: p.search.open}
	r.Ensemble = nil
	delete(r.Outcomes, cluster.SourceEnsemble)
}

// observeFound passes the state of a found ensemble to the check through a broker.
func (r *pollState) observeFound(ctx context.Context) {
	p := r.reader
	if p.search.open == nil {
		return
	}
	isServed := r.Ensemble != nil && r.Ensemble.Served
	p.zooKeeperCheck.ObserveEnsemble(r.Round, isServed, func() []int32 {
		ctx, cancel := round.WithShare(ctx, 4)
		defer cancel()
		// After an error, the next poll tries again.
		ids, _ := p.zooKeeper.Session.BrokerIDs(ctx)
		return ids
	})
}
