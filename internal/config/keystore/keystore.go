// Package keystore reads certificates and private keys from PEM, JKS and PKCS #12, which it recognizes by the content.
// Errors contain neither passwords nor content.
package keystore

import (
	"bytes"
	"crypto"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
)

// Store is the content of a file. It is shared, and must not be changed.
type Store struct {
	Certificates []*x509.Certificate
	// keys decrypt the private keys with a password.
	keys []func(password string) (crypto.PrivateKey, error)
	// isOrdered is true if the certificates are one chain, which is sent as it is.
	isOrdered bool
}

// ErrPassword is the error of a password that is missing or does not fit.
var ErrPassword = errors.New("the password is missing or wrong")

var errFormat = errors.New("it is neither PEM, nor a store in JKS or PKCS #12 format")

// parsed contains the last stores by a hash of their content and password. Decrypting one takes milliseconds, and each
// connection reads it again.
var parsed = struct {
	sync.Mutex
	stores map[[sha256.Size]byte]*Store
}{stores: map[[sha256.Size]byte]*Store{}}

const maxParsed = 256

// Parse reads the content of a file. The password is that of a whole store. As in Java, JKS needs none.
func Parse(data []byte, password string) (*Store, error) {
	hash := sha256.Sum256(fmt.Appendf(nil, "%q%s", password, data))
	parsed.Lock()
	defer parsed.Unlock()
	if store := parsed.stores[hash]; store != nil {
		return store, nil
	}
	store, err := guarded(func() (*Store, error) { return parse(data, password) })
	if err != nil {
		return nil, err
	}
	if len(parsed.stores) >= maxParsed {
		clear(parsed.stores)
	}
	parsed.stores[hash] = store
	return store, nil
}

// guarded turns a panic into an error. The libraries panic on some damaged files.
func guarded[T any](read func() (T, error)) (result T, err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("it is damaged")
		}
	}()
	return read()
}

func parse(data []byte, password string) (*Store, error) {
	const asn1Sequence = 0x30
	switch {
	case len(data) == 0:
		return nil, errors.New("it is empty")
	case bytes.HasPrefix(data, []byte{0xfe, 0xed, 0xfe, 0xed}):
		return parseJKS(data, password)
	case bytes.HasPrefix(data, []byte{0xce, 0xce, 0xce, 0xce}):
		return nil, errors.New("it is in JCEKS format; convert it with keytool -importkeystore -deststoretype PKCS12")
	case bytes.Contains(data, []byte("-----BEGIN ")):
		return parsePEM(data), nil
	case data[0] != asn1Sequence:
		return nil, errFormat
	}
	if certificates, err := x509.ParseCertificates(data); err == nil {
		return &Store{Certificates: certificates, isOrdered: true}, nil
	}
	return parsePKCS12(data, password)
}

// HasKey reports whether the store has a private key.
func (s *Store) HasKey() bool { return len(s.keys) > 0 }

// IsTrustStore reports whether it is a store in JKS or PKCS #12 format without a private key.
func (s *Store) IsTrustStore() bool { return !s.isOrdered && !s.HasKey() }

// KeyPairs returns the keys of a store, each with its chain from the certificates of another store or of the same.
func KeyPairs(keys, certificates *Store, password string) (pairs []tls.Certificate, err error) {
	err = errors.New("it has no private key")
	for _, decrypt := range keys.keys {
		var key crypto.PrivateKey
		key, err = guarded(func() (crypto.PrivateKey, error) { return decrypt(password) })
		if err != nil {
			continue
		}
		var pair tls.Certificate
		pair, err = certificates.chainOf(key)
		if err == nil {
			pairs = append(pairs, pair)
		}
	}
	if len(pairs) == 0 {
		return nil, err
	}
	return pairs, nil
}

// chainOf returns a key with its certificate and those of its issuers.
func (s *Store) chainOf(key crypto.PrivateKey) (tls.Certificate, error) {
	signer, ok := key.(crypto.Signer)
	if !ok {
		return tls.Certificate{}, errors.New("TLS cannot use this type of key")
	}
	public, _ := signer.Public().(interface{ Equal(crypto.PublicKey) bool })
	// A store may also have the self-signed certificate with which keytool has made the key, or one before a renewal.
	i := -1
	for j, c := range s.Certificates {
		if public == nil || !public.Equal(c.PublicKey) {
			continue
		}
		if i < 0 || isPreferred(c, s.Certificates[i]) {
			i = j
		}
	}
	if i < 0 {
		return tls.Certificate{}, errors.New("no certificate belongs to the key")
	}
	chain := s.Certificates
	if !s.isOrdered || i > 0 {
		chain = s.issuersOf(s.Certificates[i])
	}
	pair := tls.Certificate{PrivateKey: key, Leaf: chain[0]}
	for _, c := range chain {
		pair.Certificate = append(pair.Certificate, c.Raw)
	}
	return pair, nil
}

// isPreferred compares two certificates of a key: one that another has signed wins, and else the later one.
func isPreferred(a, b *x509.Certificate) bool {
	isSigned := func(c *x509.Certificate) bool { return !bytes.Equal(c.RawSubject, c.RawIssuer) }
	if isSigned(a) != isSigned(b) {
		return isSigned(a)
	}
	return a.NotAfter.After(b.NotAfter)
}

// issuersOf returns a certificate, the one that has signed it, and so on.
func (s *Store) issuersOf(leaf *x509.Certificate) []*x509.Certificate {
	chain := []*x509.Certificate{leaf}
	for {
		last := chain[len(chain)-1]
		i := slices.IndexFunc(s.Certificates, func(c *x509.Certificate) bool {
			if !bytes.Equal(c.RawSubject, last.RawIssuer) || slices.ContainsFunc(chain, c.Equal) {
				return false
			}
			// Unlike CheckSignatureFrom, this accepts SHA-1. The server decides whether it trusts the chain.
			return c.CheckSignature(last.SignatureAlgorithm, last.RawTBSCertificate, last.Signature) == nil
		})
		if i < 0 {
			return chain
		}
		chain = append(chain, s.Certificates[i])
	}
}

// addCertificate leaves out a certificate that Go rejects, as its own pools do. Bundles of authorities have some.
func (s *Store) addCertificate(der []byte) {
	if certificate, err := x509.ParseCertificate(der); err == nil {
		s.Certificates = append(s.Certificates, certificate)
	}
}
