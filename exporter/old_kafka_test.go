package exporter

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

func TestAutoModeThatCannotElect(t *testing.T) {
	for _, test := range []struct {
		release      string
		hasZooKeeper bool
		mode         config.Mode
		shard        config.Shard
		isReported   bool
	}{
		{"0.9", false, config.ModeAuto, config.Shard{}, true},
		{"0.9", false, config.ModeAuto, config.Shard{Index: 1, Of: 2}, false},
		{"0.9", false, config.ModeOff, config.Shard{}, false},
		{"0.9", true, config.ModeAuto, config.Shard{}, false},
		{"2.8", false, config.ModeAuto, config.Shard{}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := simulation.New(simulation.Releases[test.release])
			c.IsZooKeeperConfigured = test.hasZooKeeper
			c.CreateTopic("orders", 3, 3)
			c.Advance()
			const yaml = `{state_file: "", clusters: [{name: a, %s, rebalance: {mode: "%s", lock_path: ""}}]}`
			cfg, err := config.Parse("test.yml", fmt.Appendf(nil, yaml, c.Addresses(), test.mode))
			if err != nil {
				t.Fatal(err)
			}
			test.shard.Take(cfg)
			e, err := New(cfg, Options{Logger: quiet, Connector: c.Connector(func() {})})
			if err != nil {
				t.Fatal(err)
			}
			defer start(t, e)()
			time.Sleep(time.Second)
			s, err := e.currentWatchers()[0].PollNow(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			p := s.Problem(cluster.ProblemKey{Kind: "unconfirmed"})
			isReported := p != nil && p.Severity == cluster.SeverityWarning && p.Alert == alert.Degraded.Name && len(p.Alerts) == 1
			if isReported != test.isReported {
				t.Errorf("%+v: got %+v", test, p)
			}
		})
	}
}

func TestLagOfUnlistedGroup(t *testing.T) {
	t.Parallel()
	for release, wantsHint := range map[string]bool{"0.9": true, "2.8": false} {
		c := simulation.New(simulation.Releases[release])
		c.IsZooKeeperConfigured = false
		c.CreateTopic("orders", 3, 3)
		c.AddGroup("billing", "orders")
		c.Advance()
		e := monitor(t, c, config.Shard{}, Options{})
		err := commands.Lag(t.Context(), through(t, urlOf(t, e.Handler())), commands.LagOptions{Group: "other", Out: t.Output()})
		if !errors.Is(err, api.ErrGroupNotFound) || strings.Contains(err.Error(), "groups.watch") != wantsHint {
			t.Errorf("Kafka %s: %v", release, err)
		}
	}
}
