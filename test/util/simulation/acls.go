package simulation

import (
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ACLs are the permissions that evenkeel's user has been given. [Cluster.Denied] takes single ones away.
type ACLs int

const (
	// AllACLs are all that the manual lists.
	AllACLs ACLs = iota
	// ExporterACLs are those of kafka_exporter: DESCRIBE on all topics and groups.
	ExporterACLs
	// TeamACLs are DESCRIBE and DESCRIBE_CONFIGS on a team's own topics and groups.
	TeamACLs
)

// Foreign starts the names of another team's groups and topics.
const Foreign = "foreign"

func (a ACLs) allow(r Resource) bool {
	switch {
	case a == AllACLs:
		return true
	case r.Kind == "cluster":
		return false
	case a == ExporterACLs:
		return r.Kind != "config"
	default:
		return r.Name != cluster.OffsetsTopic && !strings.HasPrefix(r.Name, Foreign)
	}
}

// Denies reports whether evenkeel's user lacks the permission for a resource.
func (c *Cluster) Denies(kind, name string) bool {
	r := Resource{kind, name}
	return c.Denied[r] || !c.ACLs.allow(r)
}

// DeniesDescribe reports whether evenkeel's user lacks DESCRIBE on the cluster.
func (c *Cluster) DeniesDescribe() bool { return c.Denies(Describe.Kind, Describe.Name) }
