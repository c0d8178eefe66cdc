package config

import (
	"fmt"
	"regexp"

	"github.com/prometheus/common/model"
	"go.yaml.in/yaml/v3"
)

// deprecatedKey is a key of an earlier release.
type deprecatedKey struct {
	successor string // the key beside it that takes its value; "": it has no effect
	instead   string // what users of a key without successor may want to do
}

// deprecatedKeys are the keys of earlier releases by path, without the indexes of lists.
var deprecatedKeys = map[string]deprecatedKey{
	"alerts.external_labels":                        {successor: "labels"},
	"clusters.groups.discover_from_offsets_topic":   {instead: "name the groups in watch"},
	"clusters.kafka.flavour":                        {},
	"clusters.kafka.version":                        {},
	"clusters.rebalance.broker_left":                {},
	"clusters.rebalance.cooldown":                   {},
	"clusters.rebalance.max_brokers_down":           {},
	"clusters.rebalance.max_partitions_per_minute":  {instead: "set batch_size and batch_pause"},
	"clusters.rebalance.max_reassigning":            {},
	"clusters.rebalance.max_registrations_per_hour": {},
	"clusters.rebalance.max_runs_per_hour":          {},
	"clusters.rebalance.max_under_replicated":       {},
	"clusters.rebalance.persist_for":                {successor: "settle"},
	"clusters.rebalance.ping_pong":                  {},
	"clusters.rebalance.slow_probe":                 {},
	"clusters.rebalance.threshold":                  {},
	"clusters.zookeeper.all_metrics":                {},
	"clusters.zookeeper.auth.scheme":                {},
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// currentName returns the name of a key today: that of the successor of a deprecated key. It returns false if the
// key has no effect.
func (s *source) currentName(mapping, key *yaml.Node, path string) (name string, hasEffect bool) {
	deprecated, found := deprecatedKeys[listIndex.ReplaceAllString(path, "")]
	if !found {
		return key.Value, true
	}
	if deprecated.successor != "" && valueOf(mapping, deprecated.successor) == nil {
		s.warn(key, path, "use "+deprecated.successor+" instead")
		return deprecated.successor, true
	}
	advice := "no longer used; remove it"
	if deprecated.instead != "" {
		advice += ", or " + deprecated.instead
	}
	s.warn(key, path, advice)
	return "", false
}

// warn adds a warning about a key, once for all mappings that have merged it.
func (s *source) warn(key *yaml.Node, path, advice string) {
	if s.warned[key] {
		return
	}
	s.warned[key] = true
	s.lines[path] = key.Line
	s.warnings = append(s.warnings, s.locate(errorAt(path, "%s", advice)))
}

// limitPollIntervals shortens poll intervals that only earlier releases allowed, and returns a
// warning for each.
func (c *Config) limitPollIntervals() []error {
	var warnings []error
	for i := range c.Clusters {
		poll := &c.Clusters[i].Poll
		if poll.Interval <= MaxPollInterval {
			continue
		}
		poll.Interval = MaxPollInterval
		poll.Timeout = min(poll.Timeout, MaxPollInterval)
		path := fmt.Sprintf("clusters[%d].poll.interval", i)
		warnings = append(warnings, errorAt(path, "longer than the maximum of %s, which is used instead", model.Duration(MaxPollInterval)))
	}
	return warnings
}
