package fieldcases

import (
	"slices"
	"strings"
)

// Error codes of denied requests.
const (
	topicDenied   = 29
	groupDenied   = 30
	clusterDenied = 31
)

// acls are the DESCRIBE permissions of a user. Topics and Groups are prefixes, where "" matches all names.
type acls struct {
	Cluster bool
	Topics  []string
	Groups  []string
}

// clusterRequests need DESCRIBE on the cluster.
var clusterRequests = []string{"ListPartitionReassignments", "DescribeQuorum", "DescribeLogDirs"}

func (a *acls) deniesRequest(name string) bool {
	return a != nil && !a.Cluster && slices.Contains(clusterRequests, name)
}

func (a *acls) deniesTopic(name string) bool { return a != nil && !hasAnyPrefix(name, a.Topics) }
func (a *acls) deniesGroup(name string) bool { return a != nil && !hasAnyPrefix(name, a.Groups) }

// hidesGroup reports whether ListGroups omits a group.
func (a *acls) hidesGroup(name string) bool { return a.deniesGroup(name) && !a.Cluster }

func hasAnyPrefix(name string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}
