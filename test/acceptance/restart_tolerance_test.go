//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestBrokersRestarts_AcceptedTopic has a topic with two replicas that inherits min.insync.replicas=2.
func TestBrokersRestarts_AcceptedTopic(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 3, OneJVM: true, Properties: map[string]string{"min.insync.replicas": "2"}})
	must(t, c.CreateTopic(t.Context(), "scratch", [][]int32{{0, 1}}))
	file := rebalanceConfig(t, c, "mode: off")
	expectExit(t, exitNo, file, "check", "--restart=0", "--wait=1m")
	text, err := os.ReadFile(file)
	must(t, err)
	writeConfig(t, file, fmt.Sprintf("%s    risks: {accept: [{kind: broker_loss, topics: ^scratch$}]}\n", text))
	if out := expectExit(t, exitYes, file, "check", "--restart=0", "--wait=1m"); !strings.Contains(out, "scratch-0") {
		t.Errorf("the topic is not listed:\n%s", out)
	}
}
