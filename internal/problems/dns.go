package problems

import (
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// checkDNS adds that evenkeel's own lookups are slow or failing. A name that does not exist is a problem of its server.
func (d *detector) checkDNS() {
	if d.snapshot.DNSError == nil {
		return
	}
	d.addFinding(finding{tolerated: retryPeriod, Problem: cluster.Problem{
		Visibility: true,
		Text:       "DNS is slow or failing on evenkeel's host",
		Effects:    []cluster.Effect{{Text: "evenkeel is using the last known IP addresses, so a server that is new or has moved may appear unreachable"}},
		Advice:     advice.Do("check name servers", "On the evenkeel host, check that the name servers in /etc/resolv.conf are working and reachable."),
		Detail:     d.snapshot.DNSError.Error(),
	}})
}
