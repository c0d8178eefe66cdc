//go:build cluster

package acceptance

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"html"
	"math/big"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/xdg-go/scram"

	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

// secrets maps places in the configuration to their secrets.
type secrets map[string]string

// create returns a new secret with characters that need escaping in URLs and quoting in YAML.
func (s secrets) create(place string) string {
	text := fmt.Sprintf("kY/%02d+&%%=~ #%s", len(s), strings.ToLower(rand.Text()[:12]))
	s[place] = text
	return text
}

// encodings returns all forms in which a secret may be written.
func encodings(secret string) []string {
	all := []string{
		secret, url.QueryEscape(secret), url.PathEscape(secret), strings.ReplaceAll(url.QueryEscape(secret), "+", "%20"),
		html.EscapeString(secret), strings.NewReplacer("&", `\u0026`, "<", `\u003c`, ">", `\u003e`).Replace(secret), // for HTML and JSON
		hex.EncodeToString([]byte(secret)), strings.ToUpper(hex.EncodeToString([]byte(secret))),
	}
	for _, inner := range []string{secret, url.QueryEscape(secret)} {
		// Within a longer text, the base64 encoding depends on the offset modulo 3, and the
		// characters at both ends depend on the surrounding text.
		for shift := range 3 {
			encoded := base64.RawStdEncoding.EncodeToString(append(make([]byte, shift), inner...))
			complete := encoded[[]int{0, 2, 3}[shift] : (shift+len(inner))/3*4]
			all = append(all, complete, strings.NewReplacer("+", "-", "/", "_").Replace(complete))
		}
	}
	return all
}

// find returns the secrets that occur in a text, with their encodings.
func (s secrets) find(text string) (found []string) {
	for place, secret := range s {
		for _, shape := range encodings(secret) {
			if strings.Contains(text, shape) {
				found = append(found, fmt.Sprintf("that of %s, as %s", place, shape))
			}
		}
	}
	return found
}

// yamlQuote quotes a secret for YAML.
func yamlQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// keyPair writes a self-signed certificate and its key, and adds the key to the secrets.
func (s secrets) keyPair(t *testing.T) (cert, key string) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "evenkeel"}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	must(t, err)
	text, err := x509.MarshalPKCS8PrivateKey(private)
	must(t, err)
	s["TLS key"] = string(text[len(text)/2:]) // all keys have the same prefix
	pair := func(kind string, der []byte) string {
		return tempFile(t, string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})))
	}
	return pair("CERTIFICATE", der), pair("PRIVATE KEY", text)
}

// secretsTest has a configuration with a secret in every possible place, for servers that reject,
// accept, or echo credentials.
type secretsTest struct {
	secrets
	config string
	env    []string
	// reached has checks that the secrets were used, by place.
	reached map[string]func() bool
	// invalid is a configuration with a secret in the wrong file.
	invalid string
}

// cluster adds a cluster with a single broker.
func (s *secretsTest) cluster(name, address, sasl, more string) {
	s.config += fmt.Sprintf("  - name: %s\n    poll: {interval: 1s, timeout: 1s}\n    kafka:\n      brokers: [%q]\n", name, address)
	if sasl != "" {
		s.config += "      sasl: " + sasl + "\n"
	}
	s.config += more
}

// broker adds a cluster with a fake broker and expects a login there.
func (s *secretsTest) broker(t *testing.T, name string, begin func() fakekafka.SASLStep, sasl string) {
	f := &fakekafka.SASL{Begin: begin}
	s.cluster(name, startSASLBroker(t, f), sasl, "")
	s.reached[name] = func() bool { return f.Accepted.Load()+f.Rejected.Load() > 0 }
}

func newSecretsTest(t *testing.T) *secretsTest {
	s := &secretsTest{secrets: secrets{}, config: "clusters:\n", reached: map[string]func() bool{}}
	var password string
	inline := func(mechanism, place string) string {
		password = s.create(place)
		return fmt.Sprintf("{mechanism: %s, username: evenkeel, password: %s}", mechanism, yamlQuote(password))
	}
	file := func(mechanism, place string) string {
		password = s.create(place)
		return fmt.Sprintf("{mechanism: %s, username: evenkeel, password_file: %q}", mechanism, tempFile(t, password+"\n"))
	}
	s.broker(t, "plain-refused", rejectWithEcho, inline("PLAIN", "PLAIN refused"))
	s.broker(t, "plain-taken", acceptAll, file("PLAIN", "PLAIN taken"))
	s.env = append(s.env, "EVENKEEL_TEST_PASSWORD="+s.create("environment"))
	s.broker(t, "plain-env", rejectWithEcho, `{mechanism: PLAIN, username: evenkeel, password: "${EVENKEEL_TEST_PASSWORD}"}`)
	s.cluster("plain-garbled", startTCPServer(t, echo), inline("PLAIN", "PLAIN garbled"), "")
	s.broker(t, "scram-refused", rejectWithEcho, inline("SCRAM-SHA-256", "SCRAM refused"))
	sasl := file("SCRAM-SHA-512", "SCRAM taken")
	s.broker(t, "scram-taken", scramServer(t, scram.SHA512, password), sasl)
	sasl = inline("SCRAM-SHA-256", "SCRAM that is wrong")
	s.broker(t, "scram-wrong", scramServer(t, scram.SHA256, "another"), sasl)
	s.kerberos(t)
	s.tokens(t)
	s.zookeeper(t)
	s.config += fmt.Sprintf("state_file: %q\n", filepath.Join(t.TempDir(), "state.json"))
	return s
}

func (s *secretsTest) kerberos(t *testing.T) {
	conf := tempFile(t, fmt.Sprintf(`[libdefaults]
 default_realm = X.ORG
 dns_lookup_kdc = false
 udp_preference_limit = 1
[realms]
 X.ORG = {
  kdc = %s
 }
`, startTCPServer(t, echo)))
	address := startSASLBroker(t, &fakekafka.SASL{Begin: rejectWithEcho})
	kerberos := fmt.Sprintf("kerberos: {realm: X.ORG, config_file: %q", conf)
	s.cluster(
		"kerberos-password",
		address,
		fmt.Sprintf("{mechanism: GSSAPI, username: evenkeel, password: %s, %s}}", yamlQuote(s.create("Kerberos password")), kerberos),
		"",
	)
	secret := s.create("keytab")
	const damaged = "clusters: [{name: a, kafka: {brokers: [%q], sasl: {mechanism: GSSAPI, username: evenkeel, %s, keytab_file: %q}}}}]"
	file := tempFile(t, fmt.Sprintf(damaged, address, kerberos, tempFile(t, "\x05\x02"+secret)))
	if status, _, errs := run(t, "--config.file="+file); status != 2 || !strings.Contains(errs, "Kerberos") || strings.Contains(errs, secret) {
		t.Errorf("with a damaged keytab: status %d, %s", status, errs)
	}
}

func (s *secretsTest) tokens(t *testing.T) {
	token := rand.Text() + "." + rand.Text() + "." + rand.Text()
	s.secrets["access token"] = token
	endpoint, issued := startTokenServer(t, token)
	oauth := "{mechanism: OAUTHBEARER, oauth: {token_url: %q, client_id: evenkeel, %s}}"
	s.broker(t, "oauth-taken", acceptAll, fmt.Sprintf(oauth, endpoint+"/token", "client_secret: "+yamlQuote(s.create("client secret"))))
	s.broker(
		t,
		"oauth-refused",
		rejectWithEcho,
		fmt.Sprintf(oauth, endpoint+"/token", fmt.Sprintf("client_secret_file: %q", tempFile(t, s.create("client secret's file")))),
	)
	s.cluster(
		"oauth-unknown",
		startTCPServer(t, echo),
		fmt.Sprintf(oauth, endpoint+"/refuse", "client_secret: "+yamlQuote(s.create("client secret that is refused"))),
		"",
	)
	s.cluster(
		"oauth-garbled",
		startTCPServer(t, echo),
		fmt.Sprintf(oauth, "http://"+startTCPServer(t, echo)+"/", "client_secret: "+yamlQuote(s.create("client secret that is garbled"))),
		"",
	)
	s.reached["tokens"] = func() bool { return issued.Load() > 1 }
	s.env = append(s.env, "AWS_ACCESS_KEY_ID=AKIAEXAMPLE", "AWS_EC2_METADATA_DISABLED=true",
		"AWS_SECRET_ACCESS_KEY="+s.create("AWS secret key"), "AWS_SESSION_TOKEN="+s.create("AWS session token"))
	s.broker(t, "aws-refused", rejectWithEcho, "{mechanism: AWS_MSK_IAM, aws: {region: eu-central-1}}")
	s.broker(t, "aws-taken", acceptAll, "{mechanism: AWS_MSK_IAM, aws: {region: eu-central-1}}")
}

func (s *secretsTest) zookeeper(t *testing.T) {
	auth := func(place string) string {
		return fmt.Sprintf("      auth: {username: evenkeel, password_file: %q}\n", tempFile(t, s.create(place)))
	}
	refusing := &fakeZooKeeper{}
	s.cluster(
		"zk-refused",
		startTCPServer(t, echo),
		"",
		fmt.Sprintf("    zookeeper:\n      servers: [%q]\n", startTCPServer(t, refusing.serve))+auth("digest refused"),
	)
	s.reached["zk-refused"] = func() bool { return refusing.denied.Load() > 0 }
	s.cluster(
		"zk-garbled",
		startTCPServer(t, echo),
		"",
		fmt.Sprintf("    zookeeper:\n      servers: [%q]\n", startTCPServer(t, echo))+auth("digest garbled"),
	)
	cert, key := s.keyPair(t)
	s.cluster("tls", startTCPServer(t, echo), "", fmt.Sprintf("      tls: {enabled: true, ca_file: %q, cert_file: %q, key_file: %q}\n", cert, cert, key))
	text, err := os.ReadFile(key)
	must(t, err)
	broken := tempFile(t, strings.ReplaceAll(string(text), "PRIVATE KEY", "CERTIFICATE"))
	s.invalid = fmt.Sprintf("clusters: [{name: c, kafka: {brokers: ['k:9092'], tls: {enabled: true, cert_file: %q, key_file: %q}}}]\n", broken, key)
}

// TestSecretsAreNotExposed runs evenkeel with a secret in every possible place of the
// configuration and searches for the secrets in logs, pages, and command output.
func TestSecretsAreNotExposed(t *testing.T) {
	t.Parallel()
	s := newSecretsTest(t)
	file := tempFile(t, s.config)
	// Secrets of the web server: a user's password and its bcrypt hash.
	const user = "reader"
	const password = "fakepassword"
	const hash = "$2y$10$QOauhQNbBCuQDKes6eFzPeMqBSjb7Mr5DUmpZ/VcEd00UAV/LDeSi"
	s.secrets["web password"] = password
	s.secrets["web hash"] = hash
	web := tempFile(t, fmt.Sprintf("basic_auth_users:\n  %s: %s\n", user, hash))

	p := newProgram(t, "--config.file="+file, "--web.config.file="+web, "--web.enable-lifecycle", "--log.level=debug")
	p.url = strings.Replace(p.url, "http://", "http://"+user+":"+password+"@", 1)
	p.cmd.Env = append(p.cmd.Env, s.env...)
	p.start()
	for name, happened := range s.reached {
		p.waitFor(name+" was tried", time.Minute, func() error {
			if !happened() {
				return fmt.Errorf("%s: no login", name)
			}
			return nil
		})
	}
	output := s.pages(t, p)
	writeConfig(t, file, strings.ReplaceAll(s.config, "password: '", "password: x'"))
	output["reload of another configuration"] = s.request(t, p, http.MethodPost, "/-/reload")
	writeConfig(t, file, strings.ReplaceAll(s.config, ", password: ", ", password:"))
	output["reload of a broken configuration"] = s.request(t, p, http.MethodPost, "/-/reload")
	writeConfig(t, file, s.config)
	arguments, err := exec.Command("ps", "-ww", "-o", "args=", "-p", fmt.Sprint(p.cmd.Process.Pid)).Output()
	must(t, err)
	output["arguments"] = string(arguments)
	p.stop()
	output["log"] = p.log.String()
	s.commands(t, file, output)
	writeConfig(t, file, s.invalid)
	invalid, err := newCommand(t, "config-check", file).CombinedOutput()
	if err == nil {
		t.Error("a key as certificate is valid")
	}
	output["check of an invalid configuration"] = string(invalid)
	for line := range strings.SplitSeq(s.config, "\n") {
		if path, ok := strings.CutPrefix(line, "state_file: "); ok {
			content, err := os.ReadFile(strings.Trim(path, `"`))
			must(t, err)
			output["state file"] = string(content)
		}
	}
	for place, text := range output {
		if text == "" {
			t.Errorf("%s: no output", place)
		}
		for _, found := range s.find(text) {
			t.Errorf("%s exposes a secret: %s, in\n%s", place, found, lineWith(text, found))
		}
	}
}

// lineWith returns the line that contains a text.
func lineWith(text, found string) string {
	_, shape, _ := strings.Cut(found, ", as ")
	for line := range strings.Lines(text) {
		if strings.Contains(line, shape) {
			return line
		}
	}
	return text
}

// pages returns all pages after every cluster has been polled.
func (s *secretsTest) pages(t *testing.T, p *program) map[string]string {
	t.Helper()
	p.waitFor("all were polled", time.Minute, func() error {
		if ready := s.request(t, p, http.MethodGet, "/-/ready"); strings.Contains(ready, "first poll") {
			return fmt.Errorf("%s", ready)
		}
		return nil
	})
	output := map[string]string{}
	paths := []string{"/", "/metrics", "/api/v1/clusters", "/-/ready", "/nowhere"}
	for line := range strings.Lines(s.config) {
		if name, ok := strings.CutPrefix(line, "  - name: "); ok {
			paths = append(paths, "/api/v1/clusters/"+strings.TrimSpace(name))
		}
	}
	for _, path := range paths {
		output[path] = s.request(t, p, http.MethodGet, path)
	}
	return output
}

// request returns the response, including headers, for any status.
func (s *secretsTest) request(t *testing.T, p *program, method, path string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, p.url+path, nil)
	must(t, err)
	res, err := http.DefaultClient.Do(req)
	must(t, err)
	defer res.Body.Close()
	var text strings.Builder
	must(t, res.Write(&text)) // including headers
	return text.String()
}

// commands adds the output of other commands, also with slightly invalid configurations.
func (s *secretsTest) commands(t *testing.T, file string, output map[string]string) {
	t.Helper()
	say := func(what string, want int, args ...string) {
		cmd := newCommand(t, args...)
		cmd.Env = append(cmd.Env, s.env...)
		timer := time.AfterFunc(slowdown*time.Minute, func() { _ = cmd.Process.Kill() })
		defer timer.Stop()
		out, err := cmd.CombinedOutput()
		output[what] = string(out)
		if code := cmd.ProcessState.ExitCode(); code != want {
			t.Errorf("%s: status %d, want %d: %v: %s", what, code, want, err, out)
		}
	}
	say("config-check", 0, "config-check", file)
	for _, output := range []string{"json", "text"} {
		say("check --output="+output, 3, "check", "--config.file="+file, "--output="+output, "--log.level=debug")
	}
	broken := filepath.Join(t.TempDir(), "broken.yml")
	for what, edit := range map[string][2]string{
		"no blank":       {", password: '", ", password:'"},
		"no quotes":      {"password: '", "password: "},
		"a tag":          {"password: '", "password: !"},
		"a reference":    {"password: '", "password: *"},
		"a list":         {"password: '", "password: ['"},
		"an odd key":     {"password: '", "pass word: '"},
		"an odd secret":  {"client_secret: '", "client_secrets: '"},
		"a variable":     {"password: '", "password: '${"},
		"another's name": {"mechanism: PLAIN", "mechanism: SCRAM"},
		"no mechanism":   {"mechanism: SCRAM-SHA-256, ", ""},
	} {
		text := strings.ReplaceAll(s.config, edit[0], edit[1])
		if text == s.config {
			t.Errorf("%s: nothing to break", what)
		}
		writeConfig(t, broken, text)
		say("config-check with "+what, 2, "config-check", broken)
	}
}
