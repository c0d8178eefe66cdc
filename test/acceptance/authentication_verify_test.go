//go:build cluster && verify

package acceptance

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsLogins_KerberosAuthentication authenticates with a keytab and with a password.
func TestCollectorsLogins_KerberosAuthentication(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka:     "4.4.0",
		Brokers:   1,
		Listeners: []testbed.Listener{{Name: "KERBEROS", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"GSSAPI"}}},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.KDC().AddPrincipal(ctx, "erin", "her password"))
	keytab, err := c.KDC().Keytab(ctx, "erin")
	must(t, err)
	login := func(credentials, more string) string {
		return fmt.Sprintf(
			"{mechanism: GSSAPI, username: erin%s, kerberos: {realm: %s, config_file: %q%s}}",
			credentials,
			c.KDC().Realm(),
			c.KDC().ConfigFile(),
			more,
		)
	}
	var logins config
	logins.add(c, "keytab", "KERBEROS", "", login("", fmt.Sprintf(", keytab_file: %q", keytab)))
	logins.add(c, "password", "KERBEROS", "", login(`, password: "her password"`, ""))
	logins.add(c, "wrong-password", "KERBEROS", "", login(`, password: "wrong"`, ""))
	logins.add(c, "wrong-mechanism", "KERBEROS", "", "{mechanism: PLAIN, username: alice, password: right}")
	file := tempFile(t, "clusters:\n"+logins.String())
	p := start(t, "--config.file="+file)
	for _, name := range []string{"keytab", "password"} {
		p.waitForClusterMetrics(
			name,
			"the cluster",
			60*time.Second,
			"kafka_cluster_reachable 1",
			"kafka_brokers 1",
			partitionSample("kafka_topic_partition_leader", 0, 0),
		)
	}
	for _, name := range []string{"wrong-password", "wrong-mechanism"} {
		p.waitForClusterMetrics(
			name,
			"a refused login",
			60*time.Second,
			"kafka_cluster_reachable 0",
			`evenkeel_collector_errors_total{collector="brokers",reason="auth_error"} >0`,
		)
	}
	if strings.Contains(p.log.String(), "her password") {
		t.Error("the log has the password")
	}
}

// TestCollectorsLogins_ListenersFromZooKeeper reads broker addresses from ZooKeeper over TLS. Every broker
// registers several listeners.
func TestCollectorsLogins_ListenersFromZooKeeper(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "3.9.2", Brokers: 1, ZooKeepers: 1, ZooKeeperTLS: true,
		Listeners: []testbed.Listener{
			{Name: "SECURE", Protocol: "SASL_SSL", Mechanisms: []string{"PLAIN"}},
			{Name: "OTHER", Protocol: "SASL_SSL", Mechanisms: []string{"PLAIN"}},
		},
		Users: map[string]string{"alice": "right"},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	foreign, err := c.PKI().Untrusted()
	must(t, err)
	cert, key, err := c.PKI().Client("evenkeel")
	must(t, err)
	password := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(password, []byte("wrong\n"), 0o600))

	zookeeper := func(ca string) string {
		return fmt.Sprintf(
			"    zookeeper:\n      servers: [%s]\n      admin_server_port: 0\n      tls: {enabled: true, ca_file: %q, cert_file: %q, key_file: %q}\n",
			c.ZooKeeper(0).SecureAddr(),
			ca,
			cert,
			key,
		)
	}
	kafka := func(more string) string {
		return fmt.Sprintf("    kafka:\n      tls: {enabled: true, ca_file: %q}\n%s", c.PKI().CAFile, more)
	}
	const right = "      sasl: {mechanism: PLAIN, username: alice, password: right}\n"
	head := func(name string) string {
		return "  - name: " + name + "\n    poll: {interval: 1s, timeout: 1s}\n"
	}
	file := tempFile(t, "clusters:\n"+
		head("listener")+zookeeper(c.PKI().CAFile)+kafka("      listener: OTHER\n"+right)+
		head("bootstrap")+zookeeper(c.PKI().CAFile)+kafka("      brokers: ["+c.Listener("SECURE")[0]+"]\n"+right)+
		head("several")+zookeeper(c.PKI().CAFile)+kafka(right)+
		head("refused")+zookeeper(c.PKI().CAFile)+kafka("      listener: SECURE\n      sasl: {mechanism: PLAIN, username: alice, password_file: "+password+"}\n")+
		head("foreign")+zookeeper(foreign.CAFile)+kafka("      listener: SECURE\n"+right))
	p := start(t, "--config.file="+file)
	for name, listener := range map[string]string{"listener": "OTHER", "bootstrap": "SECURE"} {
		p.waitForClusterMetrics(
			name,
			"the listener's address",
			60*time.Second,
			fmt.Sprintf(`kafka_broker_info{address="%s",broker="0",id="0"} 1`, c.Listener(listener)[0]),
			"kafka_brokers 1",
			partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
			"zk_ensemble_has_quorum 1",
			partitionSample("kafka_topic_partition_current_offset", 0, 0),
		)
	}
	p.waitForClusterMetrics(
		"several",
		"a listener that answers",
		30*time.Second,
		`kafka_broker_status{broker="0",status="alive"} 1`,
		`kafka_broker_registered{broker="0"} 1`,
	)
	p.waitForClusterMetrics(
		"refused",
		"a rejected login, and the metrics from ZooKeeper",
		30*time.Second,
		`kafka_broker_status{broker="0",status="auth_error"} 1`,
		`kafka_broker_up{broker="0"} 0`,
		`kafka_broker_registered{broker="0"} 1`,
		partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
		"kafka_offline_partitions 0",
	)
	_, port, err := net.SplitHostPort(c.ZooKeeper(0).SecureAddr())
	must(t, err)
	p.waitForClusterMetrics("foreign", "that ZooKeeper's certificate is not trusted", 30*time.Second,
		fmt.Sprintf(`zk_server_status{status="tls_error",zk_server="127.0.0.1:%s"} 1`, port),
		"!kafka_offline_partitions",
		`evenkeel_collector_success{collector="isr"} 0`)

	// The file is read for every login.
	must(t, os.WriteFile(password, []byte("right\n"), 0o600))
	p.waitForClusterMetrics("refused", "the login with the new password", 3*time.Minute, `kafka_broker_status{broker="0",status="alive"} 1`)
}

// TestCollectorsLogins_ZooKeeperSASL reads and elects leaders where only Kafka's user may change znodes.
func TestCollectorsLogins_ZooKeeperSASL(t *testing.T) {
	t.Parallel()
	for _, kafka := range testbed.Chosen("1.1.1", "2.8.2") {
		for _, mechanism := range []string{"DIGEST-MD5", "GSSAPI"} {
			t.Run(kafka+"/"+mechanism, func(t *testing.T) {
				t.Parallel()
				testZooKeeperSASL(t, kafka, mechanism)
			})
		}
	}
}

func testZooKeeperSASL(t *testing.T, kafka, mechanism string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: kafka, Brokers: 2, ZooKeepers: 1, ZooKeeperSASL: mechanism,
		Users: map[string]string{"kafka": "right", "alice": "right"},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1}}))
	sasl := func(user string) string {
		return fmt.Sprintf("{mechanism: DIGEST-MD5, username: %s, password: right}", user)
	}
	if mechanism == "GSSAPI" {
		must(t, c.KDC().AddPrincipal(ctx, "alice", "right"))
		keytab, err := c.KDC().Keytab(ctx, "kafka/127.0.0.1")
		must(t, err)
		kerberos := fmt.Sprintf("realm: %s, config_file: %q", c.KDC().Realm(), c.KDC().ConfigFile())
		sasl = func(user string) string {
			if user == "alice" {
				return fmt.Sprintf("{mechanism: GSSAPI, username: alice, password: right, kerberos: {%s}}", kerberos)
			}
			return fmt.Sprintf("{mechanism: GSSAPI, username: kafka/127.0.0.1, kerberos: {%s, keytab_file: %q}}", kerberos, keytab)
		}
	}
	file := filepath.Join(t.TempDir(), "evenkeel.yml")
	text := "clusters:\n"
	for _, user := range []string{"kafka", "alice"} {
		text += fmt.Sprintf("  - name: %s\n    poll: {interval: 3s}\n    zookeeper:\n      servers: [%s]\n      sasl: %s\n", user, c.ZooKeeperConnect(), sasl(user))
	}
	writeConfig(t, file, text)
	p := start(t, "--config.file="+file)
	for _, user := range []string{"kafka", "alice"} {
		p.waitForClusterMetrics(
			user,
			"the cluster",
			time.Minute,
			"kafka_brokers 2",
			partitionSample("kafka_topic_partition_in_sync_replica", 0, 2),
			"zk_ensemble_has_quorum 1",
		)
	}
	must(t, c.Broker(0).KillAndExpire(ctx))
	p.waitForClusterMetrics("kafka", "the other broker leads", time.Minute, partitionSample("kafka_topic_partition_leader", 0, 1))
	must(t, c.Broker(0).Start(ctx))
	p.waitForClusterMetrics("kafka", "the broker is back", time.Minute, partitionSample("kafka_topic_partition_in_sync_replica", 0, 2))
	if kafka == "1.1.1" { // later releases elect through the brokers
		code, out, errs := run(t, "elect", "--config.file="+file, "--cluster=alice", "--yes", "--force")
		if code == 0 || !strings.Contains(out+errs, "permission") {
			t.Errorf("as alice: status %d\n%s%s", code, out, errs)
		}
	}
	code, out, errs := run(t, "elect", "--config.file="+file, "--cluster=kafka", "--yes", "--force")
	if code != 0 || !strings.Contains(out, "1 restored") {
		t.Errorf("as kafka: status %d\n%s%s", code, out, errs)
	}
}
