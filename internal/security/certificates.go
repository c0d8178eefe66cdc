package security

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

// PeerChain returns the certificates on which the trust in the other side of a connection rests, nil without TLS.
// Of several chains it returns the one that lasts longest. If none was verified, only the peer's own certificate
// counts.
func PeerChain(conn net.Conn) []*x509.Certificate {
	encrypted, ok := conn.(*tls.Conn)
	if !ok {
		return nil
	}
	state := encrypted.ConnectionState()
	if len(state.VerifiedChains) == 0 {
		return state.PeerCertificates[:1]
	}
	return slices.MaxFunc(state.VerifiedChains, func(a, b []*x509.Certificate) int { return expiry(a).Compare(expiry(b)) })
}

func expiry(chain []*x509.Certificate) time.Time {
	return slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
}

// ClientChain returns the certificates in cert_file. It returns none if they cannot be read, which makes new
// connections fail.
func ClientChain(c config.TLS) (chain []*x509.Certificate) {
	data, _ := os.ReadFile(c.CertFile)
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			chain = append(chain, certificate)
		}
	}
	return chain
}

// IsExpired reports whether a handshake failed because a certificate of the other side is not valid at this time.
func IsExpired(err error) bool {
	invalid, ok := errors.AsType[x509.CertificateInvalidError](err)
	return ok && invalid.Reason == x509.Expired
}
