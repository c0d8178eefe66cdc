//go:build cluster && verify

package acceptance

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestExporterOwners_Teams has two teams: billing has a stopped consumer, and search gets a dead letter.
func TestExporterOwners_Teams(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 1})
	must(t, c.CreateTopic(ctx, "orders", [][]int32{{0}, {0}}))
	must(t, c.CreateTopic(ctx, "search.DLT", [][]int32{{0}}))
	for partition := range int32(2) {
		must(t, c.Produce(ctx, "orders", partition, 10))
		must(t, c.CommitOffset(ctx, "billing/eu", "orders", partition, 10))
	}
	consumer, err := c.StartConsumer(ctx, "billing/eu", "orders")
	must(t, err)
	secondTeam := []string{
		`- matchers: [owner="billing"]`, "- {matchers: [owner=search], receiver: search}\n    - matchers: [owner=billing]",
		"- name: mail", "- {name: search, slack_configs: [{<<: *message, api_url: 'http://chat.example.org/search'}]}\n  - name: mail",
	}
	inboxes := map[string]*inbox{"evenkeel": startInbox(t, secondTeam...), "Prometheus": startInbox(t, secondTeam...)}
	configFlag := "--config.file=" + tempFile(t, fmt.Sprintf(`clusters:
  - name: prod
    kafka: {brokers: [%q]}
    poll: %s
    owners: [{name: billing, groups: ^billing}, {name: search, topics: ^search}]
    groups: {watch: [billing/eu], objectives: [{max_lag: 15s}]}
    topics: {objectives: [{match: DLT, expect: nothing}]}
alerts:
  evaluate: true
  alertmanagers: [{url: %q}]
  overrides: {KafkaConsumerGroupLagging: {for: 5s}}
`, c.Bootstrap()[0], pollConfig, inboxes["evenkeel"].alertmanager.url))
	p := start(t, configFlag)
	rules := t.TempDir()
	if status, _, errs := run(t, "rules", configFlag, "--output="+rules); status != 0 {
		t.Fatal(errs)
	}
	startPrometheus(t, p.url, inboxes["Prometheus"].alertmanager.url, "2s", []string{filepath.Join(rules, "*.yml")})
	p.waitFor("the API has the group", time.Minute, func() error {
		_, err := p.get("/api/v1/clusters/prod/groups/billing%2Feu")
		return err
	})
	if g := readLag(t, "billing/eu", configFlag, "--owner=billing"); g.Partitions[0].ClientID == "" || g.Partitions[0].Host == "" {
		t.Errorf("no client or host in %+v", g)
	}

	must(t, consumer.Stop())
	must(t, c.Produce(ctx, "orders", 0, 70))
	must(t, c.Produce(ctx, "orders", 1, 30))
	must(t, c.Produce(ctx, "search.DLT", 0, 1))
	checkOwnerRouting(t, p, inboxes, map[string]string{"billing": "billing/eu", "search": "search.DLT"})
	compareLagWithTool(t, c, "billing/eu")
}

// checkOwnerRouting checks that the alert about each owner's subject reaches only that owner's channel.
func checkOwnerRouting(t *testing.T, p *program, inboxes map[string]*inbox, subjects map[string]string) {
	for evaluator, in := range inboxes {
		for owner, subject := range subjects {
			p.waitFor(evaluator+" notifies "+owner, time.Minute, func() error {
				message, err := in.find([]string{"/" + owner + " map[", subject, "Do: "})
				if err == nil {
					t.Logf("by %s: %s", evaluator, message)
				}
				return err
			})
		}
	}
	for owner, subject := range subjects {
		for evaluator, in := range inboxes {
			for _, channel := range []string{"kafka", "billing", "search"} {
				if message, err := in.find([]string{"/" + channel + " map[", subject}); err == nil && channel != owner {
					t.Errorf("%s notified the wrong team: %s", evaluator, message)
				}
			}
		}
		var got api.Alerts
		p.getJSON("/api/v1/alerts?owner="+owner, &got)
		if len(got.Data.Alerts) != 1 || !strings.Contains(got.Data.Alerts[0].Labels.String(), subject) {
			t.Errorf("alerts of %s: %+v", owner, got)
		}
	}
}

// readLag runs evenkeel lag, which must find one group.
func readLag(t *testing.T, args ...string) api.GroupLag {
	t.Helper()
	status, out, errs := run(t, append([]string{"lag", "--output=json"}, args...)...)
	var got struct{ Groups []api.GroupLag }
	if err := json.Unmarshal([]byte(out), &got); err != nil || status != 0 || len(got.Groups) != 1 {
		t.Fatalf("lag %v: exit status %d\n%s%s", args, status, out, errs)
	}
	return got.Groups[0]
}

func compareLagWithTool(t *testing.T, c *testbed.Cluster, group string) {
	brokers := "--kafka.brokers=" + c.Bootstrap()[0]
	started := time.Now()
	want, err := c.ToolLags(t.Context(), group)
	must(t, err)
	toolTook := time.Since(started)
	started = time.Now()
	lag := readLag(t, group, brokers)
	took := time.Since(started)
	t.Logf("kafka-consumer-groups.sh took %s, evenkeel lag %s: ratio %.1f", toolTook, took, toolTook.Seconds()/took.Seconds())
	var got []testbed.ToolLag
	for _, p := range lag.Partitions {
		if p.Lag == nil || p.LagSeconds == nil {
			t.Fatalf("unknown lag in %+v", p)
		}
		got = append(got, testbed.ToolLag{Topic: p.Topic, Partition: p.Partition, Committed: *p.Committed, End: *p.End, Lag: *p.Lag})
	}
	if !slices.Equal(got, want) {
		t.Errorf("evenkeel lag has %v, the tool has %v", got, want)
	}
	if listed := readLag(t, brokers); !listed.HasLag() || *listed.Lag != *lag.Lag || listed.MaxLagSeconds == nil {
		t.Errorf("the list has %+v", listed)
	}
	if status, _, errs := run(t, "lag", "biling", brokers); status != 2 || !strings.Contains(errs, `"biling"`) {
		t.Errorf("misspelled group: exit status %d: %s", status, errs)
	}
}
