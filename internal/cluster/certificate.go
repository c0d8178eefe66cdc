package cluster

import (
	"slices"
	"time"
)

// CertificateRole is what presents a certificate.
type CertificateRole string

// The roles. The holders of their chains are IDs of brokers, addresses of ZooKeeper servers, and for evenkeel "kafka"
// or "zookeeper".
const (
	RoleBroker    CertificateRole = "broker"
	RoleZooKeeper CertificateRole = "zookeeper"
	RoleEvenkeel  CertificateRole = "evenkeel"
)

// Certificate is an X.509 certificate.
type Certificate struct {
	Subject   string
	NotBefore time.Time
	NotAfter  time.Time
}

// maxExpiryWarning is how long before it expires a certificate should be replaced.
const maxExpiryWarning = 14 * 24 * time.Hour

// ExpiresSoon reports whether the certificate has less than 14 days and less than a sixth of its lifetime left.
// Tools that renew certificates do so earlier.
func (c Certificate) ExpiresSoon(now time.Time) bool {
	return c.NotAfter.Sub(now) < min(maxExpiryWarning, c.NotAfter.Sub(c.NotBefore)/6)
}

// Chain is a certificate followed by those of its authorities. It is empty if the holder has presented none yet.
type Chain struct {
	Holder       string
	Certificates []Certificate
}

// Expiry returns when the first certificate of the chain expires. The chain must not be empty.
func (c Chain) Expiry() time.Time {
	return slices.MinFunc(c.Certificates, func(a, b Certificate) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
}
