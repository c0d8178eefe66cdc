package configs

import (
	"fmt"
	"slices"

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
