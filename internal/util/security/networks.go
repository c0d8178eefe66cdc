package security

import (
	"fmt"
	"net"
	"net/netip"
)

// CheckNetwork returns an error unless an address is in one of the networks, or there are none.
func CheckNetwork(remote net.Addr, networks []string) error {
	if len(networks) == 0 {
		return nil
	}
	address, err := netip.ParseAddrPort(remote.String())
	if err != nil {
		return err
	}
	for _, network := range networks {
		prefix, err := netip.ParsePrefix(network)
		if err != nil {
			return err
		}
		if prefix.Contains(address.Addr().Unmap()) {
			return nil
		}
	}
	return fmt.Errorf("%s is not in kafka.sasl.networks, so no credentials were sent", address.Addr())
}
