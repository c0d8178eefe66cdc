package metrics

import (
	"bytes"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

var (
	leader = &Family{
		Name: "kafka_topic_partition_leader", Type: Gauge, Labels: []string{"topic", "partition"},
		Help: "Broker id of the leader.",
	}
	shrinks = &Family{
		Name: "kafka_isr_shrinks_total", Type: Counter, Labels: []string{"broker"},
		Help: "Replicas that left an ISR.",
	}
	brokers = &Family{Name: "kafka_brokers", Type: Gauge, Help: "Brokers that are up."}
	mntr    = &Family{
		Name: "zk_some_line", Type: Counter, Labels: []string{"zk_server"},
		Help: "The line \"some_line\" of mntr,\nas printed by C:\\zookeeper.",
	}
	order = []*Family{brokers, leader, shrinks, mntr}
)

// encode returns the encoded samples.
func encode(t testing.TB, cluster string, emit func(*Writer)) Part {
	t.Helper()
	part, _, err := NewEncoder().Encode(cluster, nil, nil, emit)
	if err != nil {
		t.Fatal(err)
	}
	return part
}

// emitSmall writes one or two samples of every family.
func emitSmall(w *Writer) {
	w.Begin(mntr)
	w.Float(0.25, "zk1:2181")
	w.Begin(brokers)
	w.Int(3)
	w.Begin(shrinks)
	w.Int(7, "1")
	w.Int(0, "2")
	w.Begin(leader)
	w.Int(1, "t", strconv.Itoa(0))
	w.Int(-1, "t", strconv.Itoa(1))
}

// emitLarge writes families of very different sizes.
func emitLarge(w *Writer) {
	random := rand.New(rand.NewPCG(3, 4))
	w.Begin(leader)
	for topic := range 20 {
		name := "topic-" + strconv.Itoa(topic)
		for p := range 200 {
			w.Int(random.Int64(), name, strconv.Itoa(p))
		}
	}
	w.Begin(brokers)
	w.Int(9)
	w.Begin(mntr)
	w.Int(1, "zk1:2181")
}

// render returns the samples in the text format.
func render(t testing.TB, parts ...Part) string {
	t.Helper()
	var out bytes.Buffer
	if err := NewPage(false, order, parts...).WriteText(&out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// parse parses a page in the text format with Prometheus' parser.
func parse(t testing.TB, text string) map[string]*dto.MetricFamily {
	t.Helper()
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text))
	if err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	return families
}
