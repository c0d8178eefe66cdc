package security

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

// PeerChain returns the certificates on which the trust in the other side of a connection rests, nil without TLS.
// Of several chains it returns the one that lasts longest. If none was verified, only the peer's own certificate
// counts.
func PeerChain(conn net.Conn, c config.TLS) []*x509.Certificate {
	encrypted, ok := conn.(*tls.Conn)
	if !ok {
		return nil
	}
	state := encrypted.ConnectionState()
	if c.SkipNameCheck && !c.InsecureSkipVerify {
		// The handshake has done the same, but the connection does not keep the result.
		roots, _ := c.Roots()
		state.VerifiedChains, _ = verifyChain(state.PeerCertificates, roots)
	}
	if len(state.VerifiedChains) == 0 {
		return state.PeerCertificates[:1]
	}
	return slices.MaxFunc(state.VerifiedChains, func(a, b []*x509.Certificate) int { return expiry(a).Compare(expiry(b)) })
}

func expiry(chain []*x509.Certificate) time.Time {
	return slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
}

// ClientChain returns evenkeel's own certificates. It returns none if they cannot be read, which makes new
// connections fail.
func ClientChain(c config.TLS) (chain []*x509.Certificate) {
	pairs, _ := c.KeyPairs()
	for _, pair := range pairs {
		// They were parsed before.
		certificates, _ := x509.ParseCertificates(slices.Concat(pair.Certificate...))
		chain = append(chain, certificates...)
	}
	return chain
}

// IsExpired reports whether a handshake failed because a certificate of the other side is not valid at this time.
func IsExpired(err error) bool {
	invalid, ok := errors.AsType[x509.CertificateInvalidError](err)
	return ok && invalid.Reason == x509.Expired
}

// ExpiredAuthority returns the certificate for which IsExpired is true, unless it is that of the server itself.
func ExpiredAuthority(err error) *x509.Certificate {
	invalid, _ := errors.AsType[x509.CertificateInvalidError](err)
	failed, ok := errors.AsType[*tls.CertificateVerificationError](err)
	if !ok || !IsExpired(err) || invalid.Cert.Equal(failed.UnverifiedCertificates[0]) {
		return nil
	}
	return invalid.Cert
}

// HasOnlyCommonName reports whether a handshake failed because the server's certificate has no alternative names.
func HasOnlyCommonName(err error) bool {
	wrong, ok := errors.AsType[x509.HostnameError](err)
	return ok && len(wrong.Certificate.DNSNames)+len(wrong.Certificate.IPAddresses) == 0
}
