package kafka

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Identity describes a broker's release and capabilities, as detected when the current
// connection was opened. The zero value is an unknown broker.
type Identity struct {
	Release string       // MAJOR.MINOR, such as 0.10 or 4.4; at most the latest known release; "" if unknown
	Mode    cluster.Mode // "" if unknown, as for services that only implement the protocol

	// IsMigrating is true if a broker in ZooKeeper mode accepts a KRaft controller.
	IsMigrating bool

	SupportsAPIVersions bool // the broker supports ApiVersions

	EmptyGroups  bool // ListGroups includes groups that have commits but no members (0.10.2; unknown for services)
	AllOffsets   bool // OffsetFetch can return all commits of a group (0.10.2)
	BatchOffsets bool // OffsetFetch can return several groups (3.0)

	Timestamps    bool // OffsetsSince (0.10.1)
	StableOffsets bool // ListOffsets supports LastStable (0.11)
	LocalStart    bool // ListOffsets supports LocalStart (3.5)
	TieredEnd     bool // ListOffsets supports TieredEnd (3.9)

	NamesController  bool // Metadata names the controller (0.10); any broker in KRaft
	HasAssignment    bool // Metadata has the complete assignment, in order (0.11)
	Configs          bool // DescribeConfigs (0.11)
	LogDirs          bool // DescribeLogDirs (1.0)
	Reassignments    bool // ListPartitionReassignments (2.4)
	DescribesCluster bool // DescribeCluster (2.8)
	Quorum           bool // DescribeQuorum (3.3, in KRaft)
	EligibleLeaders  bool // DescribeTopicPartitions (3.8, in KRaft)
	ElectLeaders     bool // ElectPreferred (2.2)
}

// Identity returns what is known about the node, which is nothing before the first connection.
func (c *Client) Identity(n Node) Identity {
	c.mu.Lock()
	defer c.mu.Unlock()
	if b := c.brokers[n.key()]; b != nil && b.identity.Load() != nil {
		return *b.identity.Load()
	}
	return Identity{}
}

// newIdentity derives an identity from the supported API versions and the maximum
// metadata.version, 0 if unknown.
func newIdentity(known apiVersions, level int16) Identity {
	return Identity{
		Release: releaseOf(known, level), Mode: modeOf(known), SupportsAPIVersions: known.supports(kmsg.ApiVersions, 0),

		EmptyGroups:  known.supports(kmsg.OffsetFetch, 2) && modeOf(known) != "", // Event Hubs does not list them
		AllOffsets:   known.supports(kmsg.OffsetFetch, 2),
		BatchOffsets: known.supports(kmsg.OffsetFetch, 8),

		Timestamps:    known.supports(kmsg.ListOffsets, 1),
		StableOffsets: known.supports(kmsg.ListOffsets, 2),
		LocalStart:    known.supports(kmsg.ListOffsets, localStartVersion),
		TieredEnd:     known.supports(kmsg.ListOffsets, tieredEndVersion),

		NamesController:  known.supports(kmsg.Metadata, 1),
		HasAssignment:    known.supports(kmsg.Metadata, 4),
		Configs:          known.supports(kmsg.DescribeConfigs, 0),
		LogDirs:          known.supports(kmsg.DescribeLogDirs, 0),
		Reassignments:    known.supports(kmsg.ListPartitionReassignments, 0),
		DescribesCluster: known.supports(kmsg.DescribeCluster, 0),
		Quorum:           known.supports(kmsg.DescribeQuorum, 0),
		EligibleLeaders:  known.supports(kmsg.DescribeTopicPartitions, 0),
		ElectLeaders:     known.supports(kmsg.ElectLeaders, 0),
	}
}

// modeOf returns the cluster mode. Only brokers with ZooKeeper support UpdateMetadata, and
// only brokers in KRaft support DescribeQuorum without LeaderAndIsr. Releases without
// ApiVersions always use ZooKeeper.
func modeOf(known apiVersions) cluster.Mode {
	switch {
	case known.supports(kmsg.UpdateMetadata, 0), !known.supports(kmsg.ApiVersions, 0):
		return cluster.ModeZooKeeper
	case known.supports(kmsg.DescribeQuorum, 0) && !known.supports(kmsg.LeaderAndISR, 0):
		return cluster.ModeKRaft
	default:
		return ""
	}
}

// Node is the address of a broker.
type Node struct {
	ID           int32  // broker id; -1 for a bootstrap address
	Addr         string // host:port, resolved for each connection
	Registration int    // version of the JSON in /brokers/ids/ID; 0 if unknown
}

// NodeOf returns a broker of a snapshot.
func NodeOf(b *cluster.Broker) Node {
	return Node{ID: b.ID, Addr: b.Address, Registration: b.RegistrationVersion}
}

// String returns the node's name for logs and errors.
func (n Node) String() string {
	if n.ID < 0 {
		return "bootstrap address " + n.Addr
	}
	return fmt.Sprintf("broker %d at %s", n.ID, n.Addr)
}

// key returns the key of the node's connections. A broker registers in an older format while
// its inter.broker.protocol.version is old, so the release is never older than the registration
// implies.
func (n Node) key() brokerKey {
	return brokerKey{addr: n.Addr, supportsAPIVersions: n.Registration >= 3}
}

// release is a Kafka release and what identifies it: an API version that all brokers of the
// release support, in both modes and with any features enabled.
type release struct {
	name    string // MAJOR.MINOR
	key     kmsg.Key
	version int16
	// metadataVersion is the metadata.version of the release, for releases that have no other
	// marker in one of the modes. It is 0 if unused.
	metadataVersion int16
}

// releases lists all releases, oldest first. API versions are from Kafka's message
// definitions, levels from its MetadataVersion.
var releases = []release{
	{name: "0.9", key: kmsg.ListGroups},
	{name: "0.10", key: kmsg.ApiVersions},
	{name: "0.11", key: kmsg.Metadata, version: 4},
	{name: "1.0", key: kmsg.Metadata, version: 5},
	{name: "1.1", key: kmsg.DescribeConfigs, version: 1},
	{name: "2.0", key: kmsg.Metadata, version: 6},
	{name: "2.1", key: kmsg.Metadata, version: 7},
	{name: "2.2", key: kmsg.ListOffsets, version: 5},
	{name: "2.3", key: kmsg.Metadata, version: 8},
	{name: "2.4", key: kmsg.Metadata, version: 9},
	{name: "2.5", key: kmsg.OffsetFetch, version: 7},
	{name: "2.6", key: kmsg.ListGroups, version: 4},
	{name: "2.7", key: kmsg.CreateTopics, version: 6},
	{name: "2.8", key: kmsg.DescribeCluster},
	{name: "3.0", key: kmsg.OffsetFetch, version: 8},
	{name: "3.1", key: kmsg.Metadata, version: 12},
	{name: "3.2", key: kmsg.LeaveGroup, version: 5},
	{name: "3.3", key: kmsg.DescribeACLs, version: 3},
	{name: "3.4", key: kmsg.UpdateMetadata, version: 8, metadataVersion: 8},
	{name: "3.5", key: kmsg.ListOffsets, version: 8},
	{name: "3.6", key: kmsg.AddPartitionsToTxn, version: 4},
	{name: "3.7", key: kmsg.OffsetFetch, version: 9},
	{name: "3.8", key: kmsg.ListGroups, version: 5},
	{name: "3.9", key: kmsg.ApiVersions, version: 4},
	{name: "4.0", key: kmsg.Metadata, version: 13},
	{name: "4.1", key: kmsg.AlterPartitionAssignments, version: 1},
	{name: "4.2", key: kmsg.OffsetFetch, version: 10},
	{name: "4.3", key: kmsg.DescribeLogDirs, version: 5},
	{name: "4.4", key: kmsg.ApiVersions, version: 5},
}

// metadataVersion is the name of the feature that is reported by KRaft brokers.
const metadataVersion = "metadata.version"

// releaseOf returns the release of a broker as MAJOR.MINOR, or the latest known one if it
// is newer.
func releaseOf(known apiVersions, level int16) string {
	for _, r := range slices.Backward(releases) {
		if known.supports(r.key, r.version) || r.metadataVersion > 0 && level >= r.metadataVersion {
			return r.name
		}
	}
	return ""
}
