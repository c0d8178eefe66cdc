//go:build verify

package alerts_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/testhost"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestAlertmanagerMessages checks what Slack and a mailbox get from an Alertmanager with the example configuration.
func TestAlertmanagerMessages(t *testing.T) {
	chat := make(chan string, 10)
	slack := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var message any
		_ = json.NewDecoder(r.Body).Decode(&message)
		chat <- fmt.Sprint(message)
		fmt.Fprint(w, "ok")
	}))
	defer slack.Close()
	smtp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer smtp.Close()
	mail := make(chan string, 10)
	go receiveMail(smtp, mail)
	url := startAlertmanager(t, slack.URL, smtp.Addr().String())

	for deadline := time.Now().Add(2 * time.Minute); len(chat) == 0 || len(mail) == 0; time.Sleep(time.Second) {
		out, _ := exec.Command("amtool", "--alertmanager.url="+url, "alert", "add", "alertname=Late", "component=consumers",
			`consumergroup="billing <!here>"`, `--annotation=problem="billing <!here>"`, `--annotation=action="a && b"`).CombinedOutput()
		if time.Now().After(deadline) {
			t.Fatalf("%d messages and %d mails: %s", len(chat), len(mail), out)
		}
	}
	if got := <-chat; strings.Contains(got, "<!here>") || !strings.Contains(got, "&lt;!here>") {
		t.Errorf("Slack got %s", got)
	}
	if got := <-mail; strings.Contains(got, "billing <!here><") || !strings.Contains(html.UnescapeString(got), "a && b") {
		t.Errorf("the mail is %s", got)
	}
}

// startAlertmanager runs the example with other addresses, and with a route that mails all alerts. It returns the URL.
func startAlertmanager(t *testing.T, receiverURL, smarthost string) string {
	t.Helper()
	example, err := os.ReadFile("../deploy/alertmanager.yml")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.NewReplacer(
		"mail.example.org:587", smarthost,
		"group_wait: 30s", "group_wait: 0s",
		"\n  routes:\n", "\n  routes:\n    - {receiver: mail, continue: true}\n",
	).Replace(string(example))
	text = regexp.MustCompile(`http://\w+\.example\.org`).ReplaceAllString(text, receiverURL)
	dir := t.TempDir()
	file := filepath.Join(dir, "alertmanager.yml")
	if err := os.WriteFile(file, []byte(text+"global: {smtp_require_tls: false}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	address := testbed.FreeAddress(t)
	cmd := exec.CommandContext(t.Context(), testhost.Program(t, "alertmanager"),
		"--config.file="+file, "--storage.path="+dir, "--web.listen-address="+address, "--cluster.listen-address=")
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	return "http://" + address
}

// receiveMail serves one SMTP connection.
func receiveMail(listener net.Listener, mail chan<- string) {
	conn, err := listener.Accept()
	if err != nil {
		return
	}
	defer conn.Close()
	client := textproto.NewConn(conn)
	fmt.Fprint(conn, "220 ready\r\n")
	for {
		command, err := client.ReadLine()
		if err != nil {
			return
		}
		if command == "DATA" {
			fmt.Fprint(conn, "354 go on\r\n")
			data, _ := client.ReadDotBytes()
			text, _ := io.ReadAll(quotedprintable.NewReader(bytes.NewReader(data)))
			mail <- string(text)
		}
		fmt.Fprint(conn, "250 ok\r\n")
	}
}
