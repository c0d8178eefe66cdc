package metrics

import (
	"fmt"
	"hash/crc32"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// header returns the lines HELP and TYPE. Only these differ between the formats.
func header(f *Family, openMetrics bool) string {
	name := f.Name
	kind := f.Type
	help := escapedInText.Replace(f.Help)
	if openMetrics {
		name = strings.TrimSuffix(name, "_total")
		help = escapedInQuotes.Replace(f.Help)
	}
	if openMetrics && kind == Untyped {
		kind = "unknown"
	}
	return "# HELP " + name + " " + help + "\n# TYPE " + name + " " + string(kind) + "\n"
}

var (
	escapedInText   = strings.NewReplacer(`\`, `\\`, "\n", `\n`)
	escapedInQuotes = strings.NewReplacer(`\`, `\\`, "\n", `\n`, `"`, `\"`)
)

// lineFormat is the constant text of a family's lines. An element precedes each label value, and the last one precedes
// the sample value.
type lineFormat []string

// newLineFormat returns the format of a family with kafka_cluster and those of labels that it does not have itself.
func newLineFormat(f *Family, cluster string, labels map[string]string) (format lineFormat) {
	open := f.Name + "{" + ClusterLabel + `="` + escapedInQuotes.Replace(labelValue(cluster)) + `"`
	for _, label := range slices.Sorted(maps.Keys(labels)) {
		if !slices.Contains(f.Labels, label) {
			open += "," + label + `="` + escapedInQuotes.Replace(labelValue(labels[label])) + `"`
		}
	}
	for _, label := range f.Labels {
		format = append(format, open+","+label+`="`)
		open = `"`
	}
	return append(format, open+"} ")
}

// appendSeries appends a line up to its sample value.
func (f lineFormat) appendSeries(b []byte, escaped [][]byte) []byte {
	for i, value := range escaped {
		b = append(b, f[i]...)
		b = append(b, value...)
	}
	return append(b, f[len(escaped)]...)
}

// appendLabelValue appends a label value as it stands between the quotes.
func appendLabelValue(b, value []byte) []byte {
	special := func(c byte) bool { return c == '\\' || c == '"' || c == '\n' || c >= utf8.RuneSelf }
	if len(value) <= MaxLabelValue && !slices.ContainsFunc(value, special) {
		return append(b, value...)
	}
	return append(b, escapedInQuotes.Replace(labelValue(string(value)))...)
}

// MaxLabelValue is the maximum length of a label value in bytes. A name of 32 KB, which Kafka
// allows for groups, would be repeated in every sample.
const MaxLabelValue = 1000

// labelValue returns s as it is exported: in valid UTF-8, because Prometheus would reject the
// whole scrape, and if it is too long with a checksum instead of its end.
func labelValue(s string) string {
	if len(s) > MaxLabelValue {
		sum := fmt.Sprintf("...%08x", crc32.ChecksumIEEE([]byte(s)))
		s = strings.ToValidUTF8(s[:MaxLabelValue-len(sum)], "") + sum
	}
	return strings.ToValidUTF8(s, "\uFFFD")
}

// appendFloat appends v. Integers such as timestamps and sizes are formatted as such, which
// is shorter and faster.
func appendFloat(b []byte, v float64) []byte {
	const exact = 1 << 53 // all integers up to here are exact
	if v == math.Trunc(v) && math.Abs(v) <= exact {
		return strconv.AppendInt(b, int64(v), 10)
	}
	return strconv.AppendFloat(b, v, 'g', -1, 64)
}

// Itoa returns n in decimal, for label values. It does not allocate for small non-negative
// numbers.
func Itoa(n int) string {
	if 0 <= n && n < len(decimals) {
		return decimals[n]
	}
	return strconv.Itoa(n)
}

var decimals = func() (table [4096]string) {
	for n := range table {
		table[n] = strconv.Itoa(n)
	}
	return table
}()
