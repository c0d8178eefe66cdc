package zookeeper

import (
	"fmt"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// partitionList returns the JSON of n partitions.
func partitionList(n int) []string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf(`"%d":[%d,%d]`, i, i%2, 1-i%2)
	}
	return list
}

// BenchmarkRegistry reads 2,000 partitions in 100 topics from a fake server in the same
// process.
func BenchmarkRegistry(b *testing.B) {
	z, s := newKafka(b)
	z.remove("/kafka/brokers/topics/t")
	const (
		topics     = 100
		partitions = 20
	)
	for i := range topics {
		name := fmt.Sprintf("topic-%d", i)
		z.set("/kafka/brokers/topics/"+name, `{"version":1,"partitions":{`+strings.Join(partitionList(partitions), ",")+`}}`)
		for p := range partitions {
			z.set(statePath(name, p), state01)
		}
	}
	b.ReportAllocs()
	for b.Loop() {
		got := readRegistry(b.Context(), s)
		if metadata, ok := got.Metadata.Get(); !ok || len(metadata.Topics) != topics {
			b.Fatalf("%+v", got)
		}
	}
}

// BenchmarkParse parses the state of a partition and a twentieth of a topic with 20
// partitions.
func BenchmarkParse(b *testing.B) {
	topic := []byte(`{"version":1,"partitions":{` + strings.Join(partitionList(20), ",") + `}}`)
	state := []byte(state01)
	for i := 0; b.Loop(); i++ {
		var p cluster.Partition
		if err := parseState(state).apply(&p); err != nil {
			b.Fatal(err)
		}
		if i%20 == 0 {
			if _, _, err := parseTopic(topic); err != nil {
				b.Fatal(err)
			}
		}
	}
}
