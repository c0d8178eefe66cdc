package metrics

import (
	"fmt"
	"runtime/debug"
	"sync"
)

// Encoder encodes the samples of any number of clusters, one at a time, because it has large buffers.
type Encoder struct {
	mu sync.Mutex
	w  Writer
}

// NewEncoder returns an Encoder.
func NewEncoder() *Encoder {
	e := &Encoder{w: Writer{compressor: newCompressor()}}
	e.w.reset()
	return e
}

// Sample is an encoded sample, without the label kafka_cluster.
type Sample struct {
	Family *Family
	Value  float64
	Labels []string // label values in the order of Family.Labels, in valid UTF-8
}

// Encode calls emit with a Writer and returns the encoded samples, each with the label
// kafka_cluster and those of labels that the family does not have itself. It also returns the samples
// of all families for which wanted returns true, without these labels; wanted may be nil. If emit panics,
// Encode returns an error with the stack and no metrics, because partial ones would be misleading.
func (e *Encoder) Encode(cluster string, labels map[string]string, wanted func(name string) bool, emit func(*Writer)) (part Part, samples []Sample, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	defer e.w.reset()
	e.w.cluster = cluster
	e.w.labels = labels
	e.w.wanted = wanted
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v\n%s", v, debug.Stack())
		}
	}()
	emit(&e.w)
	e.w.flush()
	return Part{segments: e.w.segments}, e.w.collected, nil
}

// segment contains consecutive samples of one family of one cluster.
type segment struct {
	family *Family
	hash   uint64 // of the batch; 0 for a histogram
	chunk  chunk
}

// Part contains the encoded samples of one cluster. It is immutable. The zero value is
// empty.
type Part struct {
	segments []segment
}
