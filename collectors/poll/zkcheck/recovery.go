package zkcheck

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"slices"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// Brokers close the connection of a request that has waited for ten minutes, so its answer cannot show the end of a
// longer outage. This file has the other evidence.

// ObserveMetadata ends the wait if the metadata of a broker has changed, which takes ZooKeeper. It needs the response as
// the broker has sent it.
func (c *Check) ObserveMetadata(r *round.Round, n kafka.Node, metadata *kafka.Metadata) {
	if !r.ReadsZooKeeperUnseen(n) {
		return
	}
	c.collect(r)
	// During a migration, a KRaft controller changes the metadata without ZooKeeper.
	isMigrating := r.Kafka.Identity(n).IsMigrating || r.Prev.Migration().IsRunning
	c.update(r, func(z *blocked.ZooKeeperReads) {
		if isMigrating {
			z.Metadata = nil
			return
		}
		// A change may still have been on its way when the first request was sent.
		if len(c.overdue()) == 0 {
			return
		}
		view := viewOf(r, n)
		state := hashOf(metadata)
		if last, isKnown := z.Metadata[view]; isKnown && last != state {
			release(z, isOlderThan(answerWait))
			z.Metadata = nil
			return
		}
		if z.Metadata == nil {
			z.Metadata = map[uint32]uint64{}
		}
		z.Metadata[view] = state
	})
}

// viewOf identifies who has asked which broker. Brokers differ in their frozen metadata, and users in the topics that
// they may see.
func viewOf(r *round.Round, n kafka.Node) uint32 {
	k := &r.Config.Kafka
	view := fmt.Appendln(nil, n.ID, n.Addr, r.Config.Name, k.Brokers, k.TLS.Enabled, k.TLS.CertFile, k.TLS.Cert)
	view = fmt.Appendln(view, k.SASL.Mechanism, k.SASL.Username, k.SASL.Kerberos, k.SASL.OAuth.ClientID, k.SASL.OAuth.TokenFile)
	return crc32.ChecksumIEEE(view)
}

// hashOf returns a hash of the brokers, and of the partitions with their leaders, replicas and ISRs. It is the same in
// each process, and for any order of the partitions.
func hashOf(metadata *kafka.Metadata) (sum uint64) {
	for id := range metadata.Brokers {
		sum += uint64(id) + 1
	}
	hash := fnv.New64a()
	var data []byte
	for t, p := range metadata.TopicMetadata.Partitions() {
		data = append(append(data[:0], t.Name...), t.ID...)
		for _, n := range slices.Concat([]int32{p.ID, p.Leader, p.LeaderEpoch}, p.Replicas, p.ISR) {
			data = binary.BigEndian.AppendUint32(data, uint32(n))
		}
		hash.Reset()
		_, _ = hash.Write(data)
		sum += hash.Sum64()
	}
	return sum
}

// ObserveEnsemble ends the wait of the brokers that are registered in a found ensemble after its outage. Without an
// outage, or without a registration, a broker may still be cut off from ZooKeeper.
func (c *Check) ObserveEnsemble(r *round.Round, isServed bool, registered func() []int32) {
	if len(c.overdue()) == 0 {
		return
	}
	if !isServed {
		c.update(r, func(z *blocked.ZooKeeperReads) { z.SawOutage = true })
		return
	}
	if !c.reads.SawOutage {
		return
	}
	brokers := registered()
	c.update(r, func(z *blocked.ZooKeeperReads) {
		release(z, func(read blocked.Read) bool { return z.SawOutage && slices.Contains(brokers, read.Broker) })
		z.SawOutage = z.SawOutage && len(brokers) == 0
	})
}
