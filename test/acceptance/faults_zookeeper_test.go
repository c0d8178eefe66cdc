//go:build cluster && verify

package acceptance

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// zooKeeperElectionTime is the maximum time of a leader election in the ensemble, including the
// detection of a frozen leader: ten ticks of 500 ms, and the election.
const zooKeeperElectionTime = 10 * time.Second

// longSessionCluster has brokers whose sessions outlast a frozen ensemble. Short sessions can expire
// when the servers resume, and a Kafka 0.9 broker may then stay unregistered.
var longSessionCluster = &testCluster{name: "long sessions", spec: func(kafka string) testbed.Spec {
	return testbed.Spec{Kafka: kafka, Properties: map[string]string{"zookeeper.session.timeout.ms": "60000"}}
}}

func init() {
	registerFaults(
		&fault{
			name: "zookeeper_quorum_killed", cluster: defaultCluster, reloads: true, releases: withZooKeeper,
			begin: func(s *faultTest) []expectation {
				stopped := s.c.ZooKeepers()[:2]
				s.kill(stopped...)
				expectations := append([]expectation{eventually("zk_ensemble_has_quorum 0", nextPollTimeout())}, s.expectRegistryUnavailable()...)
				for _, z := range stopped {
					expectations = append(
						expectations,
						eventually(fmt.Sprintf("zk_up{zk_server=%q} 0", z.Addr()), nextPollTimeout()),
						eventually(mode(z, "unreachable"), nextPollTimeout()),
					)
				}
				return append(expectations, eventually(mode(s.c.ZooKeeper(2), "not_serving"), nextPollTimeout()))
			},
		},
		&fault{
			name: "zookeeper_follower_killed", cluster: defaultCluster, releases: withZooKeeper,
			begin: func(s *faultTest) []expectation {
				z := s.zookeeperFollower()
				s.kill(z)
				return append(s.expectZooKeeperServerDown(z, "refused", nextPollTimeout()), s.expectHealthy()...)
			},
		},
		&fault{
			name: "zookeeper_follower_frozen", cluster: defaultCluster, releases: withZooKeeper,
			begin: func(s *faultTest) []expectation {
				z := s.zookeeperFollower()
				s.freeze(z)
				return append(s.expectZooKeeperServerDown(z, "timeout", nextPollTimeout()), expectNoOutage(s)...)
			},
		},
		&fault{
			name: "zookeeper_leader_killed", cluster: defaultCluster, releases: withZooKeeper,
			begin: func(s *faultTest) []expectation {
				z := s.zookeeperLeader()
				s.kill(z)
				expectations := append(s.expectZooKeeperServerDown(z, "refused", nextPollTimeout()), expectNoOutage(s)...)
				return append(
					expectations,
					eventually("zk_ensemble_leaders 1", zooKeeperElectionTime),
					eventually("zk_ensemble_has_quorum 1", zooKeeperElectionTime),
				)
			},
		},
		&fault{
			name: "zookeeper_leader_frozen", cluster: defaultCluster, releases: withZooKeeper,
			duration: zooKeeperElectionTime, // the other servers only notice it after a while
			begin: func(s *faultTest) []expectation {
				z := s.zookeeperLeader()
				s.freeze(z)
				expectations := append(s.expectZooKeeperServerDown(z, "timeout", nextPollTimeout()), never("kafka_cluster_reachable 0"))
				return append(
					expectations,
					eventually("zk_ensemble_leaders 1", 2*zooKeeperElectionTime),
					eventually("zk_ensemble_has_quorum 1", 2*zooKeeperElectionTime),
				)
			},
		},
		quorumFrozen("zookeeper_quorum_frozen", (*faultTest).zookeeperFollower),
		quorumFrozen("zookeeper_all_followers_frozen", (*faultTest).zookeeperLeader),
		&fault{
			name: "zookeeper_all_killed", cluster: defaultCluster, releases: withZooKeeper,
			begin: func(s *faultTest) []expectation {
				s.kill(s.c.ZooKeepers()...)
				expectations := []expectation{
					eventually("!zk_ensemble_has_quorum", nextPollTimeout()),
					eventually("!zk_ensemble_leaders", nextPollTimeout()),
				}
				for _, z := range s.c.ZooKeepers() {
					expectations = append(s.expectZooKeeperServerDown(z, "refused", nextPollTimeout()), expectations...)
				}
				return append(expectations, s.expectRegistryUnavailable()...)
			},
		},
	)
}

// expectZooKeeperServerDown returns expectations for a ZooKeeper server that does not respond.
func (s *faultTest) expectZooKeeperServerDown(z *testbed.Server, status string, within time.Duration) []expectation {
	return []expectation{
		eventually(fmt.Sprintf("zk_up{zk_server=%q} 0", z.Addr()), within), eventually(mode(z, "unreachable"), within),
		eventually(fmt.Sprintf(`zk_server_status{status="%s",zk_server=%q} 1`, status, z.Addr()), within),
	}
}

// quorumFrozen freezes all ZooKeeper servers but one, which keeps its mode until syncLimit expires.
// A leader even answers reads until then, so metrics that were absent can return in the meantime.
func quorumFrozen(name string, remaining func(*faultTest) *testbed.Server) *fault {
	return &fault{
		name: name, cluster: longSessionCluster, releases: withZooKeeper, duration: zooKeeperElectionTime,
		begin: func(s *faultTest) []expectation {
			running := remaining(s)
			frozen := slices.DeleteFunc(slices.Clone(s.c.ZooKeepers()), func(z *testbed.Server) bool { return z == running })
			s.freeze(frozen...)
			s.undo = func() {
				s.thawVictims()
				s.zookeeperLeader() // waits for the election, which broker metadata does not show
			}
			expectations := append(s.expectRegistryUnavailable(), eventually("zk_ensemble_has_quorum 0", nextPollTimeout()))
			for i := range expectations {
				expectations[i].within += zooKeeperElectionTime
			}
			for _, z := range frozen {
				expectations = append(expectations, s.expectZooKeeperServerDown(z, "timeout", nextPollTimeout())...)
			}
			return expectations
		},
		recovers: func() time.Duration { return 3 * nextPollTimeout() },
	}
}

func (s *faultTest) zookeeperLeader() *testbed.Server {
	z, err := s.c.ZooKeeperLeader(s.t.Context())
	must(s.t, err)
	return z
}

func (s *faultTest) zookeeperFollower() *testbed.Server {
	leader := s.zookeeperLeader()
	for _, z := range s.c.ZooKeepers() {
		if z != leader {
			return z
		}
	}
	panic("an ensemble of one server")
}

// expectRegistryUnavailable returns expectations while ZooKeeper has no quorum. Brokers keep
// running.
func (s *faultTest) expectRegistryUnavailable() []expectation {
	expectations := append(expectNoOutage(s), eventually("kafka_cluster_reachable 1", 0))
	for _, family := range []string{
		"kafka_offline_partitions", "kafka_broker_registered", "kafka_active_controllers", "kafka_under_replicated_partitions",
		"kafka_topic_partition_in_sync_replica", "kafka_topic_partition_leader", "kafka_consumergroupzookeeper_current_offset",
	} {
		expectations = append(expectations, eventually("!"+family, nextPollTimeout()))
	}
	return expectations
}
