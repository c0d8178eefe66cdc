//go:build cluster && verify

package acceptance

import (
	"fmt"
	"path/filepath"
	"regexp"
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
	"nocluster": {sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationDescribe},
	"notopics":  {sarama.AclResourceTopic, "*", sarama.AclOperationDescribe},
	"noconfigs": {sarama.AclResourceTopic, "*", sarama.AclOperationDescribeConfigs},
	"nogroups":  {sarama.AclResourceGroup, "*", sarama.AclOperationDescribe},
}

// TestMissingACLs leaves out each documented ACL in turn, and runs the command that evenkeel prints.
func TestMissingACLs(t *testing.T) {
	t.Parallel()
	onReleases(t, testMissingACLs, "4.4.0", "2.8.2")
}

func testMissingACLs(t *testing.T, release string) {
	ctx := t.Context()
	c := startWithACLs(t, release)
	configOf := func(user string) string {
		const file = "clusters: [{name: c, poll: %s, kafka: {brokers: [%s], sasl: {mechanism: PLAIN, username: %s, password: right}}}]"
		return "--config.file=" + tempFile(t, fmt.Sprintf(file, pollConfig, c.Listener("SECURE")[0], user))
	}
	documented := start(t, configOf("documented"))
	documented.waitForVerdict("healthy")
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.Produce(ctx, "test", 0, 10))
	must(t, c.CommitOffset(ctx, "billing", "test", 0, 10))

	grant := regexp.MustCompile(`kafka-acls.sh --.*`)
	for user := range documentedACLs {
		p := start(t, configOf(user))
		p.waitForMatch("/metrics", regexp.MustCompile(`kafka_problem_start_timestamp_seconds\{.*EvenkeelCollectorFailing`))
		p.stop()
		code, out, _ := run(t, "check", configOf(user))
		t.Log(out)
		if code == 0 || len(grant.FindAllString(out, -1)) != 1 {
			t.Fatalf("%s: check exits with %d, want a failure and one command", user, code)
		}
		must(t, c.Paste(ctx, grant.FindString(out)))
		documented.waitFor("the command has helped "+user, 10*time.Second, func() error {
			if code, out, _ := run(t, "check", configOf(user)); code != 0 || strings.Contains(out, "not authorized") {
				return fmt.Errorf("check says %s", out)
			}
			return nil
		})
	}
	documented.awaitOnlyInformation()

	must(t, c.Paste(ctx, "kafka-acls.sh --bootstrap-server "+c.Bootstrap()[0]+" --remove --force --allow-principal User:documented --operation Describe --topic '*'"))
	if release == "4.4.0" {
		documented.awaitProblem("not authorized to read any topics", true, 20*time.Second)
		documented.awaitProblem("lost its metadata", false, 10*time.Second)
		must(t, c.Paste(ctx, documented.stepsFor("EvenkeelCollectorFailing")[1].Command))
	} else {
		// Without a metadata log or access to ZooKeeper, only an administrator can rule out a loss.
		documented.awaitProblem("lost its metadata", true, 20*time.Second)
		must(t, c.Paste(ctx, documented.stepsFor("KafkaMetadataLost")[1].Command+" | grep -x test"))
		leastPrivileges(t, c, "documented")
	}
	documented.awaitOnlyInformation()
}

func startWithACLs(t *testing.T, release string) *testbed.Cluster {
	users := map[string]string{"admin": "right", "documented": "right"}
	for user := range documentedACLs {
		users[user] = "right"
	}
	c := testbed.StartT(t, testbed.Spec{
		Kafka: release, Brokers: 1, ZooKeepers: 1, Authorizer: true, Users: users,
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
