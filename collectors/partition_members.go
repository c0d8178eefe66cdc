package collectors

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/metrics"
)

var partitionMemberMetric = eachGroup.samples("kafka_consumergroup_partition_member_info",
	"Client that the partition is assigned to. Only with groups.member_info. Absent during a rebalance, and if several members share the partition. Always 1.",
	[]string{"topic", "partition", "client_id", "client_host"},
	writePartitionMembers)

func writePartitionMembers(v *view, w *metrics.Writer, g *cluster.Group) {
	if !v.exposition.cfg.Groups.MemberInfo {
		return
	}
	metadata, _ := v.Metadata.Get()
	members := g.Owners()
	// A stable order lets the encoder reuse what has not changed.
	partitions := slices.SortedFunc(maps.Keys(members), func(a, b cluster.PartitionName) int {
		return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	for _, p := range partitions {
		// A second series for a partition would make Prometheus reject every join with this metric.
		if len(members[p]) == 1 && metadata.Topic(p.Topic).IsMonitored() {
			member := members[p][0]
			w.Int(1, g.Name, p.Topic, metrics.Itoa(int(p.Partition)), member.ID, member.Host)
		}
	}
}
