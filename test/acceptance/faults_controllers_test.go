//go:build cluster && verify

package acceptance

import (
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// controllerCluster is a KRaft cluster with separate controllers.
var controllerCluster = &testCluster{name: "controllers", spec: func(kafka string) testbed.Spec {
	return testbed.Spec{Kafka: kafka, Controllers: 3, Brokers: 2}
}}

// Maximum delays until a new controller is active and evenkeel uses brokers' metadata again.
// Brokers forward requests to a frozen controller until controller.socket.timeout.ms (30 s) has
// passed.
const (
	controllerReplaced       = 20 * time.Second
	frozenControllerReplaced = 45 * time.Second
)

// afterSeparateController is afterController for controllers whose settings evenkeel cannot read. It assumes their
// default session timeout of 9 s instead of 3 s.
func afterSeparateController() time.Duration { return afterController() + 6*time.Second }

func init() {
	on := []string{"4.4.0"}
	registerFaults(
		&fault{
			name:     "active_controller_killed",
			cluster:  controllerCluster,
			releases: on,
			recovers: afterSeparateController,
			duration: controllerReplaced + 5*time.Second,
			begin: func(s *faultTest) []expectation {
				s.kill(s.controller())
				return s.expectControllerFailover(controllerReplaced)
			},
		},
		&fault{
			name:     "active_controller_frozen",
			cluster:  controllerCluster,
			releases: on,
			recovers: afterSeparateController,
			duration: frozenControllerReplaced + 5*time.Second,
			begin: func(s *faultTest) []expectation {
				s.freeze(s.controller())
				return s.expectControllerFailover(frozenControllerReplaced)
			},
		},
		&fault{
			name: "all_controllers_killed", cluster: controllerCluster, releases: on, recovers: afterSeparateController,
			begin: func(s *faultTest) []expectation {
				s.kill(s.c.Controllers()...)
				return s.expectControllerOutage()
			},
		},
		&fault{
			name: "all_controllers_frozen", cluster: controllerCluster, releases: on,
			recovers: func() time.Duration { return 2*time.Second + afterSeparateController() }, // they first elect a leader
			begin: func(s *faultTest) []expectation {
				s.freeze(s.c.Controllers()...)
				return s.expectControllerOutage()
			},
		},
	)
}

// expectControllerFailover returns expectations after the loss of one of three controllers.
func (s *faultTest) expectControllerFailover(within time.Duration) []expectation {
	expectations := []expectation{eventually("kafka_active_controllers 1", within), eventually("kafka_cluster_reachable 1", 0)}
	for _, c := range expectNoOutage(s) {
		if c.want != "kafka_active_controllers 0" { // there is no controller for a moment
			expectations = append(expectations, c)
		}
	}
	return expectations
}

// expectControllerOutage returns expectations without a controller. Brokers keep running with
// their last metadata.
func (s *faultTest) expectControllerOutage() []expectation {
	expectations := []expectation{eventually("kafka_active_controllers 0", 2*nextPollTimeout()), eventually("kafka_cluster_reachable 1", 0)}
	for _, c := range expectNoOutage(s) {
		if c.want != "kafka_active_controllers 0" {
			expectations = append(expectations, c)
		}
	}
	for _, family := range []string{
		"kafka_offline_partitions", "kafka_broker_registered", "kafka_under_replicated_partitions",
		"kafka_topic_partition_in_sync_replica", "kafka_topic_partition_leader",
	} {
		expectations = append(expectations, eventually("!"+family, 2*nextPollTimeout()))
	}
	return expectations
}
