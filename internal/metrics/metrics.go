// Package metrics declares metric families and encodes them in the Prometheus text format or in
// OpenMetrics. The samples of a snapshot are kept compressed as a scrape sends them, and compressed again only where
// they differ from those of the previous snapshot.
package metrics

import (
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

// ClusterLabel is the first label of every sample.
const ClusterLabel = "kafka_cluster"

// Type is the type of a metric family in the text format.
type Type string

// Metric types.
const (
	Gauge         Type = "gauge"
	Counter       Type = "counter"
	HistogramType Type = "histogram" // see Writer.Histogram
)

// Family declares a metric family. It must not be changed after its first use.
type Family struct {
	Name   string
	Help   string // one sentence
	Type   Type
	Labels []string // without kafka_cluster
	// IsMinimal is true for the families of a collector that metrics.minimal keeps.
	IsMinimal bool

	describe sync.Once
	desc     *prometheus.Desc
}

// NewFamily declares a metric: a counter if its name ends in _total, and else a gauge.
func NewFamily(name, help string, labels ...string) *Family {
	f := &Family{Name: name, Help: help, Type: Gauge, Labels: labels}
	if strings.HasSuffix(name, "_total") {
		f.Type = Counter
	}
	return f
}

// Desc describes the family to a prometheus.Registry.
func (f *Family) Desc() *prometheus.Desc {
	f.describe.Do(func() { f.desc = prometheus.NewDesc(f.Name, f.Help, f.Labels, nil) })
	return f.desc
}

// Sample returns a sample for a prometheus.Registry. Unlike for a Writer, the labels must include
// kafka_cluster if the metric has it.
func (f *Family) Sample(v float64, labels ...string) prometheus.Metric {
	valueType := prometheus.GaugeValue
	if f.Type == Counter {
		valueType = prometheus.CounterValue
	}
	return prometheus.MustNewConstMetric(f.Desc(), valueType, v, labels...)
}
