package config

import "testing"

func TestDigest(t *testing.T) {
	digest := func(keys string) string {
		t.Helper()
		cfg, err := Parse("test.yml", []byte("clusters: [{name: a, "+keys+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		return cfg.Clusters[0].Digest()
	}
	const brokers = `kafka: {brokers: ["k:9092"]}, `
	seen := map[string]string{}
	for _, keys := range []string{
		brokers,
		brokers + "labels: {a: b, c: d, e: f, g: h}",
		brokers + "groups: {include: a}",
		brokers + "groups: {include: b}",
		brokers + "groups: {exclude: b}",
		brokers + "groups: {objectives: [{match: a, max_lag: 1m}]}",
		brokers + "groups: {objectives: [{match: a, max_lag: 2m}]}",
		brokers + "owners: [{name: o, groups: ^a}]",
		brokers + "rebalance: {mode: auto, windows: [{cron: '0 2 * * *', duration: 1h}]}",
		brokers + "rebalance: {mode: auto, windows: [{cron: '0 3 * * *', duration: 1h}]}",
		`kafka: {brokers: ["k:9092"], skip_log_dirs: true}`,
		`kafka: {brokers: ["k:9092"], sasl: {mechanism: PLAIN, username: u, password: one, networks: [10.0.0.0/8]}}`,
		`kafka: {brokers: ["k:9092"], sasl: {mechanism: PLAIN, username: u, password: two, networks: [10.0.0.0/8]}}`,
	} {
		got := digest(keys)
		if got != digest(keys) {
			t.Errorf("%s: the digest changes", keys)
		}
		if other, found := seen[got]; found {
			t.Errorf("%s has the same digest as %s", keys, other)
		}
		seen[got] = keys
	}
}

// If the digest changes, the commands of one release no longer ask a running instance of another.
func TestReleasedDigest(t *testing.T) {
	cfg, err := Parse("test.yml", []byte(`
clusters:
  - name: a
    kafka: {brokers: ["k:9092"]}
    zookeeper: {servers: ["z:2181"]}
    groups: {objectives: [{match: a, max_lag: 1m}]}
    topics: {objectives: [{match: a, max_silence: 1h}]}
    owners: [{name: o, groups: ^a}]
    risks: {accept: [{kind: rack_loss}]}
    rebalance: {mode: auto, windows: [{cron: "0 2 * * *", duration: 1h}]}
alerts: {overrides: {KafkaBrokerDown: {for: 5m}}}
`))
	if err != nil {
		t.Fatal(err)
	}
	const want = "182d131fb0fabf6c743462ee6fda42d0e4332b0d2b1908e4f5212b917b3e4144"
	if got := cfg.Clusters[0].Digest(); got != want {
		t.Errorf("got %s, want %s as in the last release, whose commands compare it", got, want)
	}
}
