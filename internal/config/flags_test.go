package config

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

// typed are the flags that a user may type. ZooKeeper has a value by default.
type typed struct{ Brokers, ZooKeeper, ClusterName, PollInterval, PollTimeout, RebalanceMode string }

func (f typed) config() (*Config, error) {
	return FromFlags(
		Flag{Name: "kafka.brokers", Key: "kafka.brokers", Text: f.Brokers},
		Flag{Name: "zookeeper.servers", Key: "zookeeper.servers", Text: f.ZooKeeper},
		Flag{Name: "cluster.name", Key: "name", Text: f.ClusterName},
		Flag{Name: "poll.interval", Key: "poll.interval", Text: f.PollInterval},
		Flag{Name: "poll.timeout", Key: "poll.timeout", Text: f.PollTimeout},
		Flag{Name: "rebalance.mode", Key: "rebalance.mode", Text: f.RebalanceMode},
	)
}

// flags returns those of a user who gave the ensemble alone.
func flags() typed { return typed{ZooKeeper: "zk1:2181,zk2:2181,zk3:2181"} }

func TestFlagsSayWhatTheFileSays(t *testing.T) {
	f := flags()
	f.ClusterName = "prod"
	f.Brokers = "k1:9092, k2:9092"
	got, err := f.config()
	if err != nil {
		t.Fatal(err)
	}
	if want := load(t, "same_without_defaults"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestFlags(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*typed)
		is     func(Cluster) bool
	}{
		"no brokers":   {func(*typed) {}, func(c Cluster) bool { return c.Kafka.Brokers == nil && c.Name == "default" }},
		"no chroot":    {func(*typed) {}, func(c Cluster) bool { return c.ZooKeeper.Chroot == "" && len(c.ZooKeeper.Servers) == 3 }},
		"root":         {func(f *typed) { f.ZooKeeper += "/" }, func(c Cluster) bool { return c.ZooKeeper.Chroot == "" }},
		"chroot":       {func(f *typed) { f.ZooKeeper += "/a/b" }, func(c Cluster) bool { return c.ZooKeeper.Chroot == "/a/b" }},
		"no variables": {func(f *typed) { f.ZooKeeper += "/${a}" }, func(c Cluster) bool { return c.ZooKeeper.Chroot == "/${a}" }},
		"number":       {func(f *typed) { f.ClusterName = "007" }, func(c Cluster) bool { return c.Name == "007" }},
		"word of YAML": {func(f *typed) { f.ClusterName = "null" }, func(c Cluster) bool { return c.Name == "null" }},
		"IPv6":         {func(f *typed) { f.Brokers = "[::1]:9092" }, func(c Cluster) bool { return c.Kafka.Brokers[0] == "[::1]:9092" }},
		"short timeout": {
			func(f *typed) {
				f.PollInterval = "5s"
				f.PollTimeout = ""
			},
			func(c Cluster) bool { return c.Poll.Timeout == 5*time.Second },
		},
		"usual timeout": {func(f *typed) { f.PollTimeout = "" }, func(c Cluster) bool { return c.Poll.Timeout == 10*time.Second }},
		"quick polls": {
			func(f *typed) {
				f.PollInterval = "200ms"
				f.PollTimeout = ""
			},
			func(c Cluster) bool { return c.Poll == Poll{200 * time.Millisecond, 10 * time.Second} },
		},
		"odd interval": {
			func(f *typed) { f.PollInterval = "50s1us" },
			func(c Cluster) bool { return c.Poll.Interval == 50*time.Second+time.Microsecond },
		},
		"no ensemble": {
			func(f *typed) {
				f.ZooKeeper = ""
				f.Brokers = "k1:9092"
			},
			func(c Cluster) bool { return c.ZooKeeper == nil && c.Kafka.Brokers[0] == "k1:9092" },
		},
		"no mode": {func(f *typed) { f.RebalanceMode = "" }, func(c Cluster) bool { return c.Rebalance.Mode == ModeOff }},
	} {
		t.Run(name, func(t *testing.T) {
			f := flags()
			tc.change(&f)
			cfg, err := f.config()
			if err != nil {
				t.Fatal(err)
			}
			if len(cfg.Clusters) != 1 || !tc.is(cfg.Clusters[0]) {
				t.Errorf("%+v: got %+v", f, cfg)
			}
		})
	}
}

func TestInvalidFlags(t *testing.T) {
	for _, tc := range []struct {
		flag   string
		change func(*typed)
	}{
		{"--kafka.brokers", func(f *typed) { f.ZooKeeper = "" }},
		{"--kafka.brokers", func(f *typed) { f.ZooKeeper = " " }},
		{"--zookeeper.servers", func(f *typed) { f.ZooKeeper = "/kafka" }},
		{"--zookeeper.servers", func(f *typed) { f.ZooKeeper = "zk1" }},
		{"--zookeeper.servers", func(f *typed) { f.ZooKeeper = "zk1:2181,zk1:2181" }},
		{"--zookeeper.servers", func(f *typed) { f.ZooKeeper = "a:1/k//" }},
		{"--kafka.brokers", func(f *typed) { f.Brokers = "k1:x" }},
		{"--cluster.name", func(f *typed) { f.ClusterName = "a\nb" }},
		{"--poll.interval", func(f *typed) { f.PollInterval = "0s" }},
		{"--poll.interval", func(f *typed) { f.PollInterval = "-1s" }},
		{"--poll.interval", func(f *typed) { f.PollInterval = "61s" }},
		{"--poll.timeout", func(f *typed) { f.PollTimeout = "-1s" }},
		{"--poll.timeout", func(f *typed) {
			f.PollInterval = "5s"
			f.PollTimeout = "10s"
		}},
		{"--rebalance.mode", func(f *typed) { f.RebalanceMode = "always" }},
		{"--cluster.name", func(f *typed) { f.ClusterName = "caf\xe9" }},
	} {
		f := flags()
		tc.change(&f)
		if _, err := f.config(); err == nil || !strings.HasPrefix(err.Error(), tc.flag) {
			t.Errorf("%+v: got error %v, want one for %s", f, err, tc.flag)
		}
	}
}
