package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// stderrOf returns the exit status of a command line, and what it writes to the standard error.
func stderrOf(t *testing.T, args ...string) (status int, text string) {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	original := os.Stderr
	os.Stderr = file
	defer func() { os.Stderr = original }()
	status = Run(args)
	data, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return status, string(data)
}

// TestErrorsOmitSecrets puts a secret where it does not belong. The error must name the place, but not the secret.
func TestErrorsOmitSecrets(t *testing.T) {
	const secret = "Hush42"
	const pem = "-----BEGIN PRIVATE KEY-----\nab/" + secret + "\n-----END PRIVATE KEY-----"
	const properties = "security.protocol=SASL_SSL\nsasl.password=" + secret
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "f.yml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	check := func(flags ...string) []string {
		return append([]string{"config-check", "--kafka.brokers=127.0.0.1:1"}, flags...)
	}
	kafka := func(keys string) []string {
		return check("--config.file=" + file("clusters: [{kafka: {"+keys+"}}]"))
	}
	client := func(name string) []string {
		return []string{"lag", "--url=http://127.0.0.1:1", "--http.config.file=" + name}
	}
	const files = "../../internal/config/testdata/files/"
	missing := filepath.Join(t.TempDir(), "missing")
	for i, c := range []struct {
		args []string
		want string
	}{
		{check("--command-config=" + properties), "--command-config"},
		{[]string{"check", "--command-config", "security.protocol=SASL_SSL", "sasl.password=" + secret}, "unexpected"},
		{check("--config.file=clusters: [{kafka: {sasl: {password: " + secret + "}}}]"), "configuration file"},
		{check("--config.file=missing.yml"), "missing.yml"},
		{check("--web.config.file=basic_auth_users: {ann: " + secret + "}"), "--web.config.file"},
		{check("--web.config.file=" + missing), missing},
		{check("--web.config.file=" + file("basic_auth_users: a:"+secret)), "line 1"},
		{check("--web.config.file=" + file("tls_server_config: {cert_file: "+file("")+", key_file: '"+pem+"'}")), "key_file"},
		{check("--server.tls.enabled", "--server.tls.cert-file="+files+"cert.pem", "--server.tls.key-file="+pem), "key_file"},
		{check("--tls.enabled", "--tls.cert-file="+pem, "--tls.ca-file="+pem), "--tls.ca-file"},
		{check("--tls.key-file", pem), "--help"},
		{check("--sasl.enabled", "--sasl.mechanism=oauthbearer", "--sasl.oauthbearer-token-url=https://a:"+secret+"@login/"), "token-url"},
		{[]string{"config-check", "--kafka.brokers=a:" + secret + "@k:1"}, "--kafka.brokers"},
		{kafka("command_config: '" + properties + "'"), "f.yml:1: clusters[0].kafka.command_config"},
		{kafka("sasl: {mechanism: PLAIN, username: a, password_file: " + secret + "}"), "password_file"},
		{kafka("sasl: {mechanism: AWS_MSK_IAM, aws: {region: r}, password_file: " + secret + "}"), "password_file"},
		{kafka("tls: {enabled: true, ca_file: " + files + "ca.pem, ca_password_file: " + secret + "}"), "ca_password_file"},
		{kafka("tls: {enabled: true, ca_file: " + files + "ca.pem, ca_password_file: " + missing + "}"), missing},
		{kafka("tls: {enabled: true, cert_file: " + files + "cert.pem, key_file: '" + pem + "'}"), "key_file"},
		{kafka("sasl: {password: !!int " + secret + "}"), "f.yml"},
		{kafka("sasl: {password: {{" + secret + "}}}"), "f.yml"},
		{kafka("sasl.password=" + secret + ": a"), "sasl.password"},
		{check("--config.file=" + file("alerts: {evaluate: true, alertmanagers: ['http://a:"+secret+"@b']}")), "alertmanagers[0].url"},
		{client("basic_auth: {password: " + secret + "}"), "--http.config.file"},
		{client(file("basic_auth: a:" + secret)), "line 1"},
		{client(file("basic_auth: {username: a, password:" + secret + "}")), "line 1"},
		{client(file("proxy_url: 'http://a:" + secret + "@b:port'")), "--http.config.file"},
		{client(file("basic_auth: {username: a, password_file: " + secret + "}")), "password"},
		{client(file("tls_config: {cert_file: " + file("") + ", key_file: '" + pem + "'}")), "key"},
		{[]string{"lag", "--url=http://a:" + secret + "@127.0.0.1:1"}, "127.0.0.1:1"},
	} {
		status, text := stderrOf(t, c.args...)
		if status == 0 || strings.Contains(text, secret) || !strings.Contains(text, c.want) {
			t.Errorf("case %d: got status %d and %q, want an error with %q", i, status, text, c.want)
		}
	}
}
