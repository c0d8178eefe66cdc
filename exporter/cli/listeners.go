package cli

import (
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"

	"github.com/evenkeel/evenkeel/internal/config"
)

// listeners returns where the server will listen. Call it after prepareServer, which reports invalid flags.
func (o *options) listeners() config.Listeners {
	var l config.Listeners
	// Without a name, links only lead to specific addresses.
	l.Hostname, _ = os.Hostname()
	webConfig, _ := o.webConfig()
	l.HasTLS = o.kafkaExporter.serverTLS || webConfig.TLSConfig.TLSCertPath != "" || webConfig.TLSConfig.TLSCert != ""
	if o.usesSystemdSockets() {
		l.Addresses = systemdAddresses()
	} else {
		l.Addresses = tcpAddresses(*o.web.WebListenAddresses)
	}
	if len(l.Addresses) == 0 {
		l.Addresses = []string{":0"}
	}
	return l
}

// usesSystemdSockets reports whether the listen addresses are ignored. The server for kafka_exporter's TLS flags only
// listens on TCP addresses.
func (o *options) usesSystemdSockets() bool {
	return !o.kafkaExporter.serverTLS && o.web.WebSystemdSocket != nil && *o.web.WebSystemdSocket
}

// tcpAddresses leaves out vsock addresses, and replaces the names of services by their ports.
func tcpAddresses(all []string) (addresses []string) {
	for _, address := range all {
		host, service, err := net.SplitHostPort(address)
		if err != nil {
			continue
		}
		if port, err := net.LookupPort("tcp", service); err == nil {
			addresses = append(addresses, net.JoinHostPort(host, strconv.Itoa(port)))
		}
	}
	return addresses
}

// systemdAddresses returns the TCP addresses of the sockets that systemd has passed to this process.
func systemdAddresses() (addresses []string) {
	const firstDescriptor = 3
	count, _ := strconv.Atoi(os.Getenv("LISTEN_FDS"))
	for i := range count {
		name, _ := syscall.Getsockname(firstDescriptor + i)
		switch a := name.(type) {
		case *syscall.SockaddrInet4:
			addresses = append(addresses, net.JoinHostPort(netip.AddrFrom4(a.Addr).String(), strconv.Itoa(a.Port)))
		case *syscall.SockaddrInet6:
			addresses = append(addresses, net.JoinHostPort(netip.AddrFrom16(a.Addr).String(), strconv.Itoa(a.Port)))
		}
	}
	return addresses
}
