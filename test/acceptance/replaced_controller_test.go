//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestAlertsRunbooks_ReplacedController gives a controller of a dynamic quorum an empty disk. The runbook and
// evenkeel's problem must have the same commands, and these must make the controller a voter again.
func TestAlertsRunbooks_ReplacedController(t *testing.T) {
	t.Parallel()
	const alert = "KafkaQuorumAtRisk"
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 1, Controllers: 3, DynamicQuorum: true})
	r := newRunbookReader(t, c, fmt.Sprintf("kafka: {brokers: %q}", c.Bootstrap()[0]))
	controller := c.Controllers()[2]
	isUp := fmt.Sprintf(`kafka_quorum_voter_up{node="%d"} 1`, controller.ID())
	r.evenkeel.waitForMetrics("a complete quorum", time.Minute, "kafka_quorum_voters 3", isUp)

	must(t, controller.Terminate(ctx))
	must(t, os.RemoveAll(controller.MetadataDir()))
	r.link("controller.properties", controller.PropertiesFile())
	r.fillClusterID(0)
	r.follow(alert, "kafka-storage.sh")
	must(t, controller.Start(ctx))

	r.values["ID"] = controller.ID()
	nodes := r.follow(alert, "--replication", fmt.Sprintf(`(?m)^%d\s.*Observer`, controller.ID()))
	r.fill("DIRECTORY_ID", nodes, fmt.Sprintf(`(?m)^%d\s+(\S+).*Follower`, controller.ID()))
	commands := []string{r.command(alert, "remove-controller"), r.command(alert, "add-controller")}
	r.awaitProblemWith(commands)
	r.shell(commands[0])
	r.awaitProblemWith(commands[1:])
	r.shell(commands[1])
	r.evenkeel.waitForMetrics("the controller votes again", time.Minute, "kafka_quorum_voters 3", isUp)
	r.await("the problems", "[]", func() (any, error) { return r.problems(), nil })

	// Without another controller, only the repaired one can complete the majority.
	must(t, c.Controllers()[0].Terminate(ctx))
	_, err := c.Controller(ctx)
	must(t, err)
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
}

func (r *runbookReader) problems() []api.Problem {
	var state api.Cluster
	r.evenkeel.getJSON("/api/v1/clusters/prod", &state)
	return state.Troubles
}

// awaitProblemWith waits for a problem whose steps have exactly these commands.
func (r *runbookReader) awaitProblemWith(want []string) {
	r.t.Helper()
	r.evenkeel.waitFor(fmt.Sprintf("a problem with the commands %q", want), 30*time.Second, func() error {
		found := r.problems()
		for _, problem := range found {
			var commands []string
			for _, step := range problem.Steps {
				if step.Command != "" {
					commands = append(commands, step.Command)
				}
			}
			if slices.Equal(commands, want) {
				r.t.Logf("%s\nwhy: %s\n%+v", problem.Text, problem.Reason, problem.Steps)
				return nil
			}
		}
		return fmt.Errorf("got %+v", found)
	})
}
