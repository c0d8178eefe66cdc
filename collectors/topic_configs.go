package collectors

import (
	"math"
	"strconv"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/metrics"
)

var topicConfigMetric = eachTopic.samples("kafka_topic_config",
	"Value of a numeric topic config. Only for the configs in topics.configs (--topic.config).",
	[]string{"config"},
	func(v *view, w *metrics.Writer, t *cluster.Topic) {
		for _, name := range v.exposition.cfg.Topics.Configs {
			if n, isNumber := parseConfigNumber(t.Configs[name]); isNumber {
				w.Float(n, t.Name, name)
			}
		}
	})

var topicConfigInfoMetric = eachTopic.samples("kafka_topic_config_info",
	"Value of a topic config that is not a number. Only for the configs in topics.configs (--topic.config). Absent if it is empty or sensitive. Always 1.",
	[]string{"config", "value"},
	func(v *view, w *metrics.Writer, t *cluster.Topic) {
		for _, name := range v.exposition.cfg.Topics.Configs {
			value := t.Configs[name]
			if _, isNumber := parseConfigNumber(value); !isNumber && value != "" {
				w.Int(1, t.Name, name, value)
			}
		}
	})

// parseConfigNumber parses a finite number. Words such as "nan" are text.
func parseConfigNumber(text string) (n float64, isNumber bool) {
	n, err := strconv.ParseFloat(text, 64)
	return n, err == nil && !math.IsNaN(n) && !math.IsInf(n, 0)
}
