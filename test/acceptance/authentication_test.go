//go:build cluster

package acceptance

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestAuthentication monitors one cluster under several names, each with other credentials. Valid
// credentials must return all metrics, and invalid ones a helpful error.
func TestAuthentication(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "4.4.0", Brokers: 1, Authorizer: true,
		Listeners: []testbed.Listener{
			{Name: "MUTUAL", Protocol: "SSL", ClientAuth: true},
			{Name: "SECURE", Protocol: "SASL_SSL", Mechanisms: []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"}},
		},
		Users: map[string]string{
			"alice":     "right",
			"emma":      "m² 5½",
			"nobody":    "right",
			"narrow":    "right",
			"nogroups":  "right",
			"noconfigs": "right",
		},
		OAuthClients: map[string]string{"carol": "her secret"},
	})
	must(t, c.CreateTopicWith(ctx, "test", [][]int32{{0}}, map[string]string{"min.insync.replicas": "1"}))
	must(t, c.Produce(ctx, "test", 0, 10))
	must(t, c.CommitOffset(ctx, "billing", "test", 0, 4))
	for _, user := range []string{"alice", "emma", "CN=dave", "carol"} {
		leastPrivileges(t, c, user)
	}
	// If one permission is missing, only the metrics that need it are missing.
	for _, user := range []string{"nogroups", "noconfigs"} {
		must(t, c.Allow(ctx, user, sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationDescribe))
		must(t, c.Allow(ctx, user, sarama.AclResourceTopic, "*", sarama.AclOperationDescribe))
	}
	must(t, c.Allow(ctx, "nogroups", sarama.AclResourceTopic, "*", sarama.AclOperationDescribeConfigs))
	must(t, c.Allow(ctx, "noconfigs", sarama.AclResourceGroup, "*", sarama.AclOperationDescribe))
	must(t, c.Allow(ctx, "narrow", sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationDescribe))
	cert, key, err := c.PKI().Client("dave")
	must(t, err)
	foreign, err := c.PKI().Untrusted()
	must(t, err)
	strangerCert, strangerKey, err := foreign.Client("dave")
	must(t, err)

	tls := func(ca, more string) string {
		return fmt.Sprintf("tls: {enabled: true, ca_file: %q%s}", ca, more)
	}
	ours := tls(c.PKI().CAFile, "")
	sasl := func(mechanism, user, password string) string {
		return fmt.Sprintf("{mechanism: %s, username: %s, password: %q}", mechanism, user, password)
	}
	oauth := func(secret string) string {
		return fmt.Sprintf(
			"{mechanism: OAUTHBEARER, oauth: {token_url: %q, client_id: carol, client_secret: %q, scopes: [kafka], ca_file: %q}}",
			c.Tokens().URL(),
			secret,
			c.PKI().CAFile,
		)
	}
	var logins config
	logins.add(c, "mutual", "MUTUAL", tls(c.PKI().CAFile, fmt.Sprintf(", cert_file: %q, key_file: %q", cert, key)), "")
	for _, mechanism := range []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"} {
		logins.add(c, mechanism, "SECURE", ours, sasl(mechanism, "alice", "right"))
		logins.add(c, "wrong-"+mechanism, "SECURE", ours, sasl(mechanism, "alice", "wrong"))
	}
	logins.add(c, "unicode", "SECURE", ours, sasl("SCRAM-SHA-512", "emma", "m² 5½"))
	logins.add(c, "oauth", "SECURE", ours, oauth("her secret"))
	logins.add(c, "wrong-oauth", "SECURE", ours, oauth("no secret"))
	logins.add(c, "wrong-ca", "SECURE", tls(foreign.CAFile, ""), sasl("PLAIN", "alice", "right"))
	logins.add(c, "wrong-cert", "MUTUAL", tls(c.PKI().CAFile, fmt.Sprintf(", cert_file: %q, key_file: %q", strangerCert, strangerKey)), "")
	logins.add(c, "no-tls", "SECURE", "", sasl("PLAIN", "alice", "right"))
	logins.add(c, "nogroups", "SECURE", ours, sasl("PLAIN", "nogroups", "right"))
	logins.add(c, "noconfigs", "SECURE", ours, sasl("PLAIN", "noconfigs", "right"))
	logins.add(c, "nobody", "SECURE", ours, sasl("PLAIN", "nobody", "right"))
	logins.add(c, "narrow", "SECURE", ours, sasl("PLAIN", "narrow", "right"))
	file := tempFile(t, "clusters:\n"+logins.String())

	started := time.Now()
	p := start(t, "--config.file="+file)
	for _, name := range []string{"mutual", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "unicode", "oauth"} {
		p.waitForClusterMetrics(name, "everything", 60*time.Second, "kafka_cluster_reachable 1", "kafka_brokers 1", "kafka_active_controllers 1",
			partitionSample("kafka_topic_partition_leader", 0, 0),
			partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
			partitionSample("kafka_topic_partition_current_offset", 0, 10),
			`kafka_topic_min_in_sync_replicas{topic="test"} 1`,
			`kafka_consumergroup_lag{consumergroup="billing",partition="0",topic="test"} 6`,
			`evenkeel_limited{what="hidden_topics"} 0`,
			"kafka_under_min_isr_partitions 0",
			"kafka_quorum_voters 1",
			`evenkeel_collector_errors_total{collector="isr",reason="permission"} 0`,
			`evenkeel_collector_errors_total{collector="lag",reason="permission"} 0`)
	}
	for name, status := range map[string]string{
		"wrong-PLAIN": "auth_error", "wrong-SCRAM-SHA-256": "auth_error", "wrong-SCRAM-SHA-512": "auth_error", "wrong-oauth": "auth_error",
		"wrong-ca": "tls_error", "wrong-cert": "tls_error", "no-tls": "tls_error",
	} {
		p.waitForClusterMetrics(
			name,
			status,
			60*time.Second,
			"kafka_cluster_reachable 0",
			fmt.Sprintf(`evenkeel_collector_errors_total{collector="brokers",reason="%s"} >0`, status),
			"!kafka_offline_partitions",
		)
	}
	healthy := []string{
		"kafka_brokers 1",
		"kafka_active_controllers 1",
		partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
		"kafka_offline_partitions 0",
		`evenkeel_collector_success{collector="isr"} 1`,
		`evenkeel_collector_success{collector="leadership"} 1`,
		partitionSample("kafka_topic_partition_current_offset", 0, 10),
	}
	p.waitForClusterMetrics(
		"nogroups",
		"that groups are missing",
		60*time.Second,
		append(healthy, "!kafka_consumergroup_lag", "!kafka_consumergroup_members",
			`evenkeel_collector_errors_total{collector="lag",reason="permission"} >0`, "kafka_under_min_isr_partitions 0")...,
	)
	p.waitForClusterMetrics(
		"noconfigs",
		"that min ISR is missing",
		60*time.Second,
		append(healthy, "!kafka_topic_min_in_sync_replicas", "!kafka_under_min_isr_partitions",
			`evenkeel_collector_errors_total{collector="isr",reason="permission"} >0`,
			`kafka_consumergroup_lag{consumergroup="billing",partition="0",topic="test"} 6`)...,
	)
	p.waitForClusterMetrics("nobody", "missing permissions", 60*time.Second, "kafka_cluster_reachable 1", "kafka_brokers 1",
		`evenkeel_limited{what="controller_unconfirmed"} 1`, `evenkeel_limited{what="hidden_topics"} 1`)
	p.waitForClusterMetrics("narrow", "that it does not see all topics", 60*time.Second, "kafka_brokers 1", "kafka_active_controllers 1",
		`evenkeel_limited{what="hidden_topics"} 1`)
	p.waitFor("the report says what to check", time.Minute, func() error {
		text, err := p.get("/api/v1/clusters/wrong-PLAIN")
		if err == nil && !strings.Contains(text, "kafka.sasl") {
			err = errors.New(text)
		}
		return err
	})
	for _, secret := range []string{"her secret", "no secret", "right\""} {
		if strings.Contains(p.log.String(), secret) {
			t.Errorf("the log contains the secret %q", secret)
		}
	}
	// After an error, evenkeel waits 5 s before it asks again. Each attempt tries the secret in the header and in the body.
	all, refused := c.Tokens().Requests()
	if all-refused > 3 || refused > 2*(1+int(time.Since(started)/(5*time.Second))) {
		t.Errorf("the token endpoint received %d requests, %d of them with the wrong secret, want fewer", all, refused)
	}
}

// leastPrivileges grants a user the permissions listed in the documentation.
func leastPrivileges(t *testing.T, c *testbed.Cluster, user string) {
	t.Helper()
	ctx := t.Context()
	must(t, c.Allow(ctx, user, sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationDescribe))
	must(t, c.Allow(ctx, user, sarama.AclResourceTopic, "*", sarama.AclOperationDescribe, sarama.AclOperationDescribeConfigs))
	must(t, c.Allow(ctx, user, sarama.AclResourceGroup, "*", sarama.AclOperationDescribe))
}

// config builds the list of clusters of a configuration file.
type config struct{ strings.Builder }

func (f *config) add(c *testbed.Cluster, name, listener, tls, sasl string) {
	fmt.Fprintf(f, "  - name: %s\n    poll: {interval: %s, timeout: %[2]s}\n    kafka:\n      brokers: [%s]\n", name, pollTimeout, strings.Join(c.Listener(listener), ", "))
	if tls != "" {
		fmt.Fprintf(f, "      %s\n", tls)
	}
	if sasl != "" {
		fmt.Fprintf(f, "      sasl: %s\n", sasl)
	}
}
