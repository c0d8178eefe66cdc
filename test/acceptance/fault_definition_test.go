//go:build cluster && verify

package acceptance

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"
)

// faultInterval is evenkeel's poll interval and timeout in TestCollectorsFaults.
var faultInterval = flag.Duration("faults.interval", 2*time.Second, "poll interval and timeout of evenkeel in TestCollectorsFaults")

// everyRelease runs each fault on all of its releases. Otherwise, each fault runs on one of them.
var everyRelease = flag.Bool("faults.every-release", false, "test each fault of TestCollectorsFaults on every release")

// fault is a failure of the cluster, the network, or evenkeel's environment, with the expected
// metrics.
type fault struct {
	name     string       // with underscores, also the name of the subtest
	cluster  *testCluster // cluster to use
	releases []string     // releases; nil: all of faultReleases that the cluster supports

	// begin injects the fault and returns the metrics that are expected until its end. It sets undo,
	// which ends the fault.
	begin func(s *faultTest) []expectation
	// reloads adds the same fault with a reload of the configuration while it lasts.
	reloads bool
	// during is called when all expectations are met. It may be nil. Expected series may be absent
	// for two polls after it.
	during       func(s *faultTest)
	duration     time.Duration        // duration after all expectations are met; 0: two intervals
	recovers     func() time.Duration // maximum delay of the metrics after recovery; nil: two polls
	maxLogged    int                  // how often the same problem may be logged; 0: once
	incomparable []string             // metrics that cannot be compared with the state during the fault
	permanent    bool                 // the fault is not undone, and changes the healthy state
}

// faultReleases have different sources of metadata: 0.9 without ApiVersions, the first generation
// with reliable metadata, the last release with ZooKeeper, and the newest release.
var faultReleases = []string{"0.9.0.1", "2.8.2", "3.9.2", "4.4.0"}

// withZooKeeper are the releases in faultReleases that use ZooKeeper.
var withZooKeeper = []string{"0.9.0.1", "2.8.2", "3.9.2"}

// faults has all declared faults.
var faults []*fault

func registerFaults(all ...*fault) {
	for _, f := range all {
		faults = append(faults, f)
		if f.reloads {
			faults = append(faults, withReload(*f))
		}
	}
}

// faultsOf returns the faults for a cluster and release, in the order of declaration.
func faultsOf(b *testCluster, release string) (all []*fault) {
	for i, f := range faults {
		on := f.releases
		if on == nil {
			on = faultReleases
		}
		if !*everyRelease {
			on = on[i%len(on):][:1]
		}
		if f.cluster == b && slices.Contains(on, release) {
			all = append(all, f)
		}
	}
	return all
}

// testClusters returns the clusters of all faults.
func testClusters() (all []*testCluster) {
	for _, f := range faults {
		if !slices.Contains(all, f.cluster) {
			all = append(all, f.cluster)
		}
	}
	return all
}

// withReload reloads a changed configuration during a fault, which restarts monitoring of the
// cluster. The same metrics are expected throughout.
func withReload(f fault) *fault {
	f.name += "_and_reload"
	f.maxLogged = max(1, f.maxLogged) + 1 // the problem is logged again
	f.during = func(s *faultTest) {
		s.reloads++
		s.configure(fmt.Sprintf("no-group-%d", s.reloads))
		s.reload()
	}
	return &f
}

// expectation is an expected sample during a fault.
type expectation struct {
	want   string        // syntax of program.waitForMetrics
	within time.Duration // maximum delay
	kind   expectationKind
}

type expectationKind int

const (
	mustAppear    expectationKind = iota // the sample must be present after the delay
	mayAppear                            // the sample must be present or the series absent after the delay
	mustNotAppear                        // the sample must not appear until recovery
)

func eventually(want string, within time.Duration) expectation {
	return expectation{want, within, mustAppear}
}
func eventuallyIfPresent(want string, within time.Duration) expectation {
	return expectation{want, within, mayAppear}
}
func never(want string) expectation { return expectation{want, 0, mustNotAppear} }

// matchResult is the result of comparing a sample with an expectation.
type matchResult int

const (
	matches matchResult = iota
	seriesAbsent
	differs
)

func (s samples) match(want string) matchResult {
	if s.missing(want) == nil {
		return matches
	}
	if strings.HasPrefix(want, "!") {
		return differs
	}
	if _, there := s.values[want[:strings.LastIndexByte(want, ' ')]]; there {
		return differs
	}
	return seriesAbsent
}

// allows reports whether a sample is valid after the expectation's delay.
func (c expectation) allows(s samples) bool {
	switch v := s.match(c.want); c.kind {
	case mustAppear:
		return v == matches
	case mayAppear:
		return v != differs
	default:
		return v != matches
	}
}

// expectNoOutage returns expectations for a healthy cluster that evenkeel cannot reach.
func expectNoOutage(s *faultTest) []expectation {
	expectations := []expectation{
		never("kafka_offline_partitions >0"),
		never(`kafka_under_replicated_partitions{reason="broker_down"} >0`),
		never(`kafka_under_replicated_partitions{reason="lagging"} >0`),
		never("kafka_active_controllers 0"),
	}
	for _, b := range s.c.Brokers() {
		expectations = append(expectations, never(brokerSeries("kafka_broker_registered", b.ID())+" 0"))
	}
	return expectations
}
