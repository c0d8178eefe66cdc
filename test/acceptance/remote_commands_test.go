//go:build cluster && verify

package acceptance

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/testbed"
)

const (
	// gatewayIP is where the outside host reaches the test's own host.
	gatewayIP    = "10.78.0.1"
	instancePort = "9308"
	ingressPort  = "443"
	instanceURL  = "https://" + gatewayIP + ":" + instancePort
	ingressURL   = "https://" + gatewayIP + ":" + ingressPort

	webPassword     = "fakepassword"
	webPasswordHash = "$2y$10$QOauhQNbBCuQDKes6eFzPeMqBSjb7Mr5DUmpZ/VcEd00UAV/LDeSi"
)

// TestExporterRemote runs commands on a host that has no configuration of evenkeel and cannot reach Kafka.
func TestExporterRemote(t *testing.T) {
	testbed.Isolate(t, func(t *testing.T) {
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{
			Kafka: "4.4.0", Brokers: 3, Controllers: 1, SeparateHosts: true,
			Listeners: []testbed.Listener{{Name: "SECURE", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
			Users:     map[string]string{"evenkeel": "right"},
			// The trial of a broker on an idle partition takes 1.5 times this limit, which outlasts the write timeout.
			Properties: map[string]string{"min.insync.replicas": "2", "replica.lag.time.max.ms": "22000"},
		})
		for _, topic := range []string{"busy", "idle"} {
			must(t, c.CreateTopic(ctx, topic, [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
		}
		must(t, c.CreateOffsetsTopic(t.Context()))
		h := newOutsideHost(t, c)
		h.startInstance(t)
		t.Run("Kafka is unreachable", h.testUnreachableKafka)
		t.Run("wrong credentials", h.testWrongCredentials)
		t.Run("curl", h.testCurl)
		t.Run("rolling restart", h.testRollingRestart)
		t.Run("stopped group", h.testStoppedGroup)
	})
}

// outsideHost is an operator's host. It can only reach evenkeel, directly or through an [ingress].
type outsideHost struct {
	cluster *testbed.Cluster
	// certFile and keyFile belong to evenkeel and the ingress.
	certFile string
	keyFile  string
	// clientFile is a working HTTP client configuration.
	clientFile string
}

// newOutsideHost creates the host's network namespace. It requires a cluster with SeparateHosts, which hides the real
// /run from ip.
func newOutsideHost(t *testing.T, c *testbed.Cluster) *outsideHost {
	t.Helper()
	mustRun(t, "sh", "-ec", fmt.Sprintf(`ip netns add outside
		ip link add outside up type veth peer name eth0 netns outside
		ip addr add %s/24 dev outside
		ip -n outside link set eth0 up
		ip -n outside addr add 10.78.0.2/24 dev eth0
		nft 'add table inet outside; add chain inet outside input { type filter hook input priority 0; }'
		nft 'add rule inet outside input iif outside tcp dport { %s, %s } accept'
		nft 'add rule inet outside input iif outside drop'`, gatewayIP, instancePort, ingressPort))
	h := &outsideHost{cluster: c}
	h.certFile, h.keyFile = gatewayCertificate(t)
	h.clientFile = documentedClientFile(t, webPassword, h.certFile)
	return h
}

// gatewayCertificate creates a self-signed certificate, because those of the testbed are only valid on loopback.
func gatewayCertificate(t *testing.T) (certFile, keyFile string) {
	t.Helper()
	dir := t.TempDir()
	certFile = filepath.Join(dir, "cert.pem")
	keyFile = filepath.Join(dir, "key.pem")
	mustRun(t, "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=evenkeel",
		"-addext", "subjectAltName=IP:"+gatewayIP, "-out", certFile, "-keyout", keyFile)
	return certFile, keyFile
}

func mustRun(t *testing.T, name string, args ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", name, err, out)
	}
}

// documentedClientFile writes the manual's HTTP client configuration, next to the files that it names.
func documentedClientFile(t *testing.T, password, caFile string) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/command-line.md")
	must(t, err)
	_, text, _ := strings.Cut(string(page), "```yml\n")
	text, _, found := strings.Cut(text, "```")
	if !found {
		t.Fatal("docs/command-line.md has no HTTP client configuration")
	}
	file := tempFile(t, text)
	writeConfig(t, filepath.Join(filepath.Dir(file), "password.txt"), password+"\n")
	must(t, os.Symlink(caFile, filepath.Join(filepath.Dir(file), "ca.pem")))
	return file
}

// startInstance starts evenkeel on the test's own host, and waits until the outside host sees a healthy cluster.
func (h *outsideHost) startInstance(t *testing.T) {
	t.Helper()
	web := tempFile(t, fmt.Sprintf("tls_server_config: {cert_file: %q, key_file: %q}\nbasic_auth_users: {ansible: %q}\n",
		h.certFile, h.keyFile, webPasswordHash))
	file := tempFile(t, fmt.Sprintf(`clusters:
  - name: c
    poll: %s
    kafka:
      brokers: [%s]
      sasl: {mechanism: PLAIN, username: evenkeel, password: right}
    groups:
      objectives: [{match: ^payments$, max_lag: 5s, severity: critical, strict: true}]
`, pollConfig, strings.Join(h.cluster.Listener("SECURE"), ", ")))
	p := newProgram(t, "--config.file="+file, "--web.config.file="+web, "--web.enable-admin-api",
		"--web.listen-address="+net.JoinHostPort(gatewayIP, instancePort))
	must(t, p.cmd.Start())
	t.Cleanup(p.stop)
	h.awaitExit(t, 0, binary, "check")
}

// command returns the arguments that run a command on the host, with nothing else in its environment.
func (h *outsideHost) command(url string, args ...string) []string {
	env := []string{"env", "-i", "GORACE=atexit_sleep_ms=0", "EVENKEEL_URL=" + url, "EVENKEEL_HTTP_CONFIG_FILE=" + h.clientFile}
	return slices.Concat([]string{"ip", "netns", "exec", "outside"}, env, args)
}

// run runs a command that asks evenkeel directly. The status is -1 if it has not ended within a minute.
func (h *outsideHost) run(t *testing.T, args ...string) (status int, output string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	args = h.command(instanceURL, args...)
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// awaitExit repeats a command until it exits with a status, and returns its output.
func (h *outsideHost) awaitExit(t *testing.T, want int, args ...string) (output string) {
	t.Helper()
	waitFor(t, fmt.Sprint(args, " exits with ", want), 20*time.Second, func() error {
		var status int
		status, output = h.run(t, args...)
		if status != want {
			return fmt.Errorf("got %d: %s", status, output)
		}
		return nil
	})
	t.Logf("%v:\n%s", args[1:], output)
	return output
}

func (h *outsideHost) testUnreachableKafka(t *testing.T) {
	const curlCannotConnect = 7
	for _, address := range slices.Concat(h.cluster.Bootstrap(), h.cluster.Listener("SECURE"), []string{h.cluster.Controllers()[0].Addr()}) {
		conn, err := net.Dial("tcp", address)
		must(t, err)
		must(t, conn.Close())
		if status, out := h.run(t, "curl", "--silent", "--show-error", address); status != curlCannotConnect {
			t.Errorf("curl %s exits with %d, want %d: %s", address, status, curlCannotConnect, out)
		}
	}
}

// testWrongCredentials checks that commands do not wait for an error that waiting cannot fix.
func (h *outsideHost) testWrongCredentials(t *testing.T) {
	untrusted, _ := gatewayCertificate(t)
	for setting, file := range map[string]string{
		"password":   documentedClientFile(t, "wrong", h.certFile),
		"tls_config": documentedClientFile(t, webPassword, untrusted),
	} {
		for _, args := range [][]string{{"maintenance", "0", "--for=30m"}, {"elect", "--yes"}, {"check", "--restart=0"}} {
			status, out := h.run(t, slices.Concat([]string{binary}, args, []string{"--wait=30m", "--http.config.file=" + file})...)
			t.Logf("%v: %s", args, out)
			if !slices.Contains(exitUnknown, status) || !strings.Contains(out, setting) {
				t.Errorf("%v exits with %d, want %v and an error that names %s", args, status, exitUnknown, setting)
			}
		}
	}
}

func (h *outsideHost) testCurl(t *testing.T) {
	const curlHTTPError = 22
	curl := []string{"curl", "--fail", "--silent", "--show-error", "--cacert", h.certFile, "--user", "ansible:" + webPassword}
	const route = instanceURL + "/api/v1/clusters/c/restart?rolling=true&nodes="
	h.awaitExit(t, 0, append(curl, route+"0")...)
	if status, out := h.run(t, append(curl, route+"0,1")...); status != curlHTTPError || !strings.Contains(out, "409") {
		t.Errorf("for two of three brokers, curl exits with %d, want HTTP status 409: %s", status, out)
	}
}

// testRollingRestart runs the documented script and a restart check, and interrupts three of their requests. The
// election for broker 0 is interrupted, that for broker 1 uses HTTP/2, and that for broker 2 uses HTTP/1.1.
func (h *outsideHost) testRollingRestart(t *testing.T) {
	c := h.cluster
	producer, err := c.StartProducer(t.Context(), "busy", 20)
	must(t, err)
	in := startIngress(t, h, announceRequest, electionRequest, restartCheckRequest)
	client, err := os.ReadFile(h.clientFile)
	must(t, err)
	loop := documentedScript(t) + "evenkeel check --cluster=c --restart=0 --wait=30m\n"
	// The script needs the PATH on which runRollingRestart puts ssh and evenkeel.
	script := strings.Join(h.command(ingressURL, `PATH="$PATH"`, "sh", tempFile(t, loop)), " ")
	stopped := 0
	restarted, _, err := runRollingRestart(t, c, script, "", func() {
		stopped++
		if stopped < len(c.Brokers()) {
			return
		}
		if err := os.WriteFile(h.clientFile, append(client, "enable_http2: false\n"...), 0o600); err != nil {
			t.Error(err)
		}
	})
	if err != nil || restarted != "kafka0 kafka1 kafka2" {
		t.Fatalf("the script restarted %q and ended with %v", restarted, err)
	}
	in.checkRequests(t, exporter.DefaultLimits.Answer)
	for _, topic := range []string{"busy", "idle", "__consumer_offsets"} {
		partitions, err := c.Partitions(t.Context(), topic)
		must(t, err)
		for _, p := range partitions {
			if len(p.ISR) != 3 || p.Leader != p.Replicas[0] {
				t.Errorf("the script ended while %s-%d was %+v", topic, p.ID, p)
			}
		}
	}
	checkNoMessageLost(t, c, producer, "busy")
}

// checkNoMessageLost stops a producer, and reads all of its messages.
func checkNoMessageLost(t *testing.T, c *testbed.Cluster, producer *testbed.Producer, topic string) {
	t.Helper()
	must(t, producer.Stop(t.Context()))
	if producer.Acked() == 0 || producer.Acked() != producer.Sent() {
		t.Fatalf("of %d messages %d were acknowledged: %v", producer.Sent(), producer.Acked(), producer.Failure())
	}
	consumer, err := c.StartJavaConsumer(t.Context(), testbed.JavaConsumerSpec{Group: "audit", Topics: []string{topic}, Record: true})
	must(t, err)
	waitFor(t, "all acknowledged messages are read", 20*time.Second, func() error {
		messages, err := consumer.Messages()
		// Retries may have written a message twice.
		distinct := map[string]bool{}
		for _, m := range messages {
			distinct[m.Value] = true
		}
		if err == nil && int64(len(distinct)) != producer.Acked() {
			return fmt.Errorf("got %d of %d", len(distinct), producer.Acked())
		}
		return err
	})
	t.Logf("all %d acknowledged messages were read", producer.Acked())
	must(t, consumer.Stop())
}

// testStoppedGroup checks that lag and check show what takes the instance several polls to find out.
func (h *outsideHost) testStoppedGroup(t *testing.T) {
	h.awaitExit(t, 0, binary, "check")
	must(t, h.cluster.Produce(t.Context(), "idle", 1, 10))
	must(t, h.cluster.CommitOffset(t.Context(), "payments", "idle", 1, 0))
	waitFor(t, "lag shows that the group has stopped", 20*time.Second, func() error {
		_, out := h.run(t, binary, "lag", "payments", "--output=json")
		var lag struct{ Groups [1]api.GroupLag }
		if err := json.Unmarshal([]byte(out), &lag); err != nil || lag.Groups[0].Status != cluster.StatusStopped {
			return fmt.Errorf("got %s", out)
		}
		return nil
	})
	h.awaitExit(t, 0, binary, "lag")
	if out := h.awaitExit(t, 2, binary, "check"); !strings.Contains(out, "payments") {
		t.Error("check does not name the group")
	}
}
