//go:build cluster && verify

package acceptance

import (
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// defaultCluster is used for most faults. Every server has its own process.
var defaultCluster = &testCluster{name: "plain", spec: func(kafka string) testbed.Spec {
	return testbed.Spec{Kafka: kafka}
}}

// session is the maximum delay until the cluster detects a failed broker: the session timeout of
// 3 s, ZooKeeper's ticks, and the controller's reaction.
const session = 6 * time.Second

// nextPollTimeout is the maximum delay until the next regular poll ends, which may time out.
func nextPollTimeout() time.Duration { return 2**faultInterval + scrapeInterval }

// refusalsOnRestart is how often a restarted broker may be reported as refusing connections:
// before it is unregistered, and after it registers but before it listens.
const refusalsOnRestart = 2

// expectAllBrokersDown returns expectations for a cluster without a running broker.
func (s *faultTest) expectAllBrokersDown(within time.Duration) []expectation {
	expectations := []expectation{
		eventually("kafka_cluster_reachable 0", within),
		eventuallyIfPresent("kafka_brokers 0", within),
		eventually("!kafka_consumergroup_current_offset", nextPollTimeout()),
		eventually("!kafka_consumergroup_lag", nextPollTimeout()),
	}
	for _, b := range s.c.Brokers() {
		expectations = append(expectations, eventually(brokerSeries("kafka_broker_up", b.ID())+" 0", within))
	}
	return expectations
}

// expectBrokerDown returns expectations for a failed broker while others are running.
func (s *faultTest) expectBrokerDown(b *testbed.Server, within time.Duration) []expectation {
	expectations := []expectation{
		eventually(brokerSeries("kafka_broker_up", b.ID())+" 0", within),
		eventually(fmt.Sprintf(`kafka_broker_status{broker="%d",status="alive"} 0`, b.ID()), within),
		eventuallyIfPresent(fmt.Sprintf("kafka_brokers %d", len(s.c.Brokers())-1), within),
		eventually(brokerSeries("kafka_broker_registered", b.ID())+" 0", session+afterController()),
		eventually("kafka_cluster_reachable 1", 0),
		never("kafka_cluster_reachable 0"),
	}
	for _, other := range s.c.Brokers() {
		if other != b {
			expectations = append(expectations, never(brokerSeries("kafka_broker_registered", other.ID())+" 0"))
		}
	}
	return expectations
}

func (s *faultTest) controller() *testbed.Server {
	b, err := s.c.Controller(s.t.Context())
	must(s.t, err)
	return b
}

// follower returns a broker that is not the controller.
func (s *faultTest) follower() *testbed.Server {
	controller := s.controller()
	for _, b := range s.c.Brokers() {
		if b != controller {
			return b
		}
	}
	panic("a cluster of one broker")
}

// afterController is the maximum delay after a KRaft controller returns. evenkeel ignores metadata
// during the session timeout of 3 s and two polls, and then needs two polls.
func afterController() time.Duration { return 3*time.Second + 4**faultInterval + scrapeInterval }

func init() {
	registerFaults(
		&fault{
			name: "broker_killed", cluster: defaultCluster, reloads: true, maxLogged: refusalsOnRestart,
			begin: func(s *faultTest) []expectation {
				b := s.follower()
				s.kill(b)
				return s.expectBrokerDown(b, nextPollTimeout())
			},
		},
		&fault{
			name: "broker_frozen", cluster: defaultCluster, reloads: true,
			begin: func(s *faultTest) []expectation {
				b := s.follower()
				s.freeze(b)
				return s.expectBrokerDown(b, nextPollTimeout())
			},
		},
		&fault{
			name: "controller_killed", cluster: defaultCluster, reloads: true, recovers: afterController, maxLogged: refusalsOnRestart,
			begin: func(s *faultTest) []expectation {
				b := s.controller()
				s.kill(b)
				return s.expectBrokerDown(b, nextPollTimeout())
			},
		},
		&fault{
			name: "all_brokers_killed", cluster: defaultCluster, recovers: afterController, maxLogged: refusalsOnRestart,
			begin: func(s *faultTest) []expectation {
				s.kill(s.c.Brokers()...)
				return s.expectAllBrokersDown(nextPollTimeout())
			},
		},
		&fault{
			name: "controller_frozen", cluster: defaultCluster, recovers: afterController,
			begin: func(s *faultTest) []expectation {
				b := s.controller()
				s.freeze(b)
				expectations := s.expectBrokerDown(b, nextPollTimeout())
				for i := range expectations {
					if s.kraft() && expectations[i].want == brokerSeries("kafka_broker_registered", b.ID())+" 0" {
						// The other brokers forward requests to the frozen one until
						// controller.socket.timeout.ms (30 s) has passed.
						expectations[i].kind = mayAppear
					}
				}
				return expectations
			},
		},
		&fault{
			name: "all_brokers_frozen", cluster: defaultCluster, recovers: afterController,
			begin: func(s *faultTest) []expectation {
				s.freeze(s.c.Brokers()...)
				return s.expectAllBrokersDown(nextPollTimeout())
			},
		},
		&fault{
			name: "broker_killed_repeatedly", cluster: defaultCluster, maxLogged: 2 * 3, // refused with and without a registration
			begin: func(s *faultTest) []expectation {
				b := s.follower()
				s.kill(b)
				for range 2 {
					s.sleep(time.Second)
					must(s.t, b.Start(s.t.Context()))
					s.sleep(time.Duration(s.random.Int64N(int64(time.Second))))
					s.started = time.Time{}
					s.markStarted()
					must(s.t, b.Kill())
				}
				return s.expectBrokerDown(b, nextPollTimeout())
			},
			// The broker may have registered just before it was killed again.
			duration: session + 5*time.Second,
		},
		&fault{
			name: "broker_restarted", cluster: defaultCluster, maxLogged: 2, // refused before it is unregistered, and after it registers again
			begin: func(s *faultTest) []expectation {
				b := s.follower()
				s.terminate(b)
				return s.expectBrokerDown(b, nextPollTimeout())
			},
		},
		&fault{
			name: "broker_replaced", cluster: replacedBrokerCluster,
			begin: func(s *faultTest) []expectation {
				original := s.follower()
				s.kill(original)
				replacement, err := s.c.ReplaceBroker(s.t.Context(), original.ID())
				must(s.t, err)
				s.started = time.Now() // start of the expected state
				return []expectation{
					eventually(brokerSeries("kafka_broker_up", original.ID())+" 1", nextPollTimeout()),
					eventually(fmt.Sprintf(`kafka_broker_info{address=%q,broker="%d",id="%[2]d"} 1`, replacement.Addr(), original.ID()), nextPollTimeout()),
					eventually(fmt.Sprintf(`!kafka_broker_info{address=%q,broker="%d",id="%[2]d"}`, original.Addr(), original.ID()), nextPollTimeout()),
					eventually(fmt.Sprintf("kafka_brokers %d", len(s.c.Brokers())), nextPollTimeout()),
					never("kafka_cluster_reachable 0"),
				}
			},
			permanent: true,
		},
		&fault{
			name: "broker_decommissioned", cluster: threeBrokerCluster,
			begin: func(s *faultTest) []expectation {
				b := s.c.Broker(2)
				s.moveAllPartitions(b)
				s.terminate(b)
				s.removed = 1
				return []expectation{
					eventually(brokerSeries("kafka_broker_up", b.ID())+" 0", nextPollTimeout()),
					eventually(brokerSeries("kafka_broker_registered", b.ID())+" 0", session+afterController()),
					eventually(fmt.Sprintf(`kafka_broker_status{broker="%d",status="alive"} 0`, b.ID()), nextPollTimeout()),
					eventuallyIfPresent("kafka_brokers 2", session),
					never("kafka_offline_partitions >0"), never(`kafka_under_replicated_partitions{reason="broker_down"} >0`),
					never(`kafka_under_replicated_partitions{reason="lagging"} >0`), never("kafka_cluster_reachable 0"),
				}
			},
			permanent: true, recovers: afterController,
		},
	)
}

// replacedBrokerCluster is a cluster in which a broker is replaced.
var replacedBrokerCluster = &testCluster{name: "taken", spec: func(kafka string) testbed.Spec { return testbed.Spec{Kafka: kafka} }}

// threeBrokerCluster is a cluster that tolerates the loss of a broker.
var threeBrokerCluster = &testCluster{name: "three", spec: func(kafka string) testbed.Spec {
	return testbed.Spec{Kafka: kafka, Brokers: 3, OneJVM: kafka[0] < '4'}
}}

// moveAllPartitions moves all partitions from a broker to others.
func (s *faultTest) moveAllPartitions(b *testbed.Server) {
	v, err := s.reader()(s.c)
	must(s.t, err)
	for name, p := range v.partitions {
		var rest []int32
		for _, r := range p.replicas {
			if r != b.ID() {
				rest = append(rest, int32(r))
			}
		}
		if len(rest) < len(p.replicas) {
			must(s.t, s.c.StartReassignment(s.t.Context(), name.topic, int32(name.id), rest, 0))
			must(s.t, s.c.FinishReassignment(s.t.Context(), name.topic))
		}
	}
}
