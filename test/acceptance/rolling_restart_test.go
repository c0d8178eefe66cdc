//go:build cluster && verify

package acceptance

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestRollingRestart runs the script of docs/command-line.md while a producer writes with acks=all and an
// unrelated consumer group has stopped.
func TestRollingRestart(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		ctx := t.Context()
		c := testbed.StartT(t, withShortTrials(testbed.Spec{Kafka: kafka, Brokers: 3, OneJVM: true, Properties: map[string]string{"min.insync.replicas": "2"}}))
		must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
		must(t, c.Produce(ctx, "test", 0, 10))
		must(t, c.CommitOffset(ctx, "stopped", "test", 0, 0))
		producer, err := c.StartProducer(ctx, "test", 50)
		must(t, err)
		restarted, out, err := runRollingRestart(t, c, rebalanceConfig(t, c, "mode: off"), func() {})
		if err != nil {
			t.Errorf("the script failed: %v\n%s", err, out)
		}
		must(t, producer.Stop(ctx))
		if restarted != "kafka0 kafka1 kafka2" {
			t.Errorf("restarted %q", restarted)
		}
		if producer.Failed() > 0 || producer.Acked() != producer.Sent() {
			t.Errorf("of %d messages %d were acknowledged: %v", producer.Sent(), producer.Acked(), producer.Failure())
		}
		for _, topic := range []string{"test", "__consumer_offsets"} {
			partitions, err := c.Partitions(ctx, topic)
			must(t, err)
			for _, p := range partitions {
				if len(p.ISR) != 3 || p.Leader != p.Replicas[0] {
					t.Errorf("the script ended while %s-%d was %+v", topic, p.ID, p)
				}
			}
		}
	}, "1.1.1", "3.9.2", "4.4.0")
}

// runRollingRestart runs the script and returns the hosts that it restarted. Its ssh asks this process to
// restart a broker, and whileStopped is called before the broker starts again.
func runRollingRestart(t *testing.T, c *testbed.Cluster, configFile string, whileStopped func()) (restarted, output string, err error) {
	t.Helper()
	ctx := t.Context()
	dir := t.TempDir()
	requests := filepath.Join(dir, "requests")
	responses := filepath.Join(dir, "responses")
	must(t, syscall.Mkfifo(requests, 0o600))
	must(t, syscall.Mkfifo(responses, 0o600))
	for name, script := range map[string]string{
		"ssh":      "echo $1 > " + requests + "; read answer < " + responses + "; [ \"$answer\" = ok ]",
		"evenkeel": "exec " + binary + " \"$@\" --log.level=error",
	} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
	}
	restarts := make(chan string)
	var starting sync.WaitGroup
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
			broker := c.Broker(int(name[len(name)-1] - '0'))
			answer := "ok"
			if err := broker.Terminate(ctx); err != nil {
				answer = err.Error()
			}
			whileStopped()
			starting.Go(func() { // systemctl does not wait until Kafka is ready, either
				if err := broker.Start(ctx); err != nil {
					t.Errorf("start %s: %v", broker.Name(), err)
				}
			})
			_ = os.WriteFile(responses, []byte(answer+"\n"), 0o600) // otherwise the script fails
		}
	}()
	shell := exec.CommandContext(ctx, "sh", "-c", documentedScript(t))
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
	hosts := <-restarts
	starting.Wait()
	return hosts, string(out), err
}

// documentedScript returns the script for the testbed's brokers.
func documentedScript(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/command-line.md")
	must(t, err)
	_, script, _ := strings.Cut(string(text), "```sh\nset -e\n")
	script, _, found := strings.Cut(script, "```")
	if !found {
		t.Fatal("docs/command-line.md has no script")
	}
	return "set -e\n" + strings.NewReplacer("1 2 3", "0 1 2", "--restart=1", "--restart=0", "--cluster=prod", "--cluster=c").Replace(script)
}
