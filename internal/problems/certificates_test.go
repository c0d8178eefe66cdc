package problems

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// day is the unit of lifetimes.
const day = 24 * time.Hour

// certificate returns a certificate with a lifetime, of which some is left at the time 0.
func certificate(lifetime, left time.Duration) cluster.Certificate {
	end := clustertest.T0.Add(left)
	return cluster.Certificate{Subject: "CN=kafka", NotBefore: end.Add(-lifetime), NotAfter: end}
}

// withChain returns a snapshot in which two brokers present the same chain.
func withChain(brokers string, chain ...cluster.Certificate) *cluster.Snapshot {
	s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Brokers(brokers)...)
	s.Certificates = map[cluster.CertificateRole][]cluster.Chain{
		cluster.RoleBroker: {{Holder: "0", Certificates: chain}, {Holder: "1", Certificates: chain}},
	}
	return s
}

func TestCertificateExpires(t *testing.T) {
	const warning = "certificate broker"
	for name, c := range map[string]struct {
		snapshot *cluster.Snapshot
		want     string
	}{
		"15 days of a year":        {withChain("up up", certificate(365*day, 15*day)), ""},
		"13 days of a year":        {withChain("up up", certificate(365*day, 13*day)), warning},
		"5 hours of a day":         {withChain("up up", certificate(day, 5*time.Hour)), ""},
		"3 hours of a day":         {withChain("up up", certificate(day, 3*time.Hour)), warning},
		"expired":                  {withChain("up up", certificate(day, -day)), warning},
		"of the authority":         {withChain("up up", certificate(day, day), certificate(3650*day, 10*day)), warning},
		"of brokers that are gone": {withChain("down down up", certificate(day, -day)), ""},
	} {
		clustertest.Equal(t, name, clustertest.Keys(detect(c.snapshot)), c.want)
	}
}

func TestCertificateUnknown(t *testing.T) {
	var tracker Tracker
	tracker.Update(withChain("up up", certificate(day, time.Hour)))
	s := withChain("up up")
	s.Certificates[cluster.RoleBroker] = nil
	_, _, resolved := tracker.Update(s)
	clustertest.Equal(t, "resolved without a handshake", clustertest.Keys(resolved), "")
	s.Certificates = nil
	_, _, resolved = tracker.Update(s)
	clustertest.Equal(t, "resolved without TLS", clustertest.Keys(resolved), "certificate broker")
}
