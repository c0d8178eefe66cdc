package test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/alerts/notify"
	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/collectors/poll"
	"github.com/evenkeel/evenkeel/exporter"
	"github.com/evenkeel/evenkeel/exporter/alerting"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/elections"
	"github.com/evenkeel/evenkeel/exporter/report"
	"github.com/evenkeel/evenkeel/exporter/snapshottest"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// Each test in this file is a program that another module could have written against a release. So the file must not
// import an internal package. After 0.4.0, TestExportedNames checks the names, and the programs only the signatures
// of new functions.

func TestProgramFor486c67c(t *testing.T) {
	joined, err := alerts.Joined()
	if err != nil || !bytes.Contains(joined, []byte("EvenkeelAbsent")) || len(alerts.Files()) < 5 {
		t.Errorf("got %s, %v", joined, err)
	}
	if len(collectors.All()[0].Sources) == 0 {
		t.Error("the first collector has no source")
	}
	_ = collectors.ErrNotWritten
}

func TestProgramFor11bad41(t *testing.T) {
	var rules []*evaluate.Rule
	for _, file := range alerts.Evaluable() {
		parsed, err := evaluate.Parse(file.Name, file.Content)
		if err != nil {
			t.Fatal(err)
		}
		rules = append(rules, parsed...)
	}
	if got := evaluate.New(evaluate.Options{Rules: rules}).Rules(); len(got) < 20 {
		t.Errorf("got %d rules", len(got))
	}
	_ = []any{
		exporter.Limits{Open: 1}, api.Group{BetweenRuns: true}, collectors.Collector{}.OptionalSources,
		elections.ProcessName(), snapshottest.AllTopics("t"), watch.NewEncoder(),
	}
}

func TestProgramFor05245d8(t *testing.T) {
	file, err := state.Read("../internal/cli/testdata/releases/05245d8/state.json", slog.New(slog.DiscardHandler))
	if err != nil || len(file.Cluster("prod").Brokers) != 2 {
		t.Errorf("got %+v, %v", file, err)
	}
	_ = []any{
		notify.Options{Alerts: func() []evaluate.Alert { return nil }}, evaluate.Environment{ExternalURL: url.URL{}},
		evaluate.Rule{Metrics: []string{"m"}}, report.ElectOptions{} == report.ElectOptions{Yes: true},
	}
}

// TestProgramFor020 is for release 0.2.0.
func TestProgramFor020(t *testing.T) {
	t.Run("alerts", useAlertsOf020)
	t.Run("state", useStateOf020)
	t.Run("poll", usePollOf020)
	t.Run("commands", useCommandsOf020)
	t.Run("exporter", useExporterOf020)
	t.Run("risks", useRisksOf020)
	t.Run("testbed", useTestbedOf020)
}

func useAlertsOf020(t *testing.T) {
	var rules []*evaluate.Rule
	for _, file := range alerts.Evaluable() {
		parsed, err := evaluate.Parse(file.Name, file.Content)
		if err != nil {
			t.Fatal(err)
		}
		rules = append(rules, parsed...)
	}
	for _, rule := range rules {
		rule.PendingExpr = alerts.PendingExpr(rule.Expr)
	}
	if !slices.ContainsFunc(rules, func(r *evaluate.Rule) bool { return r.PendingExpr != "" }) {
		t.Error("no rule has an expression for pending alerts")
	}
	if err := notify.New(notify.Options{}).Err(); err != nil {
		t.Errorf("a sender that has sent nothing: %v", err)
	}
	_ = []any{
		alerts.ForEvaluator,
		evaluate.Environment{AlertLabels: map[string]string{"env": "prod"}},
		evaluate.Poll{Annotate: func(labels.Labels, *labels.Builder) {}},
		[]func(*alerting.Manager) error{(*alerting.Manager).RuleErr, (*alerting.Manager).SendErr},
	}
}

func useStateOf020(t *testing.T) {
	file, err := state.Read("../internal/cli/testdata/releases/0.2.0/state.json", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if file.Err() != nil || file.Missing() != nil || file.Locked() {
		t.Errorf("error %v, missing %v, locked %t", file.Err(), file.Missing(), file.Locked())
	}
	memory := file.Cluster("prod").Memory
	if len(memory.Risks) != 2 || memory.Permitted["groups"].All.IsZero() {
		t.Errorf("got %+v", memory)
	}
	_ = poll.Memory{
		Refusing:      map[int32]string{1: "k1:9092"},
		Transactions:  memory.Transactions,
		Reassignments: memory.Reassignments,
	}
}

// usePollOf020 only names what it cannot call without a cluster.
func usePollOf020(*testing.T) {
	_ = []any{
		poll.NewReader,
		poll.Poller{Reader: &poll.Reader{Notify: nil}},
		poll.Clients{Brokers: nil, Elections: nil, Ensemble: nil, Registry: nil},
		poll.Result{FoundRisks: nil, EndedRisks: nil},
		(*poll.Reader).Close,
		(*poll.Reader).Elect,
		(*poll.Reader).GroupLock,
		(*poll.Reader).NewProber,
		(*poll.Reader).Observe,
		(*poll.Reader).Read,
		(*poll.Reader).WritesElections,
		(*poll.Reader).ZooKeeperLock,
		[]func(*poll.Reader, poll.Memory) poll.Memory{(*poll.Reader).Save},
		[]func(*poll.Reader, poll.Connector){(*poll.Reader).UseConnector},
		collectors.Encoded{Err: context.Canceled},
	}
}

// useCommandsOf020 uses methods of an internal type, which needs no import.
func useCommandsOf020(t *testing.T) {
	s := snapshottest.Groups()
	address := s.ToolAddress("2.6")
	for command, end := range map[string]string{
		s.ConfigCommand("t", "retention.ms", 5):                  "--entity-name t --add-config retention.ms=5",
		s.AlterTopicCommand("t", "--delete-config retention.ms"): "--entity-name t --delete-config retention.ms",
		s.ReassignCommand(nil):                                   "--execute",
		s.CancelCommand(nil):                                     "--cancel --preserve-throttles",
	} {
		if !strings.Contains(command, ".sh "+address+" --") || !strings.HasSuffix(command, end) {
			t.Errorf("got %q, want a command with %q and %q", command, address, end)
		}
	}
	if command := s.MoveProbeCommand(); command != "" {
		t.Errorf("got %q without a probe", command)
	}
}

func useExporterOf020(t *testing.T) {
	noWatchers := watch.Collector(func() []*watch.Watcher { return nil })
	if err := prometheus.NewRegistry().Register(noWatchers); err != nil {
		t.Error(err)
	}
	if name := watch.FailuresMetric.Name; name != "evenkeel_poll_failures_total" {
		t.Errorf("got metric %s", name)
	}
	_ = []any{
		exporter.Options{
			Connector:     poll.Connector(nil),
			ListenControl: func(string) (net.Listener, error) { return nil, net.ErrClosed },
		},
		watch.Failures{Total: 2, InARow: 1, Last: time.Now(), Err: context.Canceled},
		&watch.Watcher{Components: nil},
		[]*watch.Encoder{watch.NewEncoder()},
		[]func(*watch.Watcher) watch.Failures{(*watch.Watcher).Failures},
		[]func(*watch.Watcher, poll.Connector){(*watch.Watcher).UseConnector},
		api.Group{Exemption: "quiet"},
		api.GroupSummary{Exemption: "quiet"},
		api.QuorumNode{CaughtUp: true},
	}
}

func useRisksOf020(t *testing.T) {
	nodes := report.Nodes{IDs: []int32{1}, Racks: []string{"a"}}
	if err := nodes.Set("4,rack:b"); err != nil {
		t.Fatal(err)
	}
	if nodes.IsEmpty() || nodes.String() != "rack:a,rack:b,1,4" {
		t.Errorf("got nodes %s", nodes)
	}
	risk := api.Risk{
		Kind:     "broker_loss",
		Present:  new(bool),
		Finding:  &api.Problem{},
		Command:  "kafka-reassign-partitions.sh",
		Topics:   []string{"orders"},
		Accepted: []string{"scratch"},
		Unknown:  "a reason",
		Note:     "a note",
	}
	cluster := api.Cluster{Risks: []api.Risk{risk}}
	_ = []any{
		report.CheckOptions{Risks: true, RestartNodes: nodes},
		cluster.Survives.Broker,
		cluster.Survives.Rack,
	}
}

// useTestbedOf020 starts no cluster.
func useTestbedOf020(*testing.T) {
	_ = []any{
		testbed.HangingProducer,
		testbed.Spec{CertificateLifetime: time.Hour},
		[]func(*testbed.Cluster, context.Context, string, int32) error{
			(*testbed.Cluster).AbortByProducer,
			(*testbed.Cluster).HangTransaction,
		},
		[]func(*testbed.Cluster, context.Context, ...string) error{(*testbed.Cluster).GroupTool},
		[]func(*testbed.Cluster, context.Context, string, string) error{(*testbed.Cluster).HangOffsetCommit},
		[]func(*testbed.Cluster, context.Context, string) error{(*testbed.Cluster).Paste},
		[]func(*testbed.Cluster, context.Context, []string) (map[string]error, error){(*testbed.Cluster).TryProduce},
		[]func(*testbed.Server, int, int) error{(*testbed.Server).TakeSpace},
		[]func(*testbed.Server) []*testbed.Proxy{(*testbed.Server).ZooKeeperProxies},
	}
}

// TestProgramFor030 is for release 0.3.0.
func TestProgramFor030(t *testing.T) {
	joined, err := alerts.Join(alerts.Files())
	if err != nil || !bytes.Contains(joined, []byte("KafkaTopicSilent")) {
		t.Errorf("got %s, %v", joined, err)
	}
	file, err := state.Read("../internal/cli/testdata/releases/0.3.0/state.json", slog.New(slog.DiscardHandler))
	if err != nil || len(file.Cluster("prod").Traffic) == 0 {
		t.Errorf("got %+v, %v", file, err)
	}
	_ = []any{
		api.Cluster{SilentSince: map[string]time.Time{}},
		api.Problem{}.Steps.Command(),
		watch.StateFile{Persistent: true},
	}
	t.Run("snapshot", useSnapshotOf030)
	t.Run("testbed", useTestbedOf030)
}

func useSnapshotOf030(t *testing.T) {
	s := snapshottest.Groups()
	if command := s.TopicConfigsCommand("t", "--describe"); !strings.HasSuffix(command, "--entity-name t --describe") {
		t.Errorf("got %q", command)
	}
	_ = []any{
		[]func() string{s.AwaitReassignmentsCommand, s.BootstrapServer, s.MetadataDoubt, s.WhyNoReassignment, s.WhySettingsUnknown},
		[]func() bool{s.HasKRaftController},
		[]func(string) (string, string){s.ClientConfig},
		[]func(string, ...any) string{s.ToolCommand},
		s.BrokerProblems(1),
		s.CancelSteps(nil),
		s.Migration(),
		s.MisadvertisedLeader(),
		s.MoveProbeSteps(),
		s.ReassignSteps("", nil),
		s.RestartObstacle,
		s.UncleanElectionSteps,
	}
}

// useTestbedOf030 starts no cluster.
func useTestbedOf030(*testing.T) {
	_ = []any{
		testbed.ErrServerFailed,
		testbed.Spec{DynamicQuorum: true, SessionTimeout: testbed.DefaultSession, MemberSessionTimeout: testbed.ShortSession},
		[]func(testing.TB) error{testbed.Failure},
		[]func(testing.TB) string{testbed.FreeAddress},
		[]func(*testbed.Cluster) error{(*testbed.Cluster).Failure},
		[]func(*testbed.Cluster) string{(*testbed.Cluster).ShellDir},
		[]func(*testbed.Cluster, context.Context) ([]string, error){(*testbed.Cluster).ReassignmentTool},
		[]func(*testbed.Cluster, context.Context, int) (*testbed.Migration, error){(*testbed.Cluster).StartMigrationWith},
		[]func(*testbed.Cluster, context.Context, string) (string, error){(*testbed.Cluster).Shell},
		[]func(*testbed.Cluster, context.Context, string, int32, time.Time) error{(*testbed.Cluster).HangTransactionSince},
		[]func(*testbed.Proxy){(*testbed.Proxy).RefuseNew},
		[]func(*testbed.Server) string{(*testbed.Server).MetadataDir, (*testbed.Server).PropertiesFile},
		[]func(*testbed.Server, context.Context) error{(*testbed.Server).ExpireSession, (*testbed.Server).KillAndExpire},
	}
}

func TestProgramFor040(t *testing.T) {
	if lag, err := api.DescribeGroupLag(snapshottest.Groups(), "misspelled"); !errors.Is(err, api.ErrGroupNotFound) {
		t.Errorf("got %+v, %v", lag, err)
	}
	_ = []any{
		api.GroupLag{Partitions: []api.PartitionLag{}},
		api.MatchesOwner,
		report.Lag,
		report.LagOptions{Clusters: []string{"prod"}, Group: "billing", Owner: "payments", JSON: true, Out: t.Output(), Logger: slog.Default()},
		(*state.File).FollowRenames,
		testbed.Spec{SeparateHosts: true},
		[]error{api.UnknownOwnerError("payments"), state.ErrInUse},
		[]func(*api.Handler, http.ResponseWriter, *http.Request){(*api.Handler).Group},
		[]func(*poll.Poller) bool{(*poll.Poller).NeedsTimestamps},
		[]func(*state.File) bool{(*state.File).Persistent},
		[]func(*state.File) error{(*state.File).Ephemeral},
		[]func(*watch.Watcher){(*watch.Watcher).MarkReplaced},
		[]func(*testing.T, func(*testing.T)){testbed.Isolate},
		[]func(*testbed.Cluster) error{(*testbed.Cluster).PublishNames},
		[]func(*testbed.Cluster, context.Context, *testbed.Server, *testbed.Server) error{(*testbed.Cluster).SwapIPs},
		[]func(*testbed.Server, context.Context) (func() error, error){(*testbed.Server).CutFollowers},
	}
}

func TestProgramFor050(*testing.T) {
	_ = []any{
		[]func(*state.File) string{(*state.File).ID},
		[]func(*state.File) error{(*state.File).Incomplete},
		(*poll.Reader).ReorderReplicas,
	}
}
