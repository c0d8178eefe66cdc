// Package zookeeper monitors a ZooKeeper ensemble and reads what Kafka stores in it.
//
// [Ensemble] queries the state of every server with the four-letter word srvr, and with mntr
// or the AdminServer if they are enabled. It does not use ruok, which a server answers even
// without a quorum, and stat, which lists all clients, only if the others are not allowed. From
// ZooKeeper 3.5, srvr is the only one enabled by default (4lw.commands.whitelist).
//
// [Session] is a long-lived client session. [Session.Brokers] reads the registered brokers and
// the controller, [Session.Topics] the assignment, leader and ISR of every partition. Up to
// Kafka 2.4 only ZooKeeper has reliable data: broker metadata lacks dead replicas or is
// seconds old. For newer releases the caller can pass the controller's metadata to Topics.
//
// A follower may lag behind the leader. Reads therefore start with a sync, which only a server
// with a quorum answers. Sessions with read-only servers are refused.
//
// The broker list is read both before and after the partitions, and the read is repeated if the two lists differ.
// /admin/delete_topics is read last. A topic appears there before Kafka starts to delete it, so partly deleted topics
// can be recognized.
//
// The session sets watches. It reads only the partition states that have changed, and reports
// changes to Changed in [SessionOptions]. [Session.FollowStates] also reads the states between polls, so that no ISR
// change is missed.
//
// Only [Session.ElectPreferred] and [Lock] write.
//
// All calls return by their context's deadline. Names are resolved for every connection.
package zookeeper
