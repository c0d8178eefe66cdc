//go:build cluster

package acceptance

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// run runs evenkeel and returns its exit status and output.
func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs strings.Builder
	cmd := newCommand(t, args...)
	cmd.Stdout = &out
	cmd.Stderr = &errs
	must(t, cmd.Start())
	timer := time.AfterFunc(slowdown*time.Minute, func() { _ = cmd.Process.Kill() })
	defer timer.Stop()
	_ = cmd.Wait() // see the exit status
	return cmd.ProcessState.ExitCode(), out.String(), errs.String()
}

func writeConfig(t *testing.T, path, content string) {
	t.Helper()
	must(t, os.WriteFile(path, []byte(withPartitionKey(content)), 0o600))
}

// tempFile writes a new file and returns its path.
func tempFile(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.yml")
	writeConfig(t, path, content)
	return path
}

// TestUsageErrors checks that errors on the command line and in the configuration file are
// reported in one line and with the documented exit status.
func TestUsageErrors(t *testing.T) {
	t.Parallel()
	bad := tempFile(t, "clusters:\n  - name: a\n    zookeper: {servers: [z:2181]}\n")
	good := tempFile(t, "clusters:\n  - name: a\n    zookeeper: {servers: [\"127.0.0.1:1\"]}\n")
	web := tempFile(t, "nonsense: 1\n")
	for _, c := range []struct {
		args  string
		code  int
		names string // flag, file or key in the error
	}{
		{"--zookeeper.servers=z1:2181 --web.config.file=" + web, 2, "--web.config.file: "},
		{"--config.file=" + bad, 2, bad + ":3: clusters[0].zookeper: "},
		{"check --config.file=" + bad, 3, "zookeper"},
		{"config-check " + bad, 2, "zookeper"},
		{"config-check " + good, 0, ""},
		{"--config.file=" + good + " --poll.interval=abc", 2, "--poll.interval"},
		{"--config.file=/nowhere/evenkeel.yml", 2, "/nowhere/evenkeel.yml"},
		{"--zookeeper.servers=z1:no", 2, "--zookeeper.servers"},
		{"--no-such-flag", 2, "no-such-flag"},
		{"check", 3, "--kafka.brokers"},
		{"check --output=xml --zookeeper.servers=z1:2181", 3, `"xml"`},
		{"--zookeeper.servers=z1:2181 --poll.interval=abc", 2, "--poll.interval: "},
		{"--zookeeper.servers=z1:2181 --poll.interval=5s --poll.timeout=6s", 2, "--poll.timeout: "},
		{"--log.level=debug check --bogus", 3, "bogus"},
		{"check --cluster=b --config.file=" + good, 3, `"b"`},
		{"--zookeeper.servers=z1:2181 --rebalance.mode=sometimes", 2, "--rebalance.mode"},
		{"rules --compat=zabbix", 2, "--compat: "},
	} {
		code, _, stderr := run(t, strings.Fields(c.args)...)
		if code != c.code || !strings.Contains(stderr, c.names) {
			t.Errorf("evenkeel %s: got status %d, error %q, want status %d and %q", c.args, code, stderr, c.code, c.names)
		}
		if lines := strings.Count(strings.TrimSpace(stderr), "\n"); lines > 0 {
			t.Errorf("evenkeel %s: more than one line: %s", c.args, stderr)
		}
	}
	if code, stdout, _ := run(t, "version"); code != 0 || !strings.Contains(stdout, "evenkeel") {
		t.Errorf("version: status %d, %s", code, stdout)
	}
	if code, stdout, _ := run(t, "--help"); code != 0 || !strings.Contains(stdout, "--zookeeper.servers") {
		t.Errorf("help: status %d, %s", code, stdout)
	}
}

// TestCheckReloadAndState runs `check` with a healthy, a degraded, and a stopped cluster, reloads
// the configuration by signal and by HTTP, and restarts evenkeel with a state file.
func TestCheckReloadAndState(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{ZooKeepers: 1})
	must(t, c.CreateTopic(t.Context(), "test", assignment))
	flag := "--zookeeper.servers=" + c.ZooKeeperConnect()
	dir := t.TempDir()
	file := filepath.Join(dir, "evenkeel.yml")
	state := filepath.Join(dir, "state.json")
	config := func(name string) string {
		return "clusters:\n  - name: " + name + "\n" +
			"    zookeeper: {servers: [" + c.ZooKeeperConnect() + "]}\n" +
			"    poll: " + pollConfig + "\n" +
			"state_file: " + state + "\n"
	}

	code, stdout, stderr := runCheck(t, c, flag)
	if code != 0 || !strings.Contains(stdout, "cluster default: healthy") {
		t.Errorf("check of a healthy cluster: status %d\n%s%s", code, stdout, stderr)
	}

	writeConfig(t, file, config("one"))
	p := startWithUser(t, "--config.file="+file)
	p.waitForMetrics("polled", 15*time.Second, "kafka_brokers 2", "evenkeel_config_last_reload_successful 1")
	testReload(t, p, file, config)

	must(t, c.Broker(0).KillAndExpire(t.Context()))
	p.waitForMetrics(
		"broker 0 is down, and broker 1 leads its partitions",
		30*time.Second,
		`kafka_broker_status{broker="0",status="unregistered"} 1`,
		"kafka_active_controllers 1",
		"kafka_offline_partitions 0",
		`kafka_under_replicated_partitions{reason="broker_down"} 2`,
	)
	code, stdout, _ = runCheck(t, c, flag, "--output=json")
	var report struct{ Verdict string }
	if err := json.Unmarshal([]byte(stdout), &report); err != nil || code != 1 || report.Verdict != "warning" {
		t.Errorf("check of a damaged cluster: status %d, %+v, %v", code, report, err)
	}
	p.stop()
	if content, err := os.ReadFile(state); err != nil || !strings.Contains(string(content), c.Broker(0).Addr()) {
		t.Errorf("the state file does not remember broker 0: %s, %v", content, err)
	}
	restarted := start(t, "--config.file="+file)
	restarted.waitForMetrics("broker 0's address is remembered", 15*time.Second, `kafka_broker_status{broker="0",status="unregistered"} 1`)
	if body, err := restarted.get("/api/v1/clusters/two"); err != nil || !strings.Contains(body, c.Broker(0).Addr()) {
		t.Errorf("the API does not return broker 0's address: %s, %v", body, err)
	}

	must(t, c.Stop())
	code, stdout, _ = run(t, "check", flag)
	if code != 3 || !strings.Contains(stdout, "cluster default: unknown") {
		t.Errorf("check of a dead cluster: status %d\n%s", code, stdout)
	}
}

// runCheck runs the check command at a time when ZooKeeper does not stall. Whatever the poll timeout, evenkeel
// reports a server that takes 3 s, so a run during which the test itself waited that long is void, even if it passed.
func runCheck(t *testing.T, c *testbed.Cluster, flags ...string) (code int, stdout, stderr string) {
	t.Helper()
	waitFor(t, "a check while ZooKeeper answers", time.Minute, func() error {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		slowest := make(chan time.Duration, 1)
		go func() { slowest <- slowestZooKeeperAnswer(ctx, c) }()
		code, stdout, stderr = run(t, pollFlags(append([]string{"check"}, flags...)...)...)
		cancel()
		if took := <-slowest; took > 2*time.Second {
			return fmt.Errorf("ZooKeeper took %v to answer the test", took)
		}
		return nil
	})
	return code, stdout, stderr
}

// slowestZooKeeperAnswer asks ZooKeeper for its mode until ctx is done.
func slowestZooKeeperAnswer(ctx context.Context, c *testbed.Cluster) (slowest time.Duration) {
	for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		asked := time.Now()
		_, _ = c.ZooKeeperLeader(ctx) // Only the time matters.
		slowest = max(slowest, time.Since(asked))
	}
	return slowest
}

func testReload(t *testing.T, p *program, file string, config func(string) string) {
	t.Helper()
	reload := func() (int, string) {
		res, err := http.Post(p.url+"/-/reload", "", nil)
		must(t, err)
		defer res.Body.Close()
		body, err := io.ReadAll(res.Body)
		must(t, err)
		return res.StatusCode, string(body)
	}
	shows := func(cluster string) {
		t.Helper()
		p.waitFor("cluster "+cluster+" is shown, alone", 15*time.Second, func() error {
			text, err := p.get("/metrics")
			if err == nil &&
				(strings.Count(text, "kafka_cluster_reachable{") != 1 || !strings.Contains(text, `kafka_brokers{kafka_cluster="`+cluster+`"} 2`)) {
				return fmt.Errorf("/metrics:\n%s", text)
			}
			return err
		})
	}
	shows("one")
	writeConfig(t, file, config("one")+"nonsense: 1\n")
	if status, body := reload(); status != http.StatusBadRequest || !strings.Contains(body, "nonsense: unknown key") {
		t.Errorf("reload of a bad file: %d %s", status, body)
	}
	p.waitForMetrics("the old configuration stays", 5*time.Second, "evenkeel_config_last_reload_successful 0")
	shows("one")
	writeConfig(t, file, config("first"))
	if status, body := reload(); status != http.StatusOK {
		t.Errorf("reload of a good file: %d %s", status, body)
	}
	shows("first")
	writeConfig(t, file, config("two"))
	must(t, p.cmd.Process.Signal(syscall.SIGHUP))
	shows("two")
	p.waitForMetrics("the metric reports the successful reload", 5*time.Second, "evenkeel_config_last_reload_successful 1")
}

// TestCompletion tests command-line completion in bash.
func TestCompletion(t *testing.T) {
	t.Parallel()
	code, script, _ := run(t, "--completion-script-bash")
	if code != 0 {
		t.Fatalf("--completion-script-bash: status %d", code)
	}
	for typed, want := range map[string]string{
		"che":                  "check",
		"check --resta":        "--restart",
		"elect --for":          "--force",
		"serve --web.enable-l": "--web.enable-lifecycle",
		"config":               "config-check",
	} {
		words := strings.Fields(typed)
		complete := script + `
COMP_WORDS=("$@")
COMP_CWORD=$(($# - 1))
_evenkeel_bash_autocomplete
echo "${COMPREPLY[@]}"`
		out, err := exec.Command("bash", append([]string{"-c", complete, "bash", binary}, words...)...).CombinedOutput()
		if err != nil || strings.TrimSpace(string(out)) != want {
			t.Errorf("%q is completed to %q (%v), want %q", typed, out, err, want)
		}
	}
	if code, script, _ := run(t, "--completion-script-zsh"); code != 0 || !strings.Contains(script, "#compdef evenkeel") {
		t.Errorf("--completion-script-zsh: status %d\n%s", code, script)
	}
}

// TestManPage checks that the man page is valid and has every command.
func TestManPage(t *testing.T) {
	t.Parallel()
	code, page, _ := run(t, "--help-man")
	if code != 0 || !strings.HasPrefix(page, ".TH evenkeel 1") {
		t.Fatalf("status %d\n%.200s", code, page)
	}
	for _, want := range []string{
		`evenkeel \- Monitors Kafka`,
		"serve",
		"check",
		"elect",
		"config-check",
		"rules",
		"version",
		"--restart",
		"--rebalance.mode",
		"--config.file",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("it lacks %s", want)
		}
	}
	var docs string
	for _, name := range []string{"reference/configuration", "reference/commands", "command-line", "rebalance", "alerts"} {
		text, err := os.ReadFile("../../docs/" + name + ".md")
		must(t, err)
		docs += string(text)
	}
	for _, flag := range regexp.MustCompile(`\\fB(?:-h, )?(--[a-z.-]+)`).FindAllStringSubmatch(page, -1) {
		if name := flag[1]; name != "--help" && !strings.Contains(docs, name) {
			t.Errorf("%s is missing in the documentation", name)
		}
	}
}

// TestStatusPage checks that the status page in a browser shows a failed broker without a reload.
func TestStatusPage(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{ZooKeepers: 1})
	must(t, c.CreateTopic(ctx, "test", assignment))
	p := start(t, pollFlags("--zookeeper.servers="+c.ZooKeeperConnect(), "--cluster.name=prod")...)
	b := openTab(startBrowser(t), t, "page", p.url+"/", 1200, true)
	b.waitForText(time.Minute, "prod", "healthy", c.Broker(0).Addr())
	must(t, c.Broker(0).KillAndExpire(ctx))
	b.waitForText(time.Minute, "1 problem", "Broker 0 (", "is down")
	b.checkConsole()
}
