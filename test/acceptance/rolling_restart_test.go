//go:build cluster && verify

package acceptance

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// unannouncedScript restarts the brokers without announcing maintenance.
const unannouncedScript = `set -e
for broker in 0 1 2; do
	evenkeel check --restart=$broker --wait=30m
	ssh kafka$broker sudo systemctl restart kafka
	evenkeel elect --broker=$broker --skip-settle --wait=30m --yes
done
evenkeel check --restart=0 --wait=30m
`

// unheldScript announces maintenance without a hold.
const unheldScript = `set -e
for broker in 0 1 2; do
	evenkeel maintenance $broker --cluster=c --for=30m --wait=30m
	ssh kafka$broker sudo systemctl restart kafka
	evenkeel elect --cluster=c --broker=$broker --skip-settle --wait=30m --yes
done
evenkeel check --cluster=c --restart=0 --wait=30m
`

// TestBrokersRestarts_Rolling runs both scripts while a producer writes with acks=all and an unrelated consumer group has
// stopped. Only the documented one needs a running evenkeel.
func TestBrokersRestarts_Rolling(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		ctx := t.Context()
		c := testbed.StartT(t, withShortTrials(testbed.Spec{Kafka: kafka, Brokers: 3, OneJVM: true, Properties: map[string]string{"min.insync.replicas": "2"}}))
		must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
		must(t, c.Produce(ctx, "test", 0, 10))
		must(t, c.CommitOffset(ctx, "stopped", "test", 0, 0))
		producer, err := c.StartProducer(ctx, "test", 50)
		must(t, err)
		checkRollingRestart(t, c, unannouncedScript, rebalanceConfig(t, c, "mode: off"))
		p, file := startWithAdmin(t, c, "mode: off", filepath.Join(t.TempDir(), "state.json"))
		checkRollingRestart(t, c, documentedScript(t), file)
		p.waitForMetrics("all maintenance has ended", time.Minute, "!"+deadlineMetric)
		must(t, producer.Stop(ctx))
		if producer.Failed() > 0 || producer.Acked() != producer.Sent() {
			t.Errorf("of %d messages %d were acknowledged: %v", producer.Sent(), producer.Acked(), producer.Failure())
		}
	}, "1.1.1", "3.9.2", "4.4.0")
}

// checkRollingRestart runs a script, which must restart all brokers and leave them in sync and with their leaders.
func checkRollingRestart(t *testing.T, c *testbed.Cluster, script, configFile string) {
	t.Helper()
	restarted, _, err := runRollingRestart(t, c, script, configFile, func() {})
	if err != nil || restarted != "kafka0 kafka1 kafka2" {
		t.Fatalf("the script restarted %q and ended with %v", restarted, err)
	}
	for _, topic := range []string{"test", "__consumer_offsets"} {
		partitions, err := c.Partitions(t.Context(), topic)
		must(t, err)
		for _, p := range partitions {
			if len(p.ISR) != 3 || p.Leader != p.Replicas[0] {
				t.Errorf("the script ended while %s-%d was %+v", topic, p.ID, p)
			}
		}
	}
}

// runRollingRestart is runScript with an ssh that restarts a broker. whileStopped is called before it starts again.
func runRollingRestart(t *testing.T, c *testbed.Cluster, script, configFile string, whileStopped func()) (restarted, output string, err error) {
	t.Helper()
	var starting sync.WaitGroup
	defer starting.Wait()
	return runScript(t, script, configFile, func(host string) error {
		broker := brokerOn(c, host)
		err := broker.Terminate(t.Context())
		whileStopped()
		// systemctl does not wait until Kafka is ready, either.
		starting.Go(func() { startServer(t, broker) })
		return err
	})
}

func brokerOn(c *testbed.Cluster, host string) *testbed.Server {
	return c.Broker(int(host[len(host)-1] - '0'))
}

// startServer may be called from any goroutine.
func startServer(t *testing.T, s *testbed.Server) {
	if err := s.Start(t.Context()); err != nil {
		t.Errorf("start %s: %v", s.Name(), err)
	}
}

// runScript runs a script whose ssh command calls a function, and returns the hosts that it was called for.
func runScript(t *testing.T, script, configFile string, ssh func(host string) error) (restarted, output string, err error) {
	t.Helper()
	dir := t.TempDir()
	requests := filepath.Join(dir, "requests")
	responses := filepath.Join(dir, "responses")
	must(t, syscall.Mkfifo(requests, 0o600))
	must(t, syscall.Mkfifo(responses, 0o600))
	for name, command := range map[string]string{
		"ssh":      "echo $1 > " + requests + "; read answer < " + responses + "; [ \"$answer\" = ok ]",
		"evenkeel": "exec " + binary + " \"$@\" --log.level=error",
	} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+command+"\n"), 0o755))
	}
	restarts := make(chan string)
	go func() {
		var hosts []string
		for {
			host, err := os.ReadFile(requests) // until ssh closes it
			name := strings.TrimSpace(string(host))
			if err != nil || name == "" {
				restarts <- strings.Join(hosts, " ")
				return
			}
			hosts = append(hosts, name)
			answer := answerOf(ssh, name)
			_ = os.WriteFile(responses, []byte(answer+"\n"), 0o600) // otherwise the script fails
		}
	}()
	shell := exec.CommandContext(t.Context(), "sh", "-c", script)
	shell.Env = append(
		os.Environ(),
		"PATH="+dir+":"+os.Getenv("PATH"),
		"EVENKEEL_CONFIG="+configFile,
		"STATE_DIRECTORY="+dir,
	)
	started := time.Now()
	out, err := shell.CombinedOutput()
	t.Logf("after %s: %v\n%s", time.Since(started).Round(time.Second), err, out)
	must(t, os.WriteFile(requests, nil, 0o600)) // ends the goroutine
	return <-restarts, string(out), err
}

// answerOf calls ssh in a goroutine of its own, so that the script also gets an answer after t.Fatal.
func answerOf(ssh func(host string) error, host string) string {
	answer := "failed"
	var call sync.WaitGroup
	call.Go(func() {
		if ssh(host) == nil {
			answer = "ok"
		}
	})
	call.Wait()
	return answer
}

// documentedScript returns the manual's script for the testbed's brokers.
func documentedScript(t *testing.T) string {
	t.Helper()
	return documentedLoop(t, 0, "0", "1", "2")
}

// documentedLoop returns one of the manual's scripts, with other nodes in its loop.
func documentedLoop(t *testing.T, index int, nodes ...string) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/planned-work.md")
	must(t, err)
	scripts := regexp.MustCompile("(?s)```sh\n(set -e\n.*? in ).*?(; do.*?)```").FindAllStringSubmatch(string(text), -1)
	if index >= len(scripts) {
		t.Fatalf("docs/planned-work.md has only %d scripts", len(scripts))
	}
	script := scripts[index][1] + strings.Join(nodes, " ") + scripts[index][2]
	return strings.ReplaceAll(script, "--cluster=prod", "--cluster=c")
}
