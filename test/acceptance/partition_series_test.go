//go:build cluster

package acceptance

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	configuration "github.com/evenkeel/evenkeel/internal/config"
)

// Many tests compare per-partition series with the cluster, so the helpers turn them on. A test keeps evenkeel's
// default by writing the per_partition key without a value, as TestExporterPage_Dashboards does.

// withPartitionFlag adds --metrics.per-partition if evenkeel's own flags describe the cluster.
func withPartitionFlag(flags []string) []string {
	line := strings.Join(flags, " ")
	if strings.Contains(line, "--config.file") || strings.Contains(line, "per-partition") {
		return flags
	}
	if !strings.Contains(line, "--kafka.brokers") && !strings.Contains(line, "--zookeeper.servers") {
		return flags
	}
	return append(slices.Clip(flags), "--metrics.per-partition")
}

// withPartitionKey adds metrics.per_partition to the clusters of a valid configuration. Any other text stays as it
// is, so that errors have the lines that a test expects.
func withPartitionKey(text string) string {
	if _, err := configuration.Parse("", []byte(text)); err != nil || strings.Contains(text, "per_partition") {
		return text
	}
	var file struct{ Clusters []yaml.Node }
	if yaml.Unmarshal([]byte(text), &file) != nil {
		return text
	}
	lines := strings.Split(text, "\n")
	for _, cluster := range slices.Backward(file.Clusters) {
		first := cluster.Content[0]
		separator := "\n" + strings.Repeat(" ", first.Column-1)
		if cluster.Style == yaml.FlowStyle {
			separator = ", "
		}
		line := []rune(lines[first.Line-1])
		lines[first.Line-1] = string(line[:first.Column-1]) + "metrics: {per_partition: true}" + separator + string(line[first.Column-1:])
	}
	return strings.Join(lines, "\n")
}
