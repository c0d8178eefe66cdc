//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsLogins_CommandConfig uses the same files with one of Kafka's tools and with evenkeel.
func TestCollectorsLogins_CommandConfig(t *testing.T) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "4.4.0", Brokers: 1,
		Listeners: []testbed.Listener{
			{Name: "CERTS", Protocol: "SSL", ClientAuth: true},
			{Name: "SCRAM", Protocol: "SASL_SSL", Mechanisms: []string{"SCRAM-SHA-512"}},
			{Name: "KERBEROS", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"GSSAPI"}},
		},
		Users: map[string]string{"alice": `a "pass\word" #ä`},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.KDC().AddPrincipal(ctx, "erin", "her password"))
	keytab, err := c.KDC().Keytab(ctx, "erin")
	must(t, err)
	dir := t.TempDir()
	writeStores(t, c, dir, "evenkeel")
	krb5 := krb5OfRHEL(t, c.KDC().ConfigFile())
	t.Setenv("KRB5_CONFIG", krb5)
	const (
		trustJKS = "ssl.truststore.location=DIR/trust.jks\n"
		trustP12 = "ssl.truststore.location : DIR/trust.p12\nssl.truststore.password secret\n"
		withTLS  = "security.protocol=SSL\n"
	)
	for name, login := range map[string]struct{ listener, properties string }{
		"JKS":      {"CERTS", withTLS + trustJKS + "ssl.keystore.location=DIR/client.jks\nssl.keystore.password=secret\nssl.key.password=second\n"},
		"PKCS #12": {"CERTS", withTLS + trustP12 + "ssl.keystore.location=DIR/client.p12\nssl.keystore.password=secret\nssl.keystore.type=PKCS12\n"},
		"PEM": {"CERTS", withTLS + "ssl.truststore.type=PEM\nssl.keystore.type=PEM\nssl.key.password=secret\nssl.endpoint.identification.algorithm=\n" +
			inline(t, "ssl.truststore.certificates", c.PKI().CAFile) +
			inline(t, "ssl.keystore.certificate.chain", dir+"/client.crt") +
			inline(t, "ssl.keystore.key", dir+"/client.key")},
		"SCRAM": {"SCRAM", "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\n" + trustP12 +
			"sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\\n" +
			`    username="alice" password="a \\"pass\\\\word\\" #\u00e4";`},
		"Kerberos": {"KERBEROS", "security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\n" +
			"sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required \\\n" +
			fmt.Sprintf("    useKeyTab=true storeKey=true keyTab=%q principal=\"erin\";", keytab)},
	} {
		t.Run(name, func(t *testing.T) {
			address := c.Listener(login.listener)[0]
			text := strings.ReplaceAll(login.properties, "DIR", dir)
			file := tempFile(t, text)
			// With a hosts file, Java would ask for the principal kafka/localhost.
			must(t, c.Paste(ctx, fmt.Sprintf(
				"JAVA_TOOL_OPTIONS='-Djava.security.krb5.conf=%s -Djdk.net.hosts.file=/dev/null' "+
					"kafka-topics.sh --bootstrap-server %s --command-config %s --list | grep -x test",
				krb5, address, file)))
			fromWindows := tempFile(t, "\ufeffbootstrap.servers="+address+"\r\n"+strings.ReplaceAll(text, "\n", "\r\n"))
			for _, flags := range [][]string{{"--kafka.brokers=" + address, "--command-config=" + file}, {"--command-config=" + fromWindows}} {
				if status, out, errs := run(t, append([]string{"check"}, flags...)...); status != 0 {
					t.Errorf("%v: status %d\n%s%s", flags, status, out, errs)
				}
			}
		})
	}
	testLibrdkafka(t, c, dir)
	testReplacedStore(t, c, dir)
}

// testLibrdkafka logs in with the properties of librdkafka's clients, which Kafka's tools cannot read.
func testLibrdkafka(t *testing.T, c *testbed.Cluster, dir string) {
	ca := "ssl.ca.location=" + c.PKI().CAFile + "\n"
	const scram = "security.protocol=sasl_ssl\nsasl.mechanisms=SCRAM-SHA-512\nsasl.username=alice\n" + `sasl.password=a "pass\word" #ä` + "\n"
	const certificate = "security.protocol=ssl\nssl.key.password=secret\n"
	for name, login := range map[string]struct {
		listener   string
		properties string
		isAccepted bool
	}{
		"SCRAM":                {"SCRAM", scram + ca, true},
		"TLS 1.3":              {"SCRAM", scram + ca + "ssl.enabled.protocols=TLSv1.3", true},
		"unknown CA":           {"SCRAM", scram, false},
		"without verification": {"SCRAM", scram + "enable.ssl.certificate.verification=false", true},
		"files":                {"CERTS", certificate + ca + "ssl.certificate.location=" + dir + "/client.crt\nssl.key.location=" + dir + "/client.key", true},
		"key store":            {"CERTS", certificate + ca + "ssl.keystore.location=" + dir + "/client.p12\nssl.keystore.password=secret", true},
		"PEM": {"CERTS", certificate + inline(t, "ssl.ca.pem", c.PKI().CAFile) +
			inline(t, "ssl.certificate.pem", dir+"/client.crt") + inline(t, "ssl.key.pem", dir+"/client.key"), true},
	} {
		t.Run("librdkafka/"+name, func(t *testing.T) {
			file := tempFile(t, "metadata.broker.list="+c.Listener(login.listener)[0]+"\n"+login.properties)
			if status, out, errs := run(t, "check", "--command-config="+file); (status == 0) != login.isAccepted {
				t.Errorf("status %d\n%s%s", status, out, errs)
			}
		})
	}
}

// testReplacedStore starts with a store that the broker does not trust.
func testReplacedStore(t *testing.T, c *testbed.Cluster, dir string) {
	store := filepath.Join(dir, "replaced.p12")
	must(t, c.Paste(t.Context(), "openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=stranger -keyout pem -out pem && "+
		"openssl pkcs12 -export -in pem -passout pass:secret -out "+store))
	p := start(t, "--config.file="+tempFile(t, fmt.Sprintf(
		"clusters: [{name: c, poll: {interval: 1s}, kafka: {brokers: %q, tls: {enabled: true, ca_file: %q, cert_file: %q, cert_password: secret}}}]",
		c.Listener("CERTS")[0], dir+"/trust.jks", store)))
	p.waitForClusterMetrics("c", "the certificate is rejected", time.Minute, "kafka_cluster_reachable 0")
	must(t, os.Rename(dir+"/client.p12", store))
	p.waitForClusterMetrics("c", "the new store is used", time.Minute, "kafka_cluster_reachable 1", `evenkeel_certificate_expiry_timestamp_seconds{target="kafka"} >0`)
}

func writeStores(t *testing.T, c *testbed.Cluster, dir, client string) {
	cert, key, err := c.PKI().Client(client)
	must(t, err)
	must(t, c.Paste(t.Context(), fmt.Sprintf(`set -e; cd %s; cp %s client.crt
openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES -in %[3]s -passout pass:secret -out client.key
openssl pkcs12 -export -in client.crt -inkey %[3]s -name client -passout pass:secret -out client.p12
keytool -importkeystore -srckeystore client.p12 -srcstorepass secret -srcalias client \
	-destkeystore client.jks -deststoretype JKS -deststorepass secret -destkeypass second
keytool -importcert -noprompt -file %[4]s -keystore trust.jks -storetype JKS -storepass secret
keytool -importcert -noprompt -file %[4]s -keystore trust.p12 -storepass secret`, dir, cert, key, c.PKI().CAFile)))
}

// inline returns a property with the content of a file in continued lines.
func inline(t *testing.T, property, file string) string {
	data, err := os.ReadFile(file)
	must(t, err)
	return property + "=" + strings.ReplaceAll(strings.TrimSpace(string(data)), "\n", " \\\n") + "\n"
}

// krb5OfRHEL returns a krb5.conf with the defaults of RHEL 9, which has the realm in a directory that it includes.
func krb5OfRHEL(t *testing.T, realm string) string {
	included := t.TempDir()
	must(t, os.Symlink(realm, filepath.Join(included, "realm.conf")))
	return tempFile(t, "includedir "+included+`/

[libdefaults]
    dns_lookup_realm = false
    ticket_lifetime = 24h
    forwardable = true
    rdns = false
    spake_preauth_groups = edwards25519
    dns_canonicalize_hostname = fallback
    qualify_shortname = ""
`)
}
