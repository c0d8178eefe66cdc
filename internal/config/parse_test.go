package config

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// load returns the configuration in testdata/good.
func load(t *testing.T, name string) *Config {
	t.Helper()
	cfg, err := Load("testdata/good/" + name + ".yml")
	if err != nil {
		t.Fatal(err)
	}
	return cfg
}

func parse(t *testing.T, text string) *Config {
	t.Helper()
	cfg, err := Parse("test.yml", []byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return cfg
}

// minimal returns a file with one cluster; more contains further keys of it, indented by four.
func minimal(more string) string {
	return "clusters:\n  - name: prod\n    zookeeper: {servers: [zk1:2181]}\n" + more
}

// TestInvalidFiles compares errors with testdata/bad/places.txt, which has the file, the line
// and the key of each mistake. Errors of the YAML library have no key.
func TestInvalidFiles(t *testing.T) {
	places, err := os.ReadFile("testdata/bad/places.txt")
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob("testdata/bad/*.yml")
	lines := strings.Split(strings.TrimSpace(string(places)), "\n")
	if err != nil || len(files) != len(lines) {
		t.Fatalf("got %d files in testdata/bad, %d expected positions, error %v", len(files), len(lines), err)
	}
	for _, line := range lines {
		place := strings.SplitN(line, " ", 3)
		t.Run(place[0], func(t *testing.T) {
			file := "testdata/bad/" + place[0] + ".yml"
			cfg, err := Load(file)
			if err == nil {
				t.Fatalf("got no error, but %+v", cfg)
			}
			want := file + ":" + strings.Join(place[1:], ": ")
			if !strings.HasPrefix(err.Error(), want) || strings.ContainsAny(err.Error(), "\r\n") {
				t.Errorf("got error %q, want prefix %s", err, want)
			}
			if strings.Contains(err.Error(), "hunter2") {
				t.Error("error contains a secret")
			}
		})
	}
}

// The YAML library notices these mistakes in a later line.
func TestSyntaxErrorNamesWhereItBegins(t *testing.T) {
	for _, mistake := range []string{`b: "text`, "b: [text", "b"} {
		_, err := ParseDocument("test.yml", []byte("a: 1\n"+mistake+"\nc: 1\nd: 1\n"))
		if err == nil || !strings.HasSuffix(err.Error(), "line 2") {
			t.Errorf("%s: got error %v, want one with line 2", mistake, err)
		}
	}
}

func TestLoadWithoutFile(t *testing.T) {
	if _, err := Load("testdata/none.yml"); !errors.Is(err, fs.ErrNotExist) {
		t.Error(err)
	}
}

// An error must contain no part of a secret, wherever a mistake has put it.
func TestErrorsContainNoSecrets(t *testing.T) {
	t.Setenv("EVENKEEL_TEST_SECRET", "hunter2")
	const kafka = "clusters:\n- name: a\n  kafka:\n    brokers: [\"k1:9092\"]\n"
	const zookeeper = "clusters:\n- name: a\n  zookeeper:\n    servers: [\"z1:2181\"]\n"
	for _, text := range []string{
		kafka + "    sasl: {mechanism: PLAIN, username: me, password:hunter2}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: a,hunter2}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: a,hunter2, more}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: [hunter2]}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: {hunter2: x}}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: {{ hunter2 }}}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: hunter2\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: \"hunter2}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: 'hunter2'x}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, passwort: hunter2}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: *hunter2}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: &hunter2}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: \"\\hunter2\"}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: \"hunter2${\"}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: \"hunter2${EVENKEEL_TEST_UNSET}\"}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: hunter2, password: hunter2}\n",
		kafka + "    sasl: {mechanism: PLAIN, password: hunter2}\n",
		kafka + "    sasl: {password: hunter2}\n",
		kafka + "    sasl: {mechanism: PLAIN, username: me, password: hunter2, password_file: x}\n",
		kafka + "    sasl: {mechanism: OAUTHBEARER, password: \"${EVENKEEL_TEST_SECRET}\"}\n",
		kafka + "    sasl: {mechanism: OAUTHBEARER, oauth: {client_id: a, client_secret: hunter2}}\n",
		kafka + "    sasl: {mechanism: OAUTHBEARER, oauth: {client_id: a, client_secret: hunter2, token_url: \"http://login.example.org/?client_secret=hunter2\"}}\n",
		kafka + "    sasl: {mechanism: OAUTHBEARER, oauth: {client_id: a, client_secret: hunter2, token_url: \"https://a:hunter2@login.example.org/\"}}\n",
		kafka + "    sasl: {mechanism: OAUTHBEARER, oauth: {client_id: a, client_secret: hunter2, token_url: \"https://a:hunter2@login.example.org/%zz\"}}\n",
		kafka + "    sasl:\n      mechanism: PLAIN\n      username: me\n      password:hunter2\n",
		kafka + "    sasl:\n      mechanism: PLAIN\n      username: me\n      password: hunter2: x\n",
		kafka + "    sasl:\n      mechanism: PLAIN\n      username: me\n     password: hunter2\n",
		kafka + "    sasl:\n      mechanism: PLAIN\n      username: me\n\tpassword: hunter2\n",
		kafka + "    sasl:\n      mechanism: PLAIN\n      username: me\n      password: @hunter2\n",
		kafka + "    sasl:\n      mechanism: PLAIN\n      username: me\n      password: %hunter2\n",
		kafka + "    sasl:\n      mechanism: PLAIN\n      username: me\n      password: `hunter2`\n",
		kafka + "    sasl: hunter2\n",
		zookeeper + "    auth: {username: \"me:hunter2\", password_file: go.mod}\n",
		zookeeper + "    auth: {username: me, password: hunter2}\n",
		strings.Replace(kafka, "k1:", "SASL_SSL://me:hunter2@k1:", 1),
		strings.Replace(kafka, "k1:", "me:hunter2@k1:", 1),
		strings.Replace(zookeeper, "z1:", "me:hunter2@z1:", 1),
		kafka + "web: {external_url: \"https://me:hunter2@evenkeel.example.org/?\\x01\"}\n",
		kafka + "web: {external_url: \"ftp://me:hunter2@evenkeel.example.org/\"}\n",
		kafka + "alerts: {alertmanagers: [{url: \"http://me:hunter2@am:9093/?a=b\"}]}\n",
		kafka + "alerts: {alertmanagers: [{url: \"http://am:9093/\", basic_auth: {username: me, password: hunter2}}]}\n",
	} {
		_, err := Parse("f.yml", []byte(text))
		if err == nil {
			t.Errorf("no error for\n%s", text)
		} else if strings.Contains(err.Error(), "hunter") {
			t.Errorf("error contains a secret: %v, for\n%s", err, text)
		}
	}
}

func TestDefaults(t *testing.T) {
	every := regexp.MustCompile(".*")
	want := &Config{Clusters: []Cluster{{
		Name:  "prod",
		Kafka: Kafka{SASL: SASL{Kerberos: Kerberos{ServiceName: "kafka", ConfigFile: "/etc/krb5.conf"}}},
		ZooKeeper: &ZooKeeper{
			Servers:         []string{"zk1:2181"},
			Discover:        true,
			AdminServerPort: 8080,
			SASL:            ZooKeeperSASL{Kerberos: Kerberos{ServiceName: "zookeeper", ConfigFile: "/etc/krb5.conf"}},
		},
		Poll:   Poll{Interval: 15 * time.Second, Timeout: 10 * time.Second},
		Topics: Topics{Filter: Filter{Include: every}, PerPartition: PerPartitionOff},
		Groups: Groups{
			Filter:        Filter{Include: every},
			PerPartition:  PerPartitionOff,
			QuietPatterns: Patterns{regexp.MustCompile(`^(console-consumer-\d+|anonymous\..*)$`)},
			Quiet:         regexp.MustCompile(`^(console-consumer-\d+|anonymous\..*)$`),
		},
		Rebalance: Rebalance{
			Mode:           ModeOff,
			Settle:         10 * time.Minute,
			TrustsRestarts: true,
			BatchSize:      500,
			BatchPause:     5 * time.Second,
			Topics:         Filter{Include: every},
			LockPath:       "/evenkeel",
		},
		Probe: Probe{Topic: "evenkeel-probe", CreateTopic: true},
	}}, DefaultStateFile: true}
	if got := load(t, "minimal"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestSeveralClusters(t *testing.T) {
	t.Setenv("EVENKEEL_TEST_HOST", "k9")
	cfg := load(t, "several_clusters")
	if cfg.StateFile != "/var/lib/evenkeel/state.json" || cfg.Web.ExternalURL != "https://evenkeel.example.org/prod/" {
		t.Errorf("got state file %q, external URL %q", cfg.StateFile, cfg.Web.ExternalURL)
	}
	var names []string
	for _, c := range cfg.Clusters {
		names = append(names, c.Name)
	}
	if want := []string{"prod.eu-1", "0123", "slow", "hasty"}; !slices.Equal(names, want) {
		t.Fatalf("got names %q, want %q", names, want)
	}
	first := cfg.Clusters[0]
	second := cfg.Clusters[1]
	if want := []string{"[2001:db8::1]:9092", "k9:9092"}; !slices.Equal(first.Kafka.Brokers, want) || first.Kafka.Listener != "INTERNAL" {
		t.Errorf("got %+v, want brokers %q", first.Kafka, want)
	}
	for i, chroot := range []string{"/kafka/eu", "/kafka/${us}"} {
		z := cfg.Clusters[i].ZooKeeper
		if !slices.Equal(z.Servers, []string{"zk1:2181", "10.0.0.2:2181"}) || z.Chroot != chroot {
			t.Errorf("ensemble %d: got %+v, want chroot %s", i, z, chroot)
		}
	}
	if len(second.Kafka.Brokers) != 0 {
		t.Errorf("got brokers %q, want none", second.Kafka.Brokers)
	}
	if first.Topics.PerPartition != PerPartitionOff || first.Groups.PerPartition != PerPartitionOff || first.Rebalance.LockPath != "" {
		t.Errorf("got %+v", first)
	}
	if g := first.Groups; !slices.Equal(g.Watch, []string{"billing", "audit"}) {
		t.Errorf("got groups %+v", g)
	}
	for i, want := range []Poll{
		{250 * time.Millisecond, 1500 * time.Millisecond},
		{250 * time.Millisecond, 1500 * time.Millisecond},
		{time.Minute, 10 * time.Second},
		{5 * time.Second, 5 * time.Second},
	} {
		if got := cfg.Clusters[i].Poll; got != want {
			t.Errorf("poll of %s: got %v, want %v", names[i], got, want)
		}
	}
}

func TestOtherSpellings(t *testing.T) {
	want := load(t, "minimal")
	plain := minimal("")
	for name, text := range map[string]string{
		"byte order mark": "\ufeff" + plain,
		"carriage return": strings.ReplaceAll(plain, "\n", "\r\n"),
		"document start":  "%YAML 1.1\n---\n" + plain + "...\n",
		"JSON":            `{"clusters": [{"name": "prod", "zookeeper": {"servers": ["zk1:2181"]}}]}`,
		"null":            minimal("    kafka: ~\n    poll: {interval: null}\n") + "web:\n",
		"null expression": minimal("    groups: {quiet: }\n"),
		"alias of null":   minimal("    kafka: &none\n    poll: *none\n"),
		"empty lists":     minimal("    kafka: {brokers: []}\n") + "alerts: {labels: {}}\n",
	} {
		if got := parse(t, text); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

// TestTypedValues compares what people type with what the documentation shows.
func TestTypedValues(t *testing.T) {
	t.Setenv("EVENKEEL_TEST_HOST", "k1:9092 k2:9092")
	const scram = "sasl: {mechanism: SCRAM-SHA-512, username: me, password: x}"
	for typed, shown := range map[string]string{
		"groups: {per_partition: No}":                                                      "groups: {per_partition: false}",
		"groups: {connected_only: True}":                                                   "groups: {connected_only: true}",
		"topics: {per_partition: yes}":                                                     "topics: {per_partition: true}",
		"rebalance: {mode: Dry-Run}":                                                       "rebalance: {mode: dry_run}",
		"rebalance: {mode: Off}":                                                           "rebalance: {mode: off}",
		"poll: {interval: 30, timeout: '5'}":                                               "poll: {interval: 30s, timeout: 5s}",
		"kafka: {brokers: 'k1:9092, k2:9092,'}":                                            "kafka: {brokers: ['k1:9092', 'k2:9092']}",
		"kafka: {brokers: ['k1:9092,', 'k2:9092/']}":                                       "kafka: {brokers: ['k1:9092', 'k2:9092']}",
		"kafka: {brokers: '${EVENKEEL_TEST_HOST}'}":                                        "kafka: {brokers: ['k1:9092', 'k2:9092']}",
		"kafka: {brokers: 'k:1', log_dir_capacity: 1TB}":                                   "kafka: {brokers: 'k:1', log_dir_capacity: 1000GB}",
		"kafka: {brokers: 'PLAINTEXT://k1:9092'}":                                          "kafka: {brokers: ['k1:9092']}",
		"kafka: {brokers: 'ssl://k1:9092', tls: {enabled: on}}":                            "kafka: {brokers: ['k1:9092'], tls: {enabled: true}}",
		"kafka: {brokers: 'SASL_PLAINTEXT://k1:9092', " + scram + "}":                      "kafka: {brokers: ['k1:9092'], " + scram + "}",
		"kafka: {brokers: 'k1:9092', " + strings.Replace(scram, "SCRAM", "scram", 1) + "}": "kafka: {brokers: 'k1:9092', " + scram + "}",
		"kafka: {brokers: 'k1:9092', " + strings.Replace(scram, "-SHA-", "_sha", 1) + "}":  "kafka: {brokers: 'k1:9092', " + scram + "}",
		"zookeeper: {servers: 'zk1:2181,zk2:2181/kafka/'}":                                 "zookeeper: {servers: ['zk1:2181', 'zk2:2181'], chroot: /kafka}",
		"zookeeper: {servers: ['zk1:2181/'], chroot: /kafka/}":                             "zookeeper: {servers: ['zk1:2181'], chroot: /kafka}",
	} {
		cluster := "clusters:\n  - name: プロド-été.1\n    <<: {kafka: {brokers: ['k:1']}}\n    "
		if got, want := parse(t, cluster+typed), parse(t, cluster+shown); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", typed, got, want)
		}
	}
}

func TestTypedAlertmanagers(t *testing.T) {
	cfg := parse(t, minimal("")+"alerts: {evaluate: yes, alertmanagers: 'http://am1:9093, http://am2:9093'}\n")
	if all := cfg.Alerts.Alertmanagers; len(all) != 2 || all[0].URL != "http://am1:9093" || all[1].URL != "http://am2:9093" {
		t.Errorf("got %+v", all)
	}
}

func TestTypedThresholds(t *testing.T) {
	for _, typed := range []string{"16", "16.0", "1.6e1", "0x10"} {
		cfg := parse(t, minimal("")+"alerts: {overrides: {ZooKeeperSlow: {threshold: "+typed+"}}}\n")
		if threshold := cfg.Alerts.Overrides["ZooKeeperSlow"].Threshold; threshold == nil || *threshold != 16 {
			t.Errorf("%s: got %v", typed, threshold)
		}
	}
}

func TestChrootAfterEachServer(t *testing.T) {
	cfg := parse(t, "clusters: [{name: a, zookeeper: {servers: 'zk1:2181/kafka,zk2:2181/kafka'}}]")
	z := cfg.Clusters[0].ZooKeeper
	if strings.Join(z.Servers, ",") != "zk1:2181" || z.Chroot != "/kafka,zk2:2181/kafka" || len(cfg.Warnings) != 1 {
		t.Errorf("got servers %q, chroot %q, warnings %v", z.Servers, z.Chroot, cfg.Warnings)
	}
}

func TestBareReference(t *testing.T) {
	cfg := parse(t, "clusters:\n  - name: a\n    kafka:\n      brokers: k1:9092\n      sasl: {mechanism: plain, username: me, password: $KAFKA_PASSWORD}\n")
	if len(cfg.Warnings) != 1 || !strings.HasPrefix(cfg.Warnings[0].Error(), "test.yml:5: ") {
		t.Errorf("got warnings %v", cfg.Warnings)
	}
}

func TestObjective(t *testing.T) {
	t.Setenv("EVENKEEL_TEST_HOST", "k9")
	groups := load(t, "several_clusters").Clusters[0].Groups
	for name, want := range map[string]Objective{
		"payments": {MaxLag: 30 * time.Second, Severity: SeverityCritical},
		"other":    {MaxLag: time.Hour, Severity: SeverityWarning},
	} {
		got, ok := groups.Objective(name)
		if !ok || got.MaxLag != want.MaxLag || got.Severity != want.Severity {
			t.Errorf("%s: got %+v, %t, want %+v", name, got, ok, want)
		}
	}
	if o, ok := groups.Objective("probe-1"); ok || !groups.IsQuiet("probe-1") {
		t.Errorf("quiet group: got objective %+v", o)
	}
	rest := load(t, "minimal").Clusters[0].Groups
	if o, ok := rest.Objective("any"); !ok || o.MaxLag != 15*time.Minute || o.Severity != SeverityWarning {
		t.Errorf("no objectives: got %+v, %t", o, ok)
	}
	if _, ok := rest.Objective("console-consumer-123"); ok {
		t.Error("got an objective for a console consumer")
	}
}

func TestMerge(t *testing.T) {
	cfg := parse(t, `
clusters:
  - &base
    name: a
    kafka: &kafka {brokers: ["k1:9092"], listener: INTERNAL, tls: {enabled: true}}
    zookeeper: {servers: ["zk1:2181"]}
    poll: {interval: 5s}
    rebalance: &rebalance {batch_size: 7, settle: 1d}
  - <<: *base
    name: b
    zookeeper:
    poll: {timeout: 1s}
  - name: c
    kafka: {<<: [{listener: A}, *kafka], min_insync_replicas: 2}
    rebalance: *rebalance
alerts:
  labels: &labels {team: a, dc: '$${eu}'}
  overrides: {KafkaBrokerDown: {labels: {<<: *labels, team: b}}}
`)
	a := cfg.Clusters[0]
	b := cfg.Clusters[1]
	c := cfg.Clusters[2]
	if !reflect.DeepEqual(a.Kafka, b.Kafka) || b.ZooKeeper != nil || b.Poll != (Poll{DefaultPollInterval, time.Second}) {
		t.Errorf("b: got %+v", b)
	}
	if c.Kafka.Listener != "A" || !slices.Equal(c.Kafka.Brokers, a.Kafka.Brokers) || !c.Kafka.TLS.Enabled || c.Kafka.MinInsyncReplicas != 2 {
		t.Errorf("c: got %+v", c)
	}
	if !reflect.DeepEqual(a.Rebalance, b.Rebalance) || !reflect.DeepEqual(a.Rebalance, c.Rebalance) || a.Rebalance.Settle != 24*time.Hour {
		t.Errorf("rebalance is %+v, %+v and %+v", a.Rebalance, b.Rebalance, c.Rebalance)
	}
	if got, want := cfg.Alerts.Overrides["KafkaBrokerDown"].Labels, map[string]string{"team": "b", "dc": "${eu}"}; !maps.Equal(got, want) {
		t.Errorf("got labels %v, want %v", got, want)
	}
	for _, text := range []string{
		"clusters: [&a {<<: *a}]",
		"clusters: [&a {kafka: {<<: *a}}]",
		"clusters: &a [*a]",
		"clusters: [&a {<<: [*a, &b {<<: [*a, *b]}]}]",
	} {
		if _, err := Parse("f.yml", []byte(text)); err == nil {
			t.Errorf("no error for %s", text)
		}
	}
}

func TestExpandEnv(t *testing.T) {
	lookup := func(name string) (string, bool) {
		value, ok := map[string]string{"A": "1", "_b2": "two", "EMPTY": "", "REF": "${A}"}[name]
		return value, ok
	}
	for text, want := range map[string]string{
		"": "", "plain $A $ {A} $$ }": "plain $A $ {A} $$ }", "${A}": "1", "x${A}y${_b2}z": "x1ytwoz", "x${EMPTY}y": "xy",
		"${REF}": "${A}", "$${A}": "${A}", "$$${A}": "$${A}", "$${A}${A}": "${A}1",
	} {
		if got, err := expandEnv(text, lookup); err != nil || got != want {
			t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
		}
	}
	for _, text := range []string{"${NONE}", "${", "${}", "${A", "${A-x}", "${1}"} {
		if got, err := expandEnv(text, lookup); err == nil {
			t.Errorf("no error for %q, got %q", text, got)
		}
	}
}

func TestEnvironmentInAnyType(t *testing.T) {
	for name, value := range map[string]string{
		"TEST_INTERVAL": "5s",
		"TEST_BOOL":     "false",
		"TEST_INT":      "7",
		"TEST_EMPTY":    "",
		"TEST_NULL":     "null",
	} {
		t.Setenv(name, value)
	}
	cfg := parse(t, minimal("    poll: {interval: '${TEST_INTERVAL}'}\n"+
		"    groups: {per_partition: '${TEST_BOOL}', watch: ['${TEST_INT}', '${TEST_NULL}']}\n"+
		"    rebalance: {batch_size: \"${TEST_INT}\"}\n")+
		"state_file: ${TEST_EMPTY}\n")
	c := cfg.Clusters[0]
	if c.Poll.Interval != 5*time.Second || c.Groups.PerPartition != PerPartitionOff || c.Rebalance.BatchSize != 7 ||
		!slices.Equal(c.Groups.Watch, []string{"7", "null"}) || cfg.StateFile != "" {
		t.Errorf("got %+v", cfg)
	}
}

func TestParseDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"15s": 15 * time.Second, "1h30m": 90 * time.Minute, "1d": 24 * time.Hour, "1w": 7 * 24 * time.Hour, "500ms": 500 * time.Millisecond,
		"1.5s": 1500 * time.Millisecond, "100us": 100 * time.Microsecond, "0": 0, "30": 30 * time.Second,
	} {
		if got, err := ParseDuration(text); err != nil || got != want {
			t.Errorf("%s: got %v, %v, want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "s", "15 s", "-1s", "NaN", "1e3s", "99999999h"} {
		if got, err := ParseDuration(text); err == nil {
			t.Errorf("no error for %q, got %v", text, got)
		}
	}
}

// FuzzParse checks that an error is one line with the file.
func FuzzParse(f *testing.F) {
	f.Setenv("EVENKEEL_TEST_HOST", "k9")
	f.Setenv("EVENKEEL_TEST_SECRET", "hunter2")
	files, err := filepath.Glob("testdata/*/*.yml")
	if err != nil || len(files) < 100 {
		f.Fatalf("%d files: %v", len(files), err)
	}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if _, err := Parse("f.yml", data); err != nil && (!strings.HasPrefix(err.Error(), "f.yml:") || strings.ContainsAny(err.Error(), "\n\r")) {
			t.Errorf("got error %q, want one line with the file", err)
		}
	})
}

// FuzzFlags checks that an error is one line with the flag.
func FuzzFlags(f *testing.F) {
	f.Add("k1:9092,k2:9092", "zk1:2181,zk2:2181/kafka", "prod", "15s", "10s", "off")
	f.Add("", "[::1]:2181/", "a", "1d", "", "auto")
	f.Add("${HOME}:1, ,\x00", "/", "-", "-1s", "1e9h", "dry_run\n")
	f.Fuzz(func(t *testing.T, brokers, zookeeper, name, interval, timeout, mode string) {
		_, err := typed{brokers, zookeeper, name, interval, timeout, mode}.config()
		if err != nil && (!strings.HasPrefix(err.Error(), "--") || strings.ContainsAny(err.Error(), "\n\r")) {
			t.Errorf("got error %q, want one line with the flag", err)
		}
	})
}

// An empty state_file keeps the state in memory.
func TestDefaultStateFile(t *testing.T) {
	for text, want := range map[string]bool{
		"":                              true,
		"state_file:\n":                 true,
		"state_file: \"\"\n":            false,
		"state_file: /var/lib/x.json\n": false,
	} {
		if cfg := parse(t, minimal("")+text); cfg.DefaultStateFile != want || cfg.StateFile != strings.Trim(strings.TrimPrefix(text, "state_file:"), " \"\n") {
			t.Errorf("%q: got %t, %q", text, cfg.DefaultStateFile, cfg.StateFile)
		}
	}
}

func TestWrongTopicObjectives(t *testing.T) {
	for objective, key := range map[string]string{
		"{max_silence: 5m}":                            ".match",
		"{match: '(', max_silence: 5m}":                ".match",
		"{match: a}":                                   "",
		"{match: a, max_silence: -5m}":                 ".max_silence",
		"{match: a, expect: none}":                     ".expect",
		"{match: a, expect: nothing, max_silence: 5m}": ".expect",
		"{match: a, expect: nothing, severity: page}":  ".severity",
	} {
		_, err := Parse("test.yml", []byte("clusters: [{name: a, kafka: {brokers: ['k:1']}, topics: {objectives: ["+objective+"]}}]"))
		if err == nil || !strings.Contains(err.Error(), "topics.objectives[0]"+key) {
			t.Errorf("%s: got %v", objective, err)
		}
	}
}

// A safety setting must never be accepted without effect.
func TestRefusedSettings(t *testing.T) {
	for setting, path := range map[string]string{
		"rebalance: {max_brokers_down: 1}": "clusters[0].rebalance.max_brokers_down: unknown key",
		"rebalance: {persist_for: 1m}":     "clusters[0].rebalance.persist_for: unknown key",
		"poll: {interval: 61s}":            "clusters[0].poll.interval: ",
	} {
		if _, err := Parse("f.yml", []byte(minimal("    "+setting+"\n"))); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: got %v", setting, err)
		}
	}
	parse(t, minimal("    poll: {interval: 1m}\n"))
}

func TestMaxLagWithoutUnit(t *testing.T) {
	for text, warnings := range map[string]int{"10000": 1, `"10000"`: 1, "10000s": 0, "2h46m40s": 0} {
		cfg, err := Parse("a.yml", []byte("clusters: [{name: a, kafka: {brokers: [a:1]}, groups: {objectives: [{max_lag: "+text+"}]}}]"))
		if err != nil {
			t.Fatal(err)
		}
		if got := cfg.Clusters[0].Groups.Objectives[0].MaxLag; got.Seconds() != 10000 || len(cfg.Warnings) != warnings {
			t.Errorf("%s: got %s with the warnings %v", text, got, cfg.Warnings)
		}
	}
}

func TestTuningNeedsBuiltInRules(t *testing.T) {
	for key, setting := range map[string]string{
		"alerts.overrides":         "alerts: {overrides: {KafkaBrokerDown: {for: 1m}}}",
		"groups.objectives[1].for": "groups: {objectives: [{match: a, max_lag: 1m}, {max_lag: 1m, for: 0s}]}",
		"topics.objectives[0].for": "topics: {objectives: [{match: a, max_silence: 1h, for: 1m}]}",
	} {
		text := minimal("    " + setting + "\n")
		parse(t, text+"alerts: {evaluate: true, extra_rule_files: [config.go]}")
		_, err := Parse("f.yml", []byte(text+"alerts: {evaluate: true, rule_files: [config.go]}"))
		if err == nil || !strings.Contains(err.Error(), "clusters[0]."+key+": ") {
			t.Errorf("%s: got %v", key, err)
		}
	}
}
