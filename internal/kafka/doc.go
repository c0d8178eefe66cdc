// Package kafka is a client for monitoring Kafka brokers of any release since 0.9. It
// probes brokers, detects their release, and reads metadata, consumer groups, committed
// offsets and log offsets.
//
// # Requests
//
// Monitoring only sends these requests:
//
//   - ListOffsets without topics is the probe. It requires no permission and every
//     release answers it. An open port is not enough: the kernel also accepts connections
//     for a frozen broker.
//   - ListOffsets for all partitions that a broker leads, and with replica ID -2 for some of its replicas.
//   - OffsetForLeaderEpoch for the partitions whose leader epoch has risen.
//   - Metadata for all topics or for none, and DescribeCluster.
//   - ListPartitionReassignments and DescribeQuorum; during a migration also UpdateFeatures, to validate no update.
//   - DescribeTopicPartitions for topics whose ISR is below the minimum.
//   - DescribeConfigs for some settings of existing topics or of the broker, and DescribeLogDirs.
//   - ListGroups, DescribeGroups, ConsumerGroupDescribe, ShareGroupDescribe and
//     StreamsGroupDescribe, to every broker, because each only knows the groups that it
//     coordinates.
//   - OffsetFetch and DescribeShareGroupOffsets, to the coordinator of the group.
//   - ApiVersions, SaslHandshake and SaslAuthenticate, when a connection is opened.
//
// [Client.ElectPreferred] sends ElectLeaders, and [Client.ReorderReplicas] AlterPartitionReassignments.
// A [GroupLock] joins a group, with the same requests as consumers. For the probe, [Client.CreateTopic] and
// [Client.AddPartitions] change its topic, and [Client.Produce] writes to it. Nothing else in the package
// changes the cluster.
//
// Some read requests have side effects and are avoided; see "Doing no harm" in docs/internals/design.md.
//
// # Release detection
//
// ApiVersions returns the supported API versions, from which the release and the mode are
// derived (see [Identity]). But it must not be sent to Kafka 0.9, where it stops the network
// thread and loses the requests of other clients. It is only sent if the broker's
// registration in ZooKeeper is from 0.10 or later, or if the broker answers Metadata v1 for
// no topics. Kafka 0.9 answers that with a v0 response. The detection is repeated for each
// connection, because the broker may have been upgraded or downgraded.
//
// # Timeouts
//
// Every call returns by the deadline of its context, which closes the socket. If the call is
// still blocked 200 ms later, it is abandoned, and the connection cannot be used until it
// returns (see [ErrAbandoned]).
//
// Each broker has one connection for probes, one for requests that need its disks, and one for everything
// else. They are kept open between calls and reopened if the broker closed them. If [Options.Lost]
// is set, the idle probe connection is monitored, which detects a killed broker within milliseconds.
package kafka
