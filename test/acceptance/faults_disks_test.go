//go:build cluster && verify

package acceptance

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// diskCluster has brokers with two small disks. The topic has enough partitions to use both.
var diskCluster = &testCluster{
	name: "disks",
	spec: func(kafka string) testbed.Spec {
		return testbed.Spec{Kafka: kafka, OneJVM: kafka[0] < '4', LogDirs: 2, LogDirBytes: 32 << 20}
	},
	setup: func(s *faultTest) {
		must(s.t, s.c.CreateTopic(s.t.Context(), "test", slices.Repeat([][]int32{{0, 1}, {1, 0}}, 3)))
		must(s.t, s.c.Produce(s.t.Context(), "test", 0, 10))
	},
}

// diskFailureTimeout is the maximum delay until a broker detects a failed disk and the cluster
// reacts.
const diskFailureTimeout = 15 * time.Second

// outOfSync has a label for the reason, which the recorded state does not include.
var outOfSync = []string{"kafka_under_replicated_partitions"}

func init() {
	registerFaults(
		diskFault("one_of_two_disks_failed", (*testbed.Server).FailDisk, (*testbed.Server).RestoreDisk),
		diskFault("one_of_two_disks_full", (*testbed.Server).FillDisk, (*testbed.Server).FreeDisk),
		&fault{
			name: "disk_full_and_broker_exits", cluster: diskCluster, incomparable: outOfSync, recovers: afterController,
			begin: func(s *faultTest) []expectation {
				b := s.follower()
				s.undo = func() {
					for dir := range 2 {
						must(s.t, b.FreeDisk(dir))
					}
					must(s.t, b.Start(s.t.Context()))
				}
				s.victims = []*testbed.Server{b}
				s.switchStateReader()
				for dir := range 2 {
					must(s.t, b.FillDisk(dir))
				}
				s.p.waitFor("the broker ends", time.Minute, func() error {
					if b.Running() {
						return fmt.Errorf("%s runs", b.Name())
					}
					return nil
				})
				s.markStarted()
				return s.expectBrokerDown(b, nextPollTimeout())
			},
			maxLogged: 2,
		},
	)
}

// diskFault breaks one of a broker's two disks.
func diskFault(name string, breakDisk, repair func(b *testbed.Server, dir int) error) *fault {
	return &fault{
		name:         name,
		cluster:      diskCluster,
		releases:     []string{"2.8.2", "3.9.2", "4.4.0"},
		incomparable: outOfSync,
		recovers:     afterController,
		maxLogged:    2,
		begin: func(s *faultTest) []expectation {
			b := s.follower()
			s.undo = func() {
				must(s.t, repair(b, 1))
				must(s.t, b.Restart(s.t.Context()))
			}
			s.victims = []*testbed.Server{b}
			s.switchStateReader()
			s.markStarted()
			must(s.t, breakDisk(b, 1))
			return s.expectDiskFailure(b)
		},
	}
}

// expectDiskFailure returns expectations for a broker that continues with its other disk.
func (s *faultTest) expectDiskFailure(b *testbed.Server) []expectation {
	return []expectation{
		eventually(brokerSeries("kafka_broker_offline_replicas", b.ID())+" >0", diskFailureTimeout),
		eventually(`kafka_under_replicated_partitions{reason="log_dir_offline"} >0`, diskFailureTimeout),
		eventually(brokerSeries("kafka_broker_up", b.ID())+" 1", 0), eventually("kafka_cluster_reachable 1", 0),
	}
}

// stateFileCluster is monitored by an evenkeel whose state file is on its own disk.
var stateFileCluster = &testCluster{
	name: "state",
	spec: func(kafka string) testbed.Spec { return testbed.Spec{Kafka: kafka, OneJVM: kafka[0] < '4'} },
	globalConfig: func(s *faultTest) string {
		if s.disk == nil {
			s.disk = newDisk(s)
			if err := os.WriteFile(fillFile(s.disk), make([]byte, 1<<20), 0o600); !errors.Is(err, unix.ENOSPC) {
				s.t.Fatalf("writing to a full disk: %v", err)
			}
		}
		return fmt.Sprintf("state_file: %q\n", stateFile(s.disk))
	},
}

// diskPath returns a path that other processes can use to access a file on the disk.
func diskPath(disk *os.File, name string) string {
	return filepath.Join(fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), disk.Fd()), name)
}

func stateFile(disk *os.File) string { return diskPath(disk, "state.json") }

// fillFile returns the path of the file that fills the disk.
func fillFile(disk *os.File) string { return diskPath(disk, "filling") }

func init() {
	registerFaults(&fault{
		name: "disk_of_the_state_file_full", cluster: stateFileCluster, releases: bothEnds,
		begin: func(s *faultTest) []expectation {
			s.undo = func() {
				if n := strings.Count(s.p.log.String(), "Failed to write state file"); n != 1 {
					s.t.Errorf("%d times that the state file was not written", n)
				}
				must(s.t, os.Remove(fillFile(s.disk)))
				s.p.waitFor("the state file is written", 2*nextPollTimeout(), func() error {
					_, err := os.Stat(stateFile(s.disk))
					return err
				})
				s.p.waitForPolls(2) // the next one ends the problem
			}
			return s.expectHealthy() // the disk has been full since evenkeel started
		},
	})
}
