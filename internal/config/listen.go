package config

import (
	"cmp"
	"net"
	"net/netip"
	"net/url"
)

// The web server listens here, unless a flag says otherwise.
const (
	DefaultPort          = "9308"
	DefaultListenAddress = ":" + DefaultPort
)

// ListenAddress returns the address that distinguishes this server from the others on its host.
func (c *Config) ListenAddress() string {
	if len(c.Listeners.Addresses) == 0 {
		return DefaultListenAddress
	}
	return c.Listeners.Addresses[0]
}

// ListenPort returns the port of ListenAddress.
func (c *Config) ListenPort() string {
	_, port, _ := net.SplitHostPort(c.ListenAddress())
	return port
}

// Listeners describes where a server listens. It comes from flags, and so does not change with a reload.
type Listeners struct {
	// Addresses contains TCP addresses with numeric ports. Port 0 stands for one that is unknown.
	Addresses []string
	HasTLS    bool
	Hostname  string
}

// UseListeners completes the configuration of a server. Without an external URL, links lead to its own address.
func (c *Config) UseListeners(l Listeners) {
	c.Listeners = l
	if c.Web.ExternalURL != "" {
		return
	}
	c.Web.ExternalURL = l.url(c.Web)
	c.Web.HasDefaultURL = c.Web.ExternalURL != ""
	for i := range c.Clusters {
		c.Clusters[i].ExternalURL = c.Web.ExternalURL
	}
}

// url returns the URL of the first address that other hosts can reach, or else of the first on loopback. It is empty if
// no port is known.
func (l Listeners) url(web Web) string {
	onLoopback := ""
	for _, address := range l.Addresses {
		host, port, _ := net.SplitHostPort(address)
		ip, _ := netip.ParseAddr(host)
		if host == "" || ip.IsUnspecified() {
			host = l.Hostname
		}
		if host == "" || port == "0" {
			continue
		}
		// The server would refuse a link with this name.
		if !web.AllowsHost(host) {
			host = web.AllowedHosts[0]
		}
		u := url.URL{Scheme: "http", Host: net.JoinHostPort(host, port)}
		if l.HasTLS {
			u.Scheme = "https"
		}
		if !ip.IsLoopback() && host != "localhost" {
			return u.String()
		}
		onLoopback = cmp.Or(onLoopback, u.String())
	}
	return onLoopback
}
