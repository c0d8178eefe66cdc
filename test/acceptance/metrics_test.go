//go:build cluster

package acceptance

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// samples has the values of one scrape by series, without the label kafka_cluster:
// `kafka_broker_up{broker="0"}`.
type samples struct {
	at     time.Time
	took   time.Duration
	values map[string]float64
	names  map[string]bool // names of metrics that have samples
}

func (p *program) scrape() (samples, error) { return p.scrapeOf(p.cluster) }

// scrapeOf scrapes the metrics of one of several clusters.
func (p *program) scrapeOf(cluster string) (samples, error) {
	started := time.Now()
	text, err := p.get("/metrics")
	s := samples{at: started, took: time.Since(started), values: map[string]float64{}, names: map[string]bool{}}
	if err != nil {
		return s, err
	}
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text))
	if err != nil {
		return s, fmt.Errorf("the exposition does not parse: %w", err)
	}
	for name, family := range families {
		for _, m := range family.Metric {
			var labels []string
			other := false
			for _, l := range m.Label {
				if l.GetName() != "kafka_cluster" {
					labels = append(labels, fmt.Sprintf("%s=%q", l.GetName(), l.GetValue()))
				} else {
					other = cluster != "" && l.GetValue() != cluster
				}
			}
			if other {
				continue
			}
			sort.Strings(labels)
			key := name
			if len(labels) > 0 {
				key += "{" + strings.Join(labels, ",") + "}"
			}
			s.names[name] = true
			s.values[key] = m.GetGauge().GetValue() + m.GetCounter().GetValue() + m.GetUntyped().GetValue()
		}
	}
	return s, nil
}

// missing returns an error that lists all unmet expectations. See program.waitForMetrics for the
// syntax.
func (s samples) missing(want ...string) error {
	var wrong []string
	for _, w := range want {
		if series, absent := strings.CutPrefix(w, "!"); absent {
			if strings.Contains(series[strings.LastIndexByte(series, '}')+1:], " ") {
				panic(w + ": what must be absent has no value")
			}
			if v, there := s.values[series]; there {
				wrong = append(wrong, fmt.Sprintf("%s is %v, want none", series, v))
			} else if s.names[series] {
				wrong = append(wrong, fmt.Sprintf("%s has samples, want none", series))
			}
			continue
		}
		i := strings.LastIndexByte(w, ' ')
		text, more := strings.CutPrefix(w[i+1:], ">")
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			panic(err)
		}
		series := w[:i]
		if got, there := s.values[series]; !there {
			wrong = append(wrong, series+" is absent, want "+w[i+1:])
		} else if got != value && !more || more && got <= value {
			wrong = append(wrong, fmt.Sprintf("%s is %v, want %s", series, got, w[i+1:]))
		}
	}
	if len(wrong) == 0 {
		return nil
	}
	return fmt.Errorf("%s", strings.Join(wrong, "; "))
}

// timingMetrics are metrics that differ between polls.
var timingMetrics = []string{
	"kafka_problem_start_timestamp_seconds", "kafka_problem_diagnosis_timestamp_seconds", "kafka_broker_messages_in_per_second",
	"kafka_broker_response_seconds", "kafka_consumergroup_lag_seconds", "kafka_consumergroup_max_lag_seconds", "kafka_consumergroup_status",
	"kafka_consumergroup_expected_loss_timestamp_seconds", "kafka_consumergroup_expected_catch_up_timestamp_seconds",
	"kafka_consumergroup_topic_lag_seconds", "kafka_consumergroup_expected_alert_timestamp_seconds",
	"kafka_broker_log_dir_size_bytes", "kafka_broker_log_dir_usable_bytes", "kafka_topic_size_bytes", "kafka_topic_message_size_bytes",
	"kafka_consumergroup_active_lag_seconds", "kafka_consumergroup_lag_ignored", "kafka_broker_start_timestamp_seconds",
}

// verdictMetrics say what is wrong with Kafka, ZooKeeper or evenkeel, so any fault may change them.
var verdictMetrics = []string{
	"kafka_cluster_health", "kafka_problem_timestamp_seconds", "kafka_problem_figure", "kafka_metadata_server_state",
	"kafka_stuck_consumergroups", "kafka_alerts", "kafka_alert_firing", "kafka_alert_info",
}

// differences returns the series with a metric name prefix that differ between two samples.
func (s samples) differences(other samples, prefix string) (moved []string) {
	family := func(series string) string {
		name, _, _ := strings.Cut(series, "{")
		return name
	}
	ignored := slices.Concat(timingMetrics, verdictMetrics)
	for _, both := range [][2]samples{{s, other}, {other, s}} {
		for series, value := range both[0].values {
			is, there := both[1].values[series]
			if strings.HasPrefix(series, prefix) && !slices.Contains(ignored, family(series)) && (!there || is != value) {
				moved = append(moved, series)
			}
		}
	}
	slices.Sort(moved)
	return slices.Compact(moved)
}

func toDuration(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// pollTime returns when the poll of a sample began and ended.
func pollTime(s samples) (started, ended time.Time) {
	ended = time.UnixMilli(int64(s.values["evenkeel_poll_timestamp_seconds"]*1000 + 0.5))
	return ended.Add(-toDuration(s.values["evenkeel_poll_duration_seconds"])), ended
}

// increasedBy returns the expected sample of a counter that has increased by n.
func (s samples) increasedBy(series string, n int) string {
	return fmt.Sprintf("%s %v", series, s.values[series]+float64(n))
}

// absent returns the expectation that the series of a sample is absent.
func absent(want string) string { return "!" + want[:strings.LastIndexByte(want, ' ')] }

// partitionSample returns a sample of a partition of topic "test".
func partitionSample(name string, partition, value int) string {
	return fmt.Sprintf(`%s{partition="%d",topic="test"} %d`, name, partition, value)
}

// noStalls returns the sample of a follower that has never held back a high watermark.
func noStalls(broker int) string {
	return fmt.Sprintf(`kafka_replication_stalls_total{broker="%d"} 0`, broker)
}
