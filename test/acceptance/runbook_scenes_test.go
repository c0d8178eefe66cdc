//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// inspectCluster runs the commands that change nothing and need no fault.
func (r *runbookReader) inspectCluster() {
	r.createTopic("audit", 0)
	r.values["FILE"] = r.configFile
	r.values["ID"] = 0
	r.follow("EvenkeelDegraded", "config-check")
	r.follow("EvenkeelAbsent", "evenkeel check", "prod")
	r.follow("KafkaUnderReplicated", "--restart", "audit")
	r.shell(exitsWith(1, r.command("KafkaBrokerLossRisk", "--risks")), "audit", "kafka-reassign-partitions.sh")
	r.follow("KafkaUncleanElection", "grep unclean", "unclean.leader.election.enable=false")
	r.follow("KafkaCertificateExpiring", "openssl", "notAfter=")
	if r.isKRaft() {
		r.link("server.log", r.Controllers()[0].LogFile())
		r.follow("KafkaNoController", "grep", "to Leader")
		r.follow("KafkaNoController", "--status", `LeaderId:\s+3000`)
		r.follow("KafkaQuorumAtRisk", "--replication", `3000\s.*Leader`)
		return
	}
	r.link("server.properties", r.Broker(0).PropertiesFile())
	r.follow("ZooKeeperMultipleLeaders", "grep", r.ZooKeeperConnect())
	r.follow("ZooKeeperMultipleLeaders", "zookeeper-shell.sh", `\[0, 1, 2\]`)
	// No election gets stuck on this release.
	r.shell(exitsWith(1, r.command("EvenkeelElectionFailed", "zookeeper-shell.sh")), "NoNodeException")
}

func (r *runbookReader) electLeaders() {
	r.createTopic("uneven", 0, 1, 2)
	must(r.t, r.StartReassignment(r.t.Context(), "uneven", 0, []int32{1, 0, 2}, 0))
	r.values["BROKER"] = 1
	r.follow("KafkaLeadershipImbalanced", "evenkeel exclude")
	r.evenkeel.waitForMetrics("the exclusion", 10*time.Second, `evenkeel_rebalance_blocked{reason="excluded"} 1`)
	r.shell("evenkeel exclude 1 --cluster=prod --for=0s && evenkeel pause --cluster=prod")
	r.evenkeel.waitForMetrics("the pause", 10*time.Second, `evenkeel_rebalance_blocked{reason="paused"} 1`)
	r.follow("KafkaLeadershipImbalanced", "evenkeel resume")
	r.evenkeel.waitForMetrics("its end", 10*time.Second, `evenkeel_rebalance_blocked{reason="paused"} 0`, "evenkeel_rebalance_candidates 1")
	r.shell("echo y | " + r.command("KafkaLeadershipImbalanced", "evenkeel elect"))
	r.awaitPartition("uneven", "leader 1, replicas [1 0 2], ISR [0 1 2]")
}

func (r *runbookReader) changeRetention() {
	const alert = "KafkaConsumerGroupWillLoseMessages"
	r.createTopic("clicks", 0, 1, 2)
	r.follow(alert, "--describe", " retention.ms=604800000", " retention.bytes=-1")
	r.values["MILLISECONDS"] = 1209600000
	r.follow(alert, "retention.ms=")
	r.awaitSetting(sarama.TopicResource, "clicks", "retention.ms", "1209600000")
	r.values["BYTES"] = 2000000000
	r.follow(alert, "retention.bytes=")
	r.awaitSetting(sarama.TopicResource, "clicks", "retention.bytes", "2000000000")
}

func (r *runbookReader) changeOffsets() {
	const alert = "KafkaConsumerGroupLagging"
	ctx := r.t.Context()
	for _, topic := range []string{"refunds", "orders"} {
		r.createTopic(topic, 0, 1, 2)
		must(r.t, r.Produce(ctx, topic, 0, 10))
		must(r.t, r.CommitOffset(ctx, "billing", topic, 0, 3))
	}
	_, admin := r.connect()
	awaitOffsets := func(orders, refunds int64) {
		r.t.Helper()
		r.await("the offsets in orders and refunds", []int64{orders, refunds}, func() (any, error) {
			offsets, err := admin.ListConsumerGroupOffsets("billing", map[string][]int32{"orders": {0}, "refunds": {0}})
			if err != nil {
				return nil, err
			}
			return []int64{offsets.GetBlock("orders", 0).Offset, offsets.GetBlock("refunds", 0).Offset}, nil
		})
	}
	r.values["GROUP"] = "billing"
	r.values["NEXT"] = 4
	r.follow(alert, "--to-offset", `orders\s+0\s+4\b`)
	awaitOffsets(3, 3)
	r.shell(r.command(alert, "--to-offset") + " --execute")
	awaitOffsets(4, 3)
	r.values["TIME"] = time.Now().UTC().Format("2006-01-02T15:04:05.000Z")
	r.shell(r.command(alert, "--to-earliest") + " --execute")
	awaitOffsets(0, 3)
	must(r.t, r.Produce(ctx, "orders", 0, 5))
	r.shell(r.command("KafkaConsumerGroupLostMessages", "--to-datetime") + " --execute")
	awaitOffsets(10, 3)
	r.follow(alert, "--delete-offsets")
	awaitOffsets(-1, 3)
	r.follow(alert, "--delete --group")
	awaitOffsets(-1, -1)
}

// abortTransaction has a transaction at offset 3 of 9 messages. Where the tool can find it, its message is deleted.
func (r *runbookReader) abortTransaction() {
	const alert = "KafkaHangingTransactionRisk"
	ctx := r.t.Context()
	r.createTopic("payments", 0, 1, 2)
	must(r.t, r.Produce(ctx, "payments", 0, 3))
	must(r.t, r.HangTransactionSince(ctx, "payments", 0, time.Now().Add(-time.Hour)))
	must(r.t, r.Produce(ctx, "payments", 0, 5))
	r.awaitStableOffset("payments", 3)
	if r.isKRaft() {
		_, admin := r.connect()
		must(r.t, admin.DeleteRecords("payments", map[int32]int64{0: 5}))
		r.awaitStableOffset("payments", 5)
		r.follow("KafkaConsumerGroupLagging", "describe-producers", fmt.Sprint(testbed.HangingProducer))
		// StartOffset is the sixth column.
		r.fill("OFFSET", r.follow(alert, "find-hanging", "StartOffset"), `payments(?:\s+\S+){4}\s+(\d+)`)
		r.follow(alert, "--start-offset")
	} else {
		_, segment := r.firstSegment(0, "payments")
		r.values["SEGMENT"] = strings.TrimSuffix(segment, ".log")
		batches := r.follow(alert, "kafka-dump-log.sh")
		r.fill("PRODUCER_ID", batches, `producerId: (\d+) .*isTransactional: true`)
		r.fill("PRODUCER_EPOCH", batches, `producerEpoch: (\d+) .*isTransactional: true`)
		r.values["COORDINATOR_EPOCH"] = 0
		r.follow(alert, "--producer-id")
	}
	r.awaitStableOffset("payments", 10)
}

// endReassignments cancels a move whose throttle is too low, and lets another one complete with a higher throttle.
func (r *runbookReader) endReassignments() {
	const alert = "KafkaLeftoverThrottleRisk"
	const throttled = "leader.replication.throttled.replicas"
	ctx := r.t.Context()
	r.createTopic("moved", 0)
	must(r.t, r.ProduceBytes(ctx, "moved", 0, 4<<20))
	r.values["FILE"] = tempFile(r.t, `{"version":1,"partitions":[{"topic":"moved","partition":0,"replicas":[1]}]}`)
	must(r.t, r.StartReassignment(ctx, "moved", 0, []int32{1}, 1))
	r.follow("KafkaStalledReassignmentRisk", "--cancel")
	r.awaitPartition("moved", "leader 0, replicas [0], ISR [0]")
	r.awaitSetting(sarama.TopicResource, "moved", throttled, "0:0")

	must(r.t, r.StartReassignment(ctx, "moved", 0, []int32{1}, 1))
	r.values["BYTES_PER_SECOND"] = 50000000
	for broker := range 2 {
		r.awaitPartition("moved", "leader 0, replicas [1 0], ISR [0]")
		r.values["ID"] = broker
		r.follow(alert, "throttled.rate")
	}
	r.awaitPartition("moved", "leader 1, replicas [1], ISR [1]")
	r.follow(alert, "--verify")
	r.awaitSetting(sarama.TopicResource, "moved", throttled, "")
}

// raiseMinISR shows what the runbook warns of, and then adds the replicas that it asks for. The topics are named
// after their number of replicas.
func (r *runbookReader) raiseMinISR() {
	const alert = "KafkaBrokerLossRisk"
	ctx := r.t.Context()
	topics := []string{"one", "two", "three"}
	r.createTopic("one", 0)
	r.createTopic("two", 0, 2)
	r.createTopic("three", 0, 1, 2)
	r.follow(alert, "--describe", `^(\s*Topic: (one|two)\s.*\n){2}$`)

	must(r.t, r.Broker(2).Terminate(ctx))
	r.awaitPartition("two", "leader 0, replicas [0 2], ISR [0]")
	r.awaitRejecting("with a minimum of 1 and a broker down", topics)
	release, _ := r.Releases()
	must(r.t, r.Upgrade(ctx, 0, release, map[string]string{"min.insync.replicas": "2"}))
	r.awaitPartition("three", "leader 1, replicas [0 1 2], ISR [0 1]")
	harmed := []string{"one", "two"}
	if r.isKRaft() {
		r.awaitRejecting("with ELR and a minimum of 2 in server.properties", topics)
		// From Kafka 3.7 on, the minimum is at most the number of replicas.
		harmed = []string{"two"}
	} else {
		r.awaitRejecting("with a minimum of 2 in server.properties", topics, harmed...)
	}
	r.follow(alert, "--entity-default")
	r.awaitSetting(sarama.BrokerResource, "1", "min.insync.replicas", "2")
	r.awaitRejecting("with a minimum of 2 from --entity-default", topics, harmed...)
	r.follow("KafkaUnderMinISR", "--under-min-isr-partitions", `Topic: two\s`)
	r.follow("KafkaUnderReplicated", "--under-replicated-partitions", `Topic: two\s`, `Topic: three\s`)

	must(r.t, r.Broker(2).Start(ctx))
	for _, topic := range []string{"one", "two"} {
		must(r.t, r.StartReassignment(ctx, topic, 0, []int32{0, 1, 2}, 0))
		r.awaitPartition(topic, "leader 0, replicas [0 1 2], ISR [0 1 2]")
	}
	r.evenkeel.waitForMetrics("all replicas are in sync", 10*time.Second,
		"kafka_brokers 3",
		`kafka_under_replicated_partitions{reason="lagging"} 0`,
		`kafka_under_replicated_partitions{reason="broker_down"} 0`)
	r.shell(exitsWith(1, r.command(alert, "--describe")), "^$")
	r.awaitRejecting("with three replicas each", topics)
}

// replaceOnlyCopy loses the disk of the last in-sync replica. The messages of the other replica must survive.
func (r *runbookReader) replaceOnlyCopy() {
	const alert = "KafkaLogDirOffline"
	ctx := r.t.Context()
	must(r.t, r.CreateTopicWith(ctx, "ledger", [][]int32{{1, 2}}, map[string]string{"min.insync.replicas": "1"}))
	must(r.t, r.Produce(ctx, "ledger", 0, 10))
	must(r.t, r.Broker(2).Terminate(ctx))
	r.awaitPartition("ledger", "leader 1, replicas [1 2], ISR [1]")
	must(r.t, r.Produce(ctx, "ledger", 0, 5))
	broker := r.Broker(1)
	disk, _ := r.firstSegment(1, "ledger")
	must(r.t, broker.FailDisk(disk))
	r.evenkeel.waitForMetrics("the partition is offline", 10*time.Second, "kafka_offline_partitions 1")
	must(r.t, r.Broker(2).Start(ctx))

	r.values["BROKER"] = 1
	r.values["TOPIC"] = "ledger"
	r.values["PARTITION"] = 0
	r.follow(alert, "kafka-log-dirs.sh", "KafkaStorageException")
	r.follow(alert, "--unavailable-partitions", `Topic: ledger\s.*(Isr|Elr): 1`)
	_, segment := r.firstSegment(2, "ledger")
	r.values["SEGMENT"] = strings.TrimSuffix(segment, ".log")
	r.follow("KafkaOfflinePartitions", "kafka-dump-log.sh", "lastOffset: 9 .*partitionLeaderEpoch: ")
	r.follow("KafkaOfflinePartitions", "UNCLEAN")
	r.awaitPartition("ledger", "leader 2, replicas [1 2], ISR [2]")
	r.evenkeel.waitForMetrics("broker 2 is in sync", 10*time.Second, `kafka_under_replicated_partitions{reason="lagging"} 0`)
	// The unclean election has lost messages, so the check asks for a backup.
	r.shell(exitsWith(2, r.command(alert, "--restart")), "back up the partition directories of topic ledger")

	must(r.t, broker.Terminate(ctx))
	dir := broker.LogDirs()[disk]
	must(r.t, os.Remove(dir))
	must(r.t, os.Mkdir(dir, 0o755))
	if r.isKRaft() {
		r.link("server.properties", broker.PropertiesFile())
		r.fillClusterID(0)
		r.follow(alert, "kafka-storage.sh", regexp.QuoteMeta(dir))
	}
	must(r.t, broker.Start(ctx))
	r.awaitPartition("ledger", "leader 2, replicas [1 2], ISR [1 2]")
	r.awaitStableOffset("ledger", 10)
}
