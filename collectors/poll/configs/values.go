package configs

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// addValues keeps the values that were read, so that the analysis can find changes. Most topics have the same ones, and
// share them to save memory.
func addValues(configs topicConfigs, reported map[string]map[string]string, source int32, exported []string) {
	// The reassignment tools set and remove the throttles, and a reassignment has its own incident.
	keys := slices.DeleteFunc(withKeys(topicKeys, exported), func(key string) bool {
		return key == cluster.LeaderSide.ListKey() || key == cluster.FollowerSide.ListKey()
	})
	shared := map[string]*cluster.ConfigValues{}
	for topic, texts := range reported {
		id := fmt.Sprintf("%q", texts)
		if shared[id] == nil {
			shared[id] = newValues(keys, texts, source)
		}
		c := configs[topic]
		c.values = shared[id]
		configs[topic] = c
	}
}

func newValues(keys []string, texts map[string]string, source int32) *cluster.ConfigValues {
	values := map[string]cluster.ConfigValue{}
	for _, key := range keys {
		text, isReported := texts[key]
		_, isInherited := texts[kafka.InheritedPrefix+key]
		switch {
		case isReported:
			values[key] = cluster.ConfigValue{Text: text, IsInherited: isInherited}
		case source == cluster.FromZooKeeper:
			values[key] = cluster.ConfigValue{IsInherited: true}
		}
	}
	return &cluster.ConfigValues{Source: source, Values: values}
}

// withKeys returns the keys, followed by those of more that they lack.
func withKeys(keys, more []string) []string {
	all := slices.Clone(keys)
	for _, key := range more {
		if !slices.Contains(all, key) {
			all = append(all, key)
		}
	}
	return all
}

// selectConfigs returns the values of some configs, or nil if there are no names.
func selectConfigs(values map[string]string, names []string) map[string]string {
	if len(names) == 0 {
		return nil
	}
	selected := map[string]string{}
	for _, name := range names {
		if value, ok := values[name]; ok {
			selected[name] = value
		}
	}
	return selected
}

// addExportedConfigs adds the values of topics.configs to the metadata, except those that have missed a refresh.
func (p *Reader) addExportedConfigs(r *round.Round, metadata *cluster.TopicMetadata) {
	cfg := r.Config
	// Each poll refreshes only one batch of topics.
	maxAge := 2*MaxAge + time.Duration(len(metadata.Topics)/configsBatch)*cfg.Poll.Interval
	unmatched := slices.Clone(cfg.Topics.Configs)
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		known := p.topics[t.Name]
		if known.exported == nil || r.Started.Sub(known.read) > maxAge {
			continue
		}
		t.Configs = known.exported
		unmatched = slices.DeleteFunc(unmatched, func(name string) bool {
			_, found := t.Configs[name]
			return found
		})
		metadata.UnmatchedConfigs = unmatched
	}
}
