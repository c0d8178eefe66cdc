package cluster

import (
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// KnownServers is what evenkeel has found out about the ZooKeeper servers of an ensemble that is not completely configured.
type KnownServers struct {
	// Configured contains the sorted addresses from which the others were discovered.
	Configured []string `json:"configured"`
	// Members contains the IDs of the members by address, both configured and discovered.
	Members map[string]string `json:"members"`
}

// Discovered returns the sorted addresses that are not configured.
func (k KnownServers) Discovered() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(k.Members)), func(name string) bool { return slices.Contains(k.Configured, name) })
}

// Undiscovered returns the members to search for: those without a configured server, unless they serve where they were
// discovered. The result is nil while a configured server may be any of them.
func (e *Ensemble) Undiscovered() (members []Member) {
	if slices.ContainsFunc(e.Servers, func(s Server) bool { return s.Member == "" && e.isUnmatched(s) }) {
		return nil
	}
	for _, m := range e.Members {
		if !slices.ContainsFunc(e.Servers, func(s Server) bool { return m.isAt(&s) && (!s.Discovered || s.Mode.Serving()) }) {
			members = append(members, m)
		}
	}
	return members
}

// PossibleAddresses returns where clients may reach a member, given another server of its ensemble. The port of that
// server is also tried if the member has one, because the port for TLS is not listed.
func (m Member) PossibleAddresses(other *Server) (addresses []string) {
	// Such hosts only have a meaning on the server's own machine.
	if net.ParseIP(m.Host).IsUnspecified() || IsLoopback(m.Host) && !IsLoopback(other.Address) {
		return nil
	}
	if m.Port != 0 {
		addresses = append(addresses, m.address())
	}
	_, port, _ := net.SplitHostPort(other.Name)
	return slices.Compact(append(addresses, net.JoinHostPort(m.Host, port)))
}

// HasCreated reports whether the member has created a session, given the first byte of the session's ID.
func (m Member) HasCreated(first byte) bool {
	id, err := strconv.ParseInt(m.ID, 10, 64)
	return err == nil && byte(id) == first
}

// IsLoopback reports whether an address, with or without a port, leads to evenkeel's own host.
func IsLoopback(address string) bool {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	ip, _ := netip.ParseAddr(address)
	return ip.IsLoopback() || strings.EqualFold(address, "localhost")
}
