package config

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// TestDeprecatedKeys reads a file with every deprecated key.
func TestDeprecatedKeys(t *testing.T) {
	const file = "testdata/deprecated.yml"
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	got, err := Parse(file, data)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(data), "\n")
	var keys []string
	for _, warning := range got.Warnings {
		var e *keyError
		if !errors.As(warning, &e) {
			t.Fatalf("%v has no key", warning)
		}
		key := listIndex.ReplaceAllString(e.path, "")
		keys = append(keys, key)
		line := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, key[strings.LastIndex(key, ".")+1:]+":") })
		if want := file + ":" + strconv.Itoa(line+1) + ": "; !strings.HasPrefix(warning.Error(), want) {
			t.Errorf("got warning %q, want prefix %s", warning, want)
		}
	}
	slices.Sort(keys)
	if want := slices.Sorted(maps.Keys(deprecatedKeys)); !slices.Equal(keys, want) {
		t.Errorf("got warnings about %v, want %v", keys, want)
	}

	want := load(t, "same_without_defaults")
	want.Clusters[0].Rebalance.Settle = 20 * time.Minute
	want.Alerts.Labels = map[string]string{"dc": "eu"}
	want.Clusters[0].AlertLabels = want.Alerts.Labels
	got.Warnings = nil
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestDeprecatedSpellings(t *testing.T) {
	const cluster = "    zookeeper: {servers: [zk1:2181]}\n"
	const second = "  - name: test\n" + cluster
	for name, tc := range map[string]struct {
		text     string
		settle   time.Duration // of the last cluster
		warnings int
	}{
		"flow style":               {"    rebalance: {persist_for: 3m, cooldown: 1m}\n", 3 * time.Minute, 2},
		"successor given":          {"    rebalance: {persist_for: 3m, settle: 5m}\n", 5 * time.Minute, 1},
		"null":                     {"    rebalance: {persist_for: , cooldown, slow_probe: ~}\n", 10 * time.Minute, 3},
		"alias of the mapping":     {"    rebalance: &r {persist_for: 3m}\n" + second + "    rebalance: *r\n", 3 * time.Minute, 1},
		"alias of a removed value": {"    rebalance: {cooldown: &c 3m, settle: *c}\n", 3 * time.Minute, 1},
		"merged": {
			"    rebalance: &r {persist_for: 3m, cooldown: 1m}\n" + second + "    rebalance: {<<: *r, batch_size: 7}\n",
			3 * time.Minute,
			2,
		},
		"merged and replaced": {
			"    rebalance: &r {persist_for: 3m}\n" + second + "    rebalance: {<<: *r, persist_for: 4m}\n",
			4 * time.Minute,
			2,
		},
		"merged with successor": {
			"    rebalance: &r {persist_for: 3m, settle: 5m}\n" + second + "    rebalance: {<<: *r, persist_for: 4m}\n",
			5 * time.Minute,
			2,
		},
		"successor after merge": {
			"    rebalance: &r {persist_for: 3m}\n" + second + "    rebalance: {<<: *r, settle: 5m}\n",
			5 * time.Minute,
			1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := parse(t, minimal(tc.text))
			if got := cfg.Clusters[len(cfg.Clusters)-1].Rebalance.Settle; got != tc.settle {
				t.Errorf("settle is %s, want %s", got, tc.settle)
			}
			if len(cfg.Warnings) != tc.warnings {
				t.Errorf("got warnings %v, want %d", cfg.Warnings, tc.warnings)
			}
		})
	}
}

func TestDeprecatedKeysInAlerts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "evenkeel.yml")
	if err := os.WriteFile(file, []byte("alerts: {external_labels: {dc: eu}}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, err := LoadAlerts(file)
	if err != nil {
		t.Fatal(err)
	}
	if cfg.Alerts.Labels["dc"] != "eu" || len(cfg.Warnings) != 1 {
		t.Errorf("got labels %v and warnings %v", cfg.Alerts.Labels, cfg.Warnings)
	}
}

// TestDeprecatedKeysElsewhere checks that errors do not name deprecated keys, and that these are
// unknown in other places.
func TestDeprecatedKeysElsewhere(t *testing.T) {
	for _, text := range []string{"    kafka: {versions: auto}\n", "    zookeeper: {flavour: auto}\n", "    version: auto\n"} {
		_, err := Parse("f.yml", []byte("clusters:\n  - name: prod\n"+text))
		if err == nil || strings.Contains(err.Error(), "all_metrics") || strings.Contains(err.Error(), ", version") {
			t.Errorf("%s: got error %v", text, err)
		}
	}
}

// TestLongPollInterval checks intervals for which a timeout may be longer than the maximum interval.
func TestLongPollInterval(t *testing.T) {
	long := flags()
	long.PollInterval = "5m"
	long.PollTimeout = "2m"
	fromFlags, err := long.config()
	if err != nil {
		t.Fatal(err)
	}
	fromFile := parse(t, minimal("    poll: {interval: 5m, timeout: 2m}\n"))
	for place, cfg := range map[string]*Config{"--poll.interval: ": fromFlags, "test.yml:4: clusters[0].poll.interval: ": fromFile} {
		if got, want := cfg.Clusters[0].Poll, (Poll{MaxPollInterval, MaxPollInterval}); got != want {
			t.Errorf("%sgot %v, want %v", place, got, want)
		}
		if len(cfg.Warnings) != 1 || !strings.HasPrefix(cfg.Warnings[0].Error(), place) {
			t.Errorf("got warnings %v, want one for %s", cfg.Warnings, place)
		}
	}
	if _, err := Parse("f.yml", []byte(minimal("    poll: {interval: 5m, timeout: 6m}\n"))); err == nil {
		t.Error("no error for a timeout that is longer than the interval")
	}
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
