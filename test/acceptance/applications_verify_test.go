//go:build cluster && verify

package acceptance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// applicationsConfig monitors the cluster c of the applications, and the cluster from which MirrorMaker copies.
const applicationsConfig = `
clusters:
  - name: c
    kafka: {brokers: [%q]}
    poll: %[3]s
    groups: {objectives: [{max_lag: 20s}]}
    topics: {objectives: [{match: '(?i)(^|[._-])(dlt|dlq|dead[._-]?letters?)([._-]|$)', expect: nothing}]}
  - name: source
    kafka: {brokers: [%[2]q]}
    poll: %[3]s
alerts:
  evaluate: true
  overrides:
    KafkaConsumerGroupLagging: {for: 5s}
    KafkaGroupMembersMissing: {for: 5s}
    KafkaTopicSilent: {for: 5s}
`

const (
	lagAlert     = "KafkaConsumerGroupLagging"
	membersAlert = "KafkaGroupMembersMissing"
	silenceAlert = "KafkaTopicSilent"

	stringConverter = "org.apache.kafka.connect.storage.StringConverter"
	jsonConverter   = "org.apache.kafka.connect.json.JsonConverter"
)

// applications are real frameworks that share a broker and an evenkeel.
type applications struct {
	*program
	kafka     *testbed.Cluster
	source    *testbed.Cluster
	producers map[string]*testbed.Producer

	spring         *testbed.Consumer
	flink          *testbed.FlinkJob
	flinkReader    *testbed.Consumer
	checkpoint     string
	connect        *testbed.Connect
	identityMirror *testbed.Consumer
}

// TestGroupsApplications_Frameworks runs Spring Kafka, Flink, Kafka Connect and MirrorMaker 2. It checks that nothing
// is reported while they work, breaks them all at once, checks the alerts, and follows the advice.
func TestGroupsApplications_Frameworks(t *testing.T) {
	a := startApplications(t)
	a.checkHealthy()
	a.breakAll()

	// The API has no IDs for warnings and for a single step, so some advice is recognized by its text.
	if stall := a.awaitAlert(lagAlert, "shipping"); !strings.Contains(stall.Action, "a message that keeps failing") {
		t.Errorf("the advice does not mention a poison message: %s", stall.Action)
	}
	a.awaitAlert("KafkaTopicUnexpectedMessages", "invoices-dlt")
	a.awaitAlert(lagAlert, "ledger")
	a.checkBlockedReader()
	for _, sink := range []string{"archive", "search"} {
		problem := a.awaitAlert(lagAlert, "connect-"+sink, "check connector")
		if !strings.Contains(strings.ReplaceAll(problem.Action, "connect-"+sink, ""), sink) {
			t.Errorf("the advice does not name connector %s: %s", sink, problem.Action)
		}
	}
	a.awaitAlert(silenceAlert, "east.heartbeats", "check mirror")
	a.checkKilledMirror()
	a.checkOnlyAlerts(
		"c KafkaConsumerGroupLagging connect-archive",
		"c KafkaConsumerGroupLagging connect-search",
		"c KafkaConsumerGroupLagging ledger",
		"c KafkaConsumerGroupLagging reports",
		"c KafkaConsumerGroupLagging shipping",
		"c KafkaGroupMembersMissing old-mm2",
		"c KafkaTopicSilent east.heartbeats",
		"c KafkaTopicSilent old.heartbeats",
		"c KafkaTopicUnexpectedMessages invoices-dlt",
		// MirrorMaker also has a worker on the source cluster, which writes the heartbeats.
		"source KafkaGroupMembersMissing new-mm2",
	)

	a.restoreFlink()
	a.skipPoison()
}

// TestGroupsApplications_Burst lets one Java consumer work through a burst in several partitions, which it reads one
// after the other.
func TestGroupsApplications_Burst(t *testing.T) {
	const partitions = 6
	ctx := t.Context()
	kafka := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 1})
	must(t, kafka.CreateTopic(ctx, "jobs", slices.Repeat([][]int32{{0}}, partitions)))
	_, err := kafka.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: "workers", Topics: []string{"jobs"}, Work: 6 * time.Millisecond})
	must(t, err)
	config := fmt.Sprintf("clusters: [{name: c, kafka: {brokers: [%q]}, poll: %s}]", kafka.Bootstrap()[0], pollConfig)
	a := &applications{program: start(t, "--config.file="+tempFile(t, config))}
	a.cluster = "c"
	a.waitForMetrics("the group has committed", time.Minute, `kafka_consumergroup_status{consumergroup="workers",status="ok"} 1`)

	for p := range int32(partitions) {
		must(t, kafka.Produce(ctx, "jobs", p, 1000))
	}
	wasSlow := false
	a.waitFor("the group has been slow and has recovered", 2*time.Minute, func() error {
		verdict := a.clusterView("c").Groups["workers"].Verdict
		if verdict.Status.IsStuck() {
			t.Fatalf("the consumer is working, but has the verdict %+v", verdict)
		}
		wasSlow = wasSlow || verdict.Status == cluster.StatusSlow
		if !wasSlow || verdict.Status != cluster.StatusOK {
			return fmt.Errorf("got %+v", verdict)
		}
		return nil
	})
}

func startApplications(t *testing.T) *applications {
	ctx := t.Context()
	a := &applications{producers: make(map[string]*testbed.Producer)}
	// The messages of ProduceBytes fit only into the source cluster.
	a.kafka = testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 1, Properties: map[string]string{"message.max.bytes": "60000"}})
	a.source = testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 1})
	feed := func(c *testbed.Cluster, topic string, partitions, perSecond int) {
		must(t, c.CreateTopic(ctx, topic, slices.Repeat([][]int32{{0}}, partitions)))
		producer, err := c.StartProducer(ctx, topic, perSecond)
		must(t, err)
		a.producers[topic] = producer
	}
	var err error

	feed(a.kafka, "invoices", 1, 1)
	feed(a.kafka, "payments", 1, 1)
	feed(a.kafka, "parcels", 3, 3)
	a.spring, err = a.kafka.StartSpring(ctx)
	must(t, err)

	feed(a.kafka, "transfers", 1, 10)
	must(t, a.kafka.CreateTopic(ctx, "balances", [][]int32{{0}}))
	a.flink, err = a.kafka.StartFlink(ctx, "ledger", "transfers", "balances")
	must(t, err)
	reader := testbed.JavaConsumerSpec{Group: "reports", Topics: []string{"balances"}, ReadCommitted: true, Record: true}
	a.flinkReader, err = a.kafka.StartJavaConsumer(ctx, reader)
	must(t, err)

	feed(a.kafka, "logs", 1, 1)
	a.connect, err = a.kafka.StartConnect(ctx, "connect-cluster", testbed.FreeAddress(t))
	must(t, err)
	must(t, a.connect.PutSink(ctx, "archive", "logs", stringConverter))

	feed(a.source, "orders", 1, 1)
	_, err = a.kafka.StartMirrorMaker(ctx, testbed.MirrorSpec{Source: a.source, SourceAlias: "east", TargetAlias: "west", Topic: "orders"})
	must(t, err)
	feed(a.source, "stock", 1, 1)
	identity := testbed.MirrorSpec{Source: a.source, SourceAlias: "old", TargetAlias: "new", Topic: "stock", KeepsNames: true}
	a.identityMirror, err = a.kafka.StartMirrorMaker(ctx, identity)
	must(t, err)

	config := fmt.Sprintf(applicationsConfig, a.kafka.Bootstrap()[0], a.source.Bootstrap()[0], pollConfig)
	a.program = start(t, "--config.file="+tempFile(t, config))
	a.cluster = "c"
	a.waitForMetrics("a sink commits", time.Minute, `kafka_consumergroup_current_offset{consumergroup="connect-archive",partition="0",topic="logs"} >0`)
	// evenkeel sees the group of this sink being created, like that of a tool that is used briefly.
	must(t, a.connect.PutSink(ctx, "search", "logs", stringConverter))
	must(t, a.connect.AwaitTask(ctx, "search", "RUNNING"))
	return a
}

// checkHealthy watches for longer than any alert needs, while retries are waiting for longer than the objective.
func (a *applications) checkHealthy() {
	a.waitForMetrics("retries are waiting", time.Minute, `kafka_consumergroup_max_lag_seconds{consumergroup="charging-retry-45000"} >30`)
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
		for _, problem := range append(a.clusterView("c").Troubles, a.clusterView("source").Troubles...) {
			if problem.Severity != "info" || strings.Contains(problem.Text, "-retry-") {
				a.t.Fatalf("the applications work, but there is a problem: %+v", problem)
			}
		}
	}
	a.checkOnlyAlerts()
}

func (a *applications) breakAll() {
	t := a.t
	ctx := t.Context()
	must(t, a.kafka.ProduceValue(ctx, "parcels", 1, "poison"))
	must(t, a.kafka.ProduceValue(ctx, "invoices", 0, "poison"))
	must(t, a.source.ProduceBytes(ctx, "orders", 0, 1))
	must(t, a.identityMirror.Kill())
	for _, sink := range []string{"archive", "search"} {
		must(t, a.connect.PutSink(ctx, sink, "logs", jsonConverter))
		must(t, a.connect.AwaitTask(ctx, sink, "FAILED"))
	}
	var err error
	a.checkpoint, err = a.flink.KillBeforeCommit(ctx)
	must(t, err)
}

func (a *applications) checkBlockedReader() {
	problem := a.awaitAlert(lagAlert, "reports")
	if verdict := a.clusterView("c").Groups["reports"].Verdict; verdict.Status != cluster.StatusBlocked {
		a.t.Errorf("the reader of Flink's output has the verdict %+v", verdict)
	}
	if !strings.Contains(problem.Action, advice.RestoreProducer.Flat().String()) {
		a.t.Errorf("the advice is not to restore the producer before the transaction times out: %s", problem.Action)
	}
}

func (a *applications) checkKilledMirror() {
	heartbeats := a.awaitAlert(silenceAlert, "old.heartbeats", "check mirror")
	workers := a.awaitAlert(membersAlert, "old-mm2")
	if workers.Title != heartbeats.Title || !strings.Contains(workers.Action, heartbeats.Steps[0].Text) {
		a.t.Errorf("the workers have the problem %+v, want the diagnosis of %+v", workers, heartbeats)
	}
}

// restoreFlink restores the job before its transaction times out, so that no message is lost.
func (a *applications) restoreFlink() {
	must(a.t, a.flink.Restore(a.t.Context(), a.checkpoint))
	a.awaitAllMessages("transfers", a.flinkReader)
	a.awaitRecovery("ledger", "reports")
}

// skipPoison follows the runbook, which takes the partition and the offset from the consumer's log.
func (a *applications) skipPoison() {
	t := a.t
	log, err := a.spring.Log()
	must(t, err)
	_, position, _ := strings.Cut(log, "Error deserializing VALUE for partition parcels-")
	var partition, offset int
	_, err = fmt.Sscanf(position, "%d at offset %d", &partition, &offset)
	must(t, err)

	must(t, a.spring.Stop())
	const reset = "kafka-consumer-groups.sh --bootstrap-server %s --group shipping --topic parcels:%d --reset-offsets --to-offset %d --execute"
	must(t, a.kafka.Paste(t.Context(), fmt.Sprintf(reset, a.kafka.Bootstrap()[0], partition, offset+1)))
	restarted, err := a.kafka.StartSpring(t.Context())
	must(t, err)
	a.awaitAllMessages("parcels", a.spring, restarted)
	a.awaitRecovery("shipping")
}

// awaitAllMessages stops the producer of a topic, and waits until the consumers have read each of its messages.
func (a *applications) awaitAllMessages(topic string, consumers ...*testbed.Consumer) {
	producer := a.producers[topic]
	must(a.t, producer.Stop(a.t.Context()))
	a.waitFor("all messages of "+topic+" are read", 10*time.Second, func() error {
		isRead := make(map[string]bool)
		for _, consumer := range consumers {
			messages, err := consumer.Messages()
			must(a.t, err)
			for _, message := range messages {
				isRead[message.Value] = true
			}
		}
		for i := range producer.Sent() {
			if !isRead[fmt.Sprint("message ", i)] {
				return fmt.Errorf("message %d is missing; %d of %d are read", i, len(isRead), producer.Sent())
			}
		}
		return nil
	})
}

func (a *applications) awaitRecovery(groups ...string) {
	for _, group := range groups {
		a.waitFor(group+" has recovered", 20*time.Second, func() error {
			if problem, ok := a.problemOf(lagAlert, group); ok {
				return fmt.Errorf("got %+v", problem)
			}
			return nil
		})
	}
}

func (a *applications) clusterView(name string) (view api.Cluster) {
	a.getJSON("/api/v1/clusters/"+name, &view)
	return view
}

// problemOf returns the problem of cluster c that causes an alert.
func (a *applications) problemOf(alert, subject string) (api.Problem, bool) {
	for _, problem := range a.clusterView("c").Troubles {
		for _, state := range problem.Alerts {
			if state.Name == alert && state.Subject == subject {
				return problem, true
			}
		}
	}
	return api.Problem{}, false
}

// awaitAlert waits until an alert of cluster c fires and its advice has some steps. It returns the problem.
func (a *applications) awaitAlert(alert, subject string, steps ...advice.ID) (problem api.Problem) {
	a.t.Helper()
	a.waitFor(alert+" fires for "+subject, 30*time.Second, func() error {
		var ok bool
		problem, ok = a.problemOf(alert, subject)
		if firing := a.firing(); !ok || !slices.Contains(firing, "c "+alert+" "+subject) {
			return fmt.Errorf("%q fire, and the problems are %+v", firing, a.clusterView("c").Troubles)
		}
		for _, id := range steps {
			if !(advice.Advice{Steps: problem.Steps}).Has(id) {
				return fmt.Errorf("step %q is missing in %+v", id, problem)
			}
		}
		return nil
	})
	a.t.Logf("%s\nwhy: %s\n%s", problem.Text, problem.Reason, problem.Action)
	return problem
}

// checkOnlyAlerts fails the test if any other alert fires.
func (a *applications) checkOnlyAlerts(expected ...string) {
	a.t.Helper()
	for _, alert := range a.firing() {
		if !slices.Contains(expected, alert) {
			a.t.Errorf("unexpected alert: %s", alert)
		}
	}
}

// firing returns the cluster, name and subject of each alert that fires, except the one that always does.
func (a *applications) firing() (alerts []string) {
	var response struct {
		Data struct {
			Alerts []struct {
				Labels map[string]string
				State  string
			}
		}
	}
	a.getJSON("/api/v1/alerts", &response)
	for _, alert := range response.Data.Alerts {
		l := alert.Labels
		if alert.State == "firing" && l["alertname"] != "EvenkeelWatchdog" {
			alerts = append(alerts, l["kafka_cluster"]+" "+l["alertname"]+" "+l["consumergroup"]+l["topic"])
		}
	}
	return alerts
}
