//go:build cluster && verify

package acceptance

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// documentedACLs contains each ACL by the name of the user who lacks it.
var documentedACLs = map[string]struct {
	resource  sarama.AclResourceType
	name      string
	operation sarama.AclOperation
}{
	"nocluster":       {sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationDescribe},
	"nobrokerconfigs": {sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationDescribeConfigs},
	"notopics":        {sarama.AclResourceTopic, "*", sarama.AclOperationDescribe},
	"noconfigs":       {sarama.AclResourceTopic, "*", sarama.AclOperationDescribeConfigs},
	"nogroups":        {sarama.AclResourceGroup, "*", sarama.AclOperationDescribe},
}

// withoutACLs is the user who has none.
const withoutACLs = "newcomer"

// TestSelfDenials_MissingACLs leaves out each documented ACL in turn, then all, and runs the command that evenkeel prints.
func TestSelfDenials_MissingACLs(t *testing.T) {
	t.Parallel()
	onReleases(t, testMissingACLs, "4.4.0", "2.8.2")
}

func testMissingACLs(t *testing.T, release string) {
	ctx := t.Context()
	c := startWithACLs(t, release)
	configOf := func(user string) string { return loginFlag(t, c, user) }
	documented := start(t, configOf("documented"))
	documented.waitForVerdict("healthy")
	if code, out, _ := run(t, "check", configOf(withoutACLs)); code == 0 {
		t.Errorf("an empty cluster is healthy for a user without ACLs: %s", out)
	}
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.Produce(ctx, "test", 0, 10))
	must(t, c.CommitOffset(ctx, "billing", "test", 0, 10))

	grant := regexp.MustCompile(`kafka-acls.sh --.*`)
	for _, user := range append(slices.Sorted(maps.Keys(documentedACLs)), withoutACLs) {
		// In KRaft mode, evenkeel assumes the defaults of broker configs.
		if user == "nobrokerconfigs" && release == "4.4.0" {
			continue
		}
		p := start(t, configOf(user))
		// Only a note says what is missing without an ACL on the cluster.
		isNote := user == "nocluster" || user == "nobrokerconfigs"
		if isNote {
			p.awaitOnlyInformation()
		} else {
			p.waitForMatch("/metrics", regexp.MustCompile(`kafka_problem_diagnosis_timestamp_seconds\{.*EvenkeelCollectorFailing.*PRINCIPAL`))
		}
		p.expectNoLogin(user)
		p.stop()
		code, out, _ := run(t, "check", configOf(user))
		t.Log(out)
		command := grant.FindString(out)
		if (code == 0) != isNote || command == "" {
			t.Fatalf("%s: check exits with %d and prints the command %q", user, code, command)
		}
		if user == withoutACLs && c.Paste(ctx, command) == nil {
			t.Errorf("Kafka accepts the placeholder in %s", command)
		}
		must(t, c.Paste(ctx, forUser(command, user)))
		documented.waitFor("the command has helped "+user, 10*time.Second, func() error {
			if code, out, _ := run(t, "check", configOf(user)); code != 0 || grant.MatchString(out) {
				return fmt.Errorf("check says %s", out)
			}
			return nil
		})
	}
	documented.awaitOnlyInformation()

	revokeDescribe(t, c, "documented", "--topic")
	documented.awaitProblem("not authorized to read any topics", true, 20*time.Second)
	documented.awaitProblem("lost its metadata", false, 10*time.Second)
	must(t, c.Paste(ctx, forUser(documented.stepsFor("EvenkeelCollectorFailing")[1].Command, "documented")))
	documented.awaitOnlyInformation()
}

// TestSelfDenials_KafkaExporterACLs has users with the two ACLs of kafka_exporter, and a team whose ACLs cover only its
// own names.
func TestSelfDenials_KafkaExporterACLs(t *testing.T) {
	t.Parallel()
	onReleases(t, testKafkaExporterACLs, "4.4.0", "2.8.2")
}

func testKafkaExporterACLs(t *testing.T, release string) {
	ctx := t.Context()
	c := startWithACLs(t, release)
	const user = "dropin"
	run(t, "check", loginFlag(t, c, "documented"))
	must(t, c.CreateTopic(ctx, "shop-orders", [][]int32{{0}}))
	must(t, c.Produce(ctx, "shop-orders", 0, 10))
	must(t, c.Allow(ctx, user, sarama.AclResourceTopic, "*", sarama.AclOperationDescribe))
	declared := []string{loginFlag(t, c, user), "--kafka.min-insync-replicas=1"}
	expectAlerts := func(flags []string, collectors ...string) {
		t.Helper()
		p := start(t, flags...)
		defer p.stop()
		p.waitForPolls(3)
		p.expectNoLogin(user)
		text, err := p.get("/metrics")
		must(t, err)
		var got []string
		for _, match := range regexp.MustCompile(`(?m)^kafka_problem_start_timestamp_seconds\{.*collector="(\w*)"`).FindAllStringSubmatch(text, -1) {
			got = append(got, match[1])
		}
		if !slices.Equal(got, collectors) || strings.Count(text, "\nkafka_problem_start_timestamp_seconds{") != len(got) {
			t.Errorf("want alerts only for the collectors %q, got %+v", collectors, p.status().Troubles)
		}
	}
	expectAlerts(declared, "lag")
	must(t, c.Allow(ctx, user, sarama.AclResourceGroup, "*", sarama.AclOperationDescribe))
	expectAlerts([]string{declared[0]}, "configs")
	// The requests for a made-up topic and group must create neither that topic nor the offsets topic.
	topics, err := c.Shell(ctx, "kafka-topics.sh --list --bootstrap-server "+c.Bootstrap()[0])
	must(t, err)
	if strings.Contains(topics, "__") {
		t.Errorf("evenkeel has created a topic: %s", topics)
	}
	must(t, c.CommitOffset(ctx, "shop-billing", "shop-orders", 0, 10))
	expectAlerts([]string{declared[0]}, "configs")

	must(t, c.Paste(ctx, "kafka-acls.sh --bootstrap-server "+c.Bootstrap()[0]+
		" --add --allow-principal User:team --operation Describe --resource-pattern-type prefixed --topic shop- --group shop-"))
	expectAlerts([]string{loginFlag(t, c, "team"), declared[1]})

	p := start(t, declared...)
	p.awaitOnlyInformation()
	revokeDescribe(t, c, user, "--group")
	p.awaitProblem("not authorized to read any consumer groups", true, 20*time.Second)
	must(t, c.Allow(ctx, user, sarama.AclResourceGroup, "*", sarama.AclOperationDescribe))
	p.awaitOnlyInformation()
}

func loginFlag(t *testing.T, c *testbed.Cluster, user string) string {
	const file = "clusters: [{name: c, poll: %s, kafka: {brokers: [%s], sasl: {mechanism: PLAIN, username: %s, password: right}}}]"
	return "--config.file=" + tempFile(t, fmt.Sprintf(file, pollConfig, c.Listener("SECURE")[0], user))
}

func forUser(command, user string) string {
	return strings.ReplaceAll(command, "PRINCIPAL", "User:"+user)
}

// revokeDescribe removes the ACL for all names of a resource, such as --topic.
func revokeDescribe(t *testing.T, c *testbed.Cluster, user, resource string) {
	t.Helper()
	const command = "kafka-acls.sh --bootstrap-server %s --remove --force --allow-principal User:%s --operation Describe %s '*'"
	must(t, c.Paste(t.Context(), fmt.Sprintf(command, c.Bootstrap()[0], user, resource)))
}

// expectNoLogin checks that no metric has the name of evenkeel's user. Alerts get their texts from the same advice.
func (p *program) expectNoLogin(user string) {
	p.t.Helper()
	text, err := p.get("/metrics")
	must(p.t, err)
	if line := regexp.MustCompile(`.*` + user + `.*`).FindString(text); line != "" {
		p.t.Errorf("a metric names the user %s: %s", user, line)
	}
}

func startWithACLs(t *testing.T, release string) *testbed.Cluster {
	users := map[string]string{"admin": "right", "documented": "right"}
	for user := range documentedACLs {
		users[user] = "right"
	}
	all := map[string]string{withoutACLs: "right", "dropin": "right", "team": "right"}
	maps.Copy(all, users)
	c := testbed.StartT(t, testbed.Spec{
		Kafka: release, Brokers: 1, ZooKeepers: 1, Authorizer: true, Users: all,
		Listeners: []testbed.Listener{{Name: "SECURE", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
	})
	for user := range users {
		for lacking, acl := range documentedACLs {
			if user != lacking {
				must(t, c.Allow(t.Context(), user, acl.resource, acl.name, acl.operation))
			}
		}
	}
	must(t, c.Allow(t.Context(), "admin", sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationAlter))
	writeConfig(t, filepath.Join(c.ShellDir(), "admin.properties"), "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"+
		`sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="right";`)
	return c
}
