package testbed

import (
	"net"
	"slices"
	"strings"
)

// proxyListener is the name of the listener that advertises the proxy's address.
const proxyListener = "PROXY"

// Proxy returns the proxy in front of a broker, by ID, or nil without Spec.Proxies. Which
// connections use it depends on the release:
//
//   - From 0.10.2, brokers advertise the proxy with an additional listener, ProxyListener. Brokers
//     and the testbed use the plain listener.
//   - On 0.9, the plain listener advertises the proxy, and brokers use TLS among themselves.
func (c *Cluster) Proxy(broker int) *Proxy { return c.brokers[broker].Proxy() }

// Proxy returns the broker's proxy; see Cluster.Proxy.
func (s *Server) Proxy() *Proxy { return s.proxy }

// ProxyListener returns the name of the listener under which brokers register their proxies. It is
// empty without Spec.Proxies, and for releases with a single plain listener.
func (c *Cluster) ProxyListener() string {
	if !c.spec.Proxies || !c.release.hasNamedListeners() {
		return ""
	}
	return proxyListener
}

// ProxiedBootstrap returns the addresses of the brokers' proxies, and nil without Spec.Proxies.
func (c *Cluster) ProxiedBootstrap() []string {
	var out []string
	for _, s := range c.brokers {
		if s.proxy != nil {
			out = append(out, s.proxy.Addr())
		}
	}
	return out
}

// ZooKeeperProxy returns the proxy of a ZooKeeper server, by index, or nil without
// Spec.ZooKeeperProxies. It is used by clients that connect to ProxiedZooKeeperConnect, not by
// brokers or the testbed.
func (c *Cluster) ZooKeeperProxy(i int) *Proxy {
	if len(c.zkProxies) == 0 {
		return nil
	}
	return c.zkProxies[i]
}

// BrokerZooKeeperProxies returns the proxies between a broker and the ZooKeeper servers, by server
// index, or nil without Spec.ZooKeeperProxies. The caller owns the slice.
func (c *Cluster) BrokerZooKeeperProxies(broker int) []*Proxy {
	return c.brokers[broker].ZooKeeperProxies()
}

// ZooKeeperProxies returns the proxies between a broker and the ZooKeeper servers. The caller owns the slice.
func (s *Server) ZooKeeperProxies() []*Proxy { return slices.Clone(s.zkProxies) }

// ProxiedZooKeeperConnect returns ZooKeeperConnect with the addresses of the clients' proxies.
// Without Spec.ZooKeeperProxies it equals ZooKeeperConnect.
func (c *Cluster) ProxiedZooKeeperConnect() string { return c.zooKeeperConnect(c.zkProxies) }

// newProxy creates a proxy that is closed by Stop.
func (c *Cluster) newProxy(target string) (*Proxy, error) {
	w, err := NewProxy(target)
	if err != nil {
		return nil, err
	}
	c.cleanup(func() error {
		w.Close()
		return nil
	})
	return w, nil
}

// newZooKeeperProxies creates a proxy for each ZooKeeper server, if requested by the spec.
func (c *Cluster) newZooKeeperProxies() ([]*Proxy, error) {
	if !c.spec.ZooKeeperProxies {
		return nil, nil
	}
	var proxies []*Proxy
	for _, s := range c.zookeepers {
		w, err := c.newProxy(s.addr)
		if err != nil {
			return nil, err
		}
		proxies = append(proxies, w)
	}
	return proxies, nil
}

// addProxy creates a broker's proxy, if requested by the spec, and adds the settings that direct
// clients to it.
func (c *Cluster) addProxy(s *Server, p map[string]string) error {
	if !c.spec.Proxies {
		return nil
	}
	target := s.addr
	listener := loopback(c.ports.next())
	if c.release.hasNamedListeners() {
		target = listener
	}
	var err error
	s.proxy, err = c.newProxy(target)
	if err != nil {
		return err
	}
	if c.release.hasNamedListeners() {
		if p["advertised.listeners"] == "" {
			p["advertised.listeners"] = p["listeners"]
		}
		p["listeners"] += "," + proxyListener + "://" + listener
		p["advertised.listeners"] += "," + proxyListener + "://" + s.proxy.Addr()
		return nil
	}
	c.addTLSBehindProxy(p, listener, s.proxy.Addr())
	s.directAddr = listener
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.directAddrs == nil {
		c.directAddrs = make(map[string]string)
	}
	c.directAddrs[s.proxy.Addr()] = s.addr
	return err
}

// addTLSBehindProxy configures TLS between brokers whose plain listener advertises the proxy.
func (c *Cluster) addTLSBehindProxy(p map[string]string, listener, proxy string) {
	p["advertised.listeners"] = strings.Join([]string{"PLAINTEXT://" + proxy, "SSL://" + listener}, ",")
	p["listeners"] += ",SSL://" + listener
	p["security.inter.broker.protocol"] = protocolSSL
	p["ssl.enabled.protocols"] = "TLSv1.2" // the release hangs with later versions
	c.addStores(p, "")
}

// direct returns the broker addresses and connection settings for the testbed's own consumers,
// which bypass the proxies. The caller owns the map.
func (c *Cluster) direct() (bootstrap []string, properties map[string]string) {
	properties = make(map[string]string)
	if !c.spec.Proxies || c.release.hasNamedListeners() {
		return c.Bootstrap(), properties
	}
	for _, s := range c.brokers {
		bootstrap = append(bootstrap, s.directAddr)
	}
	properties["security.protocol"] = protocolSSL
	properties["ssl.enabled.protocols"] = "TLSv1.2"
	c.addStores(properties, "")
	return bootstrap, properties
}

// directDialer dials brokers directly where they advertise only their proxies.
type directDialer struct{ *Cluster }

// Dial implements proxy.Dialer.
func (d directDialer) Dial(network, addr string) (net.Conn, error) {
	d.mu.Lock()
	if behind, ok := d.directAddrs[addr]; ok {
		addr = behind
	}
	d.mu.Unlock()
	return net.DialTimeout(network, addr, d.spec.requestTimeout())
}
