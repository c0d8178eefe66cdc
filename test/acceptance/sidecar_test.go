//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsSidecars_Metrics runs one instance next to each broker and ZooKeeper server, with the flags of the example.
func TestCollectorsSidecars_Metrics(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 3, ListsClientPorts: true})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
	local := func(s *testbed.Server) string { return strings.Replace(s.Addr(), "127.0.0.1", "localhost", 1) }
	flags := func(i int) []string {
		return pollFlags(sidecarFlags(t, local(c.Broker(i)), c.Broker((i+1)%3).Addr())...)
	}
	var sidecars []*program
	for i := range 3 {
		sidecars = append(sidecars, start(t, append(flags(i), "--zookeeper.servers="+local(c.ZooKeeper(i)))...))
	}
	for i, p := range sidecars {
		want := []string{"kafka_brokers 3"}
		for j, s := range c.ZooKeepers() {
			name := s.Addr()
			if i == j {
				name = local(s)
			}
			want = append(want, fmt.Sprintf("zk_up{zk_server=%q} 1", name))
		}
		p.waitForMetrics("all servers are discovered", time.Minute, want...)
		p.awaitAlertsOfProblems()
	}

	t.Log("The ZooKeeper server of a sidecar is down, also when that sidecar restarts.")
	must(t, c.ZooKeeper(0).Kill())
	for _, p := range sidecars {
		p.awaitAlertsOfProblems("ZooKeeperQuorumAtRisk")
	}
	sidecars[0].restart()
	sidecars[0].waitForMetrics("it reads ZooKeeper", time.Minute, "kafka_brokers 3", "zk_ensemble_has_quorum 1")
	sidecars[0].awaitAlertsOfProblems("ZooKeeperQuorumAtRisk")
	must(t, c.ZooKeeper(0).Start(ctx))

	t.Log("A pod is replaced, and its broker does not start.")
	sidecars[0].stop()
	must(t, c.Broker(0).KillAndExpire(ctx))
	sidecars[0] = start(t, flags(0)...)
	for _, p := range sidecars {
		p.awaitAlertsOfProblems("KafkaBrokerDown")
	}

	alone := start(t, pollFlags("--kafka.brokers="+local(c.Broker(0)))...)
	alone.awaitAlertsOfProblems("KafkaClusterUnreachable")
	if action := alone.onlyCluster().Troubles[0].Action; !strings.Contains(action, "the rest of the cluster may be fine") {
		t.Errorf("only loopback: got the advice %q", action)
	}
}

// TestCollectorsSidecars_Replaced replaces every pod of a StatefulSet, with its broker and its emptyDir. Like
// Kubernetes, it goes on as soon as the broker is ready, and does not wait for the sidecar to take anything over.
func TestCollectorsSidecars_Replaced(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		c := testbed.StartT(t, testbed.Spec{Kafka: kafka, Brokers: 3})
		must(t, c.CreateTopic(t.Context(), "test", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
		must(t, c.CreateOffsetsTopic(t.Context()))
		sidecars := []*program{startSidecar(t, c, 0), startSidecar(t, c, 1), startSidecar(t, c, 2)}
		for _, p := range sidecars {
			p.waitForMetrics("it reads the cluster", time.Minute, "kafka_brokers 3", "evenkeel_state_persistent 0")
		}
		for _, line := range []string{"pause", "exclude 1 --for=1h", "maintenance 0 --for=1h --hold --force"} {
			command := newCommand(t, strings.Fields(line)...)
			command.Env = sidecars[2].cmd.Env
			out, err := command.CombinedOutput()
			if err != nil || strings.Contains(string(out), "not shared") {
				t.Fatalf("%s: %v: %s", line, err, out)
			}
		}

		for i := range slices.Backward(sidecars) {
			sidecars[i].stop()
			must(t, c.Broker(i).Terminate(t.Context()))
			sidecars[i] = startSidecar(t, c, i)
			must(t, c.Broker(i).Start(t.Context()))
		}

		for _, p := range sidecars {
			p.waitForMetrics("it has the maintenance", time.Minute, inMaintenance("0"))
			if status := p.elections().Clusters[0]; status.Paused == nil || len(status.Excluded) != 1 {
				t.Errorf("the pause or the exclusion is lost: %+v", status)
			}
		}
	}, "3.9.2", "4.4.0")
}

// startSidecar starts the example beside a broker, with an empty state directory and the default poll interval.
func startSidecar(t *testing.T, c *testbed.Cluster, broker int) *program {
	t.Helper()
	flags := sidecarFlags(t, c.Broker(broker).Addr(), c.Broker((broker+1)%3).Addr())
	if len(c.ZooKeepers()) > 0 {
		flags = append(flags, "--zookeeper.servers="+c.ZooKeeper(0).Addr())
	}
	p := newProgram(t, flags...)
	for _, variable := range readSidecar(t).Env {
		// The state directories of all programs are beside the binary.
		value := strings.Replace(variable.Value, "/var/lib/evenkeel", filepath.Dir(binary), 1)
		p.cmd.Env = append(p.cmd.Env, variable.Name+"="+value)
	}
	return p.start()
}

// sidecarFlags returns the flags of the example, with the addresses of the own broker and of the Service.
func sidecarFlags(t *testing.T, own, service string) (flags []string) {
	t.Helper()
	for _, arg := range readSidecar(t).Args {
		flags = append(flags, strings.NewReplacer("localhost:9092", own, "kafka:9092", service).Replace(arg))
	}
	return flags
}

type sidecarContainer struct {
	Args []string
	Env  []struct{ Name, Value string }
}

func readSidecar(t *testing.T) sidecarContainer {
	t.Helper()
	content, err := os.ReadFile("../../deploy/kubernetes-sidecar.yaml")
	must(t, err)
	var patch struct {
		Spec struct {
			Template struct {
				Spec struct{ Containers []sidecarContainer }
			}
		}
	}
	must(t, yaml.Unmarshal(content, &patch))
	return patch.Spec.Template.Spec.Containers[1]
}

// awaitAlertsOfProblems waits until the problems that need action have exactly these alerts.
func (p *program) awaitAlertsOfProblems(want ...string) {
	p.t.Helper()
	p.waitFor(fmt.Sprint("problems with the alerts ", want), time.Minute, func() error {
		var got []string
		status := p.onlyCluster()
		for _, problem := range status.Troubles {
			if problem.Severity != "info" && !problem.Part {
				got = append(got, problem.Alert)
			}
		}
		if status.Stale || !slices.Equal(got, want) {
			return fmt.Errorf("got %+v", status.Troubles)
		}
		return nil
	})
}
