// Package security provides TLS connections and secrets in files for the Kafka and
// ZooKeeper clients.
//
// Files are read again for each connection, so that replaced certificates and passwords are
// used without a restart.
package security

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"

	"github.com/evenkeel/evenkeel/internal/config"
)

// DialFunc connects to addr, a HOST:PORT, before ctx ends.
type DialFunc func(ctx context.Context, network, addr string) (net.Conn, error)

// DialSocket opens the connections of [Resolver.Dialer]. Only tests replace it, by a network in memory.
var DialSocket DialFunc = new(net.Dialer).DialContext

// Dialer returns a function that connects as configured, with TLS if it is enabled. TLS
// errors are of type [*Error]. Errors of TCP and of the context are returned as they are.
func (r *Resolver) Dialer(c config.TLS) DialFunc {
	if !c.Enabled {
		return r.dialTCP
	}
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		conf, err := ClientTLS(c)
		if err != nil {
			return nil, err
		}
		if conf.ServerName == "" {
			conf.ServerName, _, err = net.SplitHostPort(addr)
			if err != nil {
				return nil, err
			}
		}
		conn, err := r.dialTCP(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		tlsConn := tls.Client(conn, conf)
		if err := tlsConn.HandshakeContext(ctx); err != nil {
			_ = conn.Close()
			return nil, handshakeError(ctx, addr, err)
		}
		return tlsConn, nil
	}
}

// ClientTLS returns the client configuration for c, for TLS 1.2 and later. The caller owns
// it and must set ServerName if c has none. The error is of type [*Error].
func ClientTLS(c config.TLS) (*tls.Config, error) {
	roots, rootsErr := c.Roots()
	pairs, pairsErr := c.KeyPairs()
	if err := cmp.Or(rootsErr, pairsErr); err != nil {
		files := slices.DeleteFunc([]string{c.CAFile, c.CertFile, c.KeyFile}, func(file string) bool { return file == "" })
		return nil, &Error{Err: fmt.Errorf("load TLS files %s: %w", strings.Join(files, ", "), err)}
	}
	conf := &tls.Config{RootCAs: roots, ServerName: c.ServerName, InsecureSkipVerify: c.InsecureSkipVerify, MinVersion: tls.VersionTLS12}
	if c.RequireTLS13 {
		conf.MinVersion = tls.VersionTLS13
	}
	if len(pairs) > 0 {
		// If the server names none of their authorities, its answer to the first says more than that to no certificate.
		conf.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
			i := slices.IndexFunc(pairs, func(pair tls.Certificate) bool { return request.SupportsCertificate(&pair) == nil })
			return &pairs[max(i, 0)], nil
		}
	}
	if c.SkipNameCheck && !c.InsecureSkipVerify {
		conf.InsecureSkipVerify = true // replaced by VerifyConnection
		conf.VerifyConnection = func(state tls.ConnectionState) error {
			_, err := verifyChain(state.PeerCertificates, conf.RootCAs)
			return err
		}
	}
	return conf, nil
}

// verifyChain checks that a CA has signed the certificate of a server, whatever name it has. The first certificate is
// that of the server.
func verifyChain(certificates []*x509.Certificate, roots *x509.CertPool) ([][]*x509.Certificate, error) {
	opts := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, c := range certificates[1:] {
		opts.Intermediates.AddCert(c)
	}
	chains, err := certificates[0].Verify(opts)
	if err != nil {
		return nil, &tls.CertificateVerificationError{UnverifiedCertificates: certificates, Err: err}
	}
	return chains, nil
}

// handshakeError returns an [*Error] unless the handshake timed out or was canceled.
func handshakeError(ctx context.Context, addr string, err error) error {
	action := "TLS handshake with " + addr
	var timeout net.Error
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("%s: %w", action, ctx.Err())
	case errors.As(err, &timeout) && timeout.Timeout():
		return fmt.Errorf("%s: %w", action, err)
	case IsClosed(err):
		return &Error{Err: fmt.Errorf("%s: connection closed by the server; does it listen in plain text? %w", action, err)}
	default:
		return &Error{Err: fmt.Errorf("%s: %w", action, err)}
	}
}

// Error is returned if a TLS connection could not be established, for example because of an
// invalid file or an untrusted certificate.
type Error struct{ Err error }

// Error returns the text of the cause.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// IsTLS reports whether err is a TLS error, from dialing or later. With TLS 1.3, a rejected
// client certificate is only reported by the first read.
func IsTLS(err error) bool {
	var op *net.OpError
	return errors.As(err, new(*Error)) || errors.As(err, new(tls.RecordHeaderError)) || errors.As(err, new(*tls.CertificateVerificationError)) ||
		// crypto/tls has no error type for TLS alerts over TCP.
		errors.As(err, &op) && (op.Op == "remote error" || op.Op == "local error")
}

// IsOutOfResources reports whether err occurred because this process or its host has run out of
// file descriptors, local ports or memory. It says nothing about the other side.
func IsOutOfResources(err error) bool {
	return slices.ContainsFunc([]error{syscall.EMFILE, syscall.ENFILE, syscall.EADDRNOTAVAIL, syscall.ENOBUFS, syscall.ENOMEM},
		func(local error) bool { return errors.Is(err, local) })
}

// IsClosed reports whether a connection was closed by the other side.
func IsClosed(err error) bool {
	return slices.ContainsFunc([]error{io.EOF, io.ErrUnexpectedEOF, syscall.ECONNRESET, syscall.ECONNABORTED, syscall.EPIPE},
		func(end error) bool { return errors.Is(err, end) })
}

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
