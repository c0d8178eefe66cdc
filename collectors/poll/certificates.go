package poll

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// peerCertificates remembers the certificates that each address presented in its last handshake. It is safe for
// concurrent use.
type peerCertificates struct {
	mu        sync.Mutex
	byAddress map[string][]cluster.Certificate
}

// dialer returns a dialer that records certificates.
func (c *peerCertificates) dialer(resolver *security.Resolver, cfg config.TLS) security.DialFunc {
	dial := resolver.Dialer(cfg)
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if chain := security.PeerChain(conn, cfg); chain != nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.byAddress[address] = describeCertificates(chain)
		}
		return conn, err
	}
}

// retain forgets all other addresses, and returns what is known of these.
func (c *peerCertificates) retain(addresses []string) map[string][]cluster.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.byAddress, func(address string, _ []cluster.Certificate) bool { return !slices.Contains(addresses, address) })
	return maps.Clone(c.byAddress)
}

func describeCertificates(chain []*x509.Certificate) (described []cluster.Certificate) {
	for _, c := range chain {
		described = append(described, cluster.Certificate{Subject: c.Subject.String(), NotBefore: c.NotBefore, NotAfter: c.NotAfter})
	}
	return described
}

// addCertificates adds the certificates of the brokers, the ZooKeeper servers and evenkeel.
func (r *pollState) addCertificates() {
	cfg := &r.reader.cfg
	zooKeeper := cmp.Or(cfg.ZooKeeper, &config.ZooKeeper{})
	servers := slices.Concat(zooKeeper.Servers, r.reader.zooKeeper.Discovery.Known().Discovered())
	addresses := slices.Clone(servers)
	for i := range r.Brokers {
		addresses = append(addresses, r.Brokers[i].Address)
	}
	known := r.reader.certificates.retain(addresses)
	r.Certificates = map[cluster.CertificateRole][]cluster.Chain{}
	if cfg.Kafka.TLS.Enabled {
		// The entry exists even if no broker is known, so that the role counts as unchecked.
		r.Certificates[cluster.RoleBroker] = nil
		for i := range r.Brokers {
			b := &r.Brokers[i]
			addChain(r.Snapshot, cluster.RoleBroker, fmt.Sprint(b.ID), known[b.Address])
		}
	}
	if zooKeeper.TLS.Enabled {
		for _, server := range servers {
			addChain(r.Snapshot, cluster.RoleZooKeeper, server, known[server])
		}
	}
	if cfg.Kafka.TLS.HasCertificate() {
		addChain(r.Snapshot, cluster.RoleEvenkeel, "kafka", describeCertificates(security.ClientChain(cfg.Kafka.TLS)))
	}
	if zooKeeper.TLS.HasCertificate() {
		addChain(r.Snapshot, cluster.RoleEvenkeel, "zookeeper", describeCertificates(security.ClientChain(zooKeeper.TLS)))
	}
}

func addChain(s *cluster.Snapshot, role cluster.CertificateRole, holder string, certificates []cluster.Certificate) {
	s.Certificates[role] = append(s.Certificates[role], cluster.Chain{Holder: holder, Certificates: certificates})
}
