package poll

import (
	"context"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// maxPermissionsAge is how long mode auto may take to notice that ALTER was granted or revoked.
const maxPermissionsAge = time.Minute

// permissionsCheck is the last answer of readPermissions, and the start of its poll.
type permissionsCheck struct {
	allowed *cluster.Permissions
	read    time.Time
}

// readPermissions tells the rebalancer whether it may elect. The request is for the cluster, and does not list any topics.
func (r *pollState) readPermissions(ctx context.Context) {
	p := r.reader
	if p.isCommand || p.cfg.Rebalance.Mode != config.ModeAuto {
		return
	}
	// In KRaft, each poll gets the answer with DescribeCluster, except while that backs off for lack of DESCRIBE.
	if r.Permissions != nil && r.Permissions.Describe {
		p.permissions = permissionsCheck{}
		return
	}
	// Both the reassignments and the operations can be listed since Kafka 2.4.
	nodes := r.AnsweringWith(func(i kafka.Identity) bool { return i.Reassignments })
	isDue := r.Started.Add(p.cfg.Poll.Interval).Sub(p.permissions.read) >= maxPermissionsAge
	if isDue && len(nodes) > 0 {
		// After an error, the last answer stays, and the next poll asks another broker.
		if allowed, err := p.brokers.Permissions(ctx, nodes[r.Number%len(nodes)]); err == nil {
			p.permissions = permissionsCheck{allowed: allowed, read: r.Started}
		}
	}
	r.Permissions = p.permissions.allowed
}
