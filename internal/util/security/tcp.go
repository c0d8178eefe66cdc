package security

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// nextAddressDelay is the head start of each IP address over the next one, as in RFC 8305.
const nextAddressDelay = 250 * time.Millisecond

// dialTCP connects without TLS.
func (r *Resolver) dialTCP(ctx context.Context, network, addr string) (net.Conn, error) {
	host, port, _ := net.SplitHostPort(addr)
	if _, err := netip.ParseAddr(host); err == nil || host == "" {
		return DialSocket(ctx, network, addr)
	}
	ips, err := r.resolve(ctx, host)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	return dialAny(ctx, network, otherFamilySecond(ips), port)
}

// otherFamilySecond reorders addresses so that IPv4 does not wait for all IPv6 addresses, or the reverse.
func otherFamilySecond(ips []string) []string {
	i := slices.IndexFunc(ips, func(ip string) bool { return strings.Contains(ip, ":") != strings.Contains(ips[0], ":") })
	if i < 0 {
		return ips
	}
	return slices.Concat(ips[:1], ips[i:i+1], ips[1:i], ips[i+1:])
}

// dialAny returns the first connection that opens, or the error of the first address. The attempts overlap, whereas
// [net.Dialer] spends at least 2 s on an address that drops packets.
func dialAny(ctx context.Context, network string, ips []string, port string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	conns := make([]net.Conn, len(ips))
	errs := make([]error, len(ips))
	ended := make(chan int)
	returned := make(chan struct{})
	defer close(returned)
	dial := func(i int) {
		conns[i], errs[i] = DialSocket(ctx, network, net.JoinHostPort(ips[i], port))
		select {
		case ended <- i:
		case <-returned:
			if errs[i] == nil {
				_ = conns[i].Close()
			}
		}
	}
	started := 0
	for failed := 0; failed < len(ips); {
		var next <-chan time.Time
		if started < len(ips) {
			go dial(started)
			started++
			next = time.After(nextAddressDelay)
		}
		select {
		case <-next:
		case i := <-ended:
			if errs[i] == nil {
				return conns[i], nil
			}
			failed++
		}
	}
	return nil, errs[0]
}
