package metrics

import (
	"strconv"
	"strings"
	"testing"
)

func TestEncodePanic(t *testing.T) {
	for name, emit := range map[string]func(*Writer){
		"panic": func(w *Writer) {
			emitSmall(w)
			panic("index out of range")
		},
		"label value missing": func(w *Writer) {
			w.Begin(leader)
			w.Int(1, "t")
		},
		"too many label values": func(w *Writer) {
			w.Begin(leader)
			w.Float(1, "t", "0", "x")
		},
	} {
		part, _, err := NewEncoder().Encode("prod", nil, nil, emit)
		if err == nil || !strings.Contains(err.Error(), "TestEncodePanic") || len(part.segments) != 0 {
			t.Errorf("%s: got error %v and %d segments, want an error with the stack", name, err, len(part.segments))
		}
	}
}

func TestEncoderReuse(t *testing.T) {
	encoder := NewEncoder()
	large, _, err := encoder.Encode("large", nil, nil, emitLarge)
	if err != nil {
		t.Fatal(err)
	}
	before := render(t, large)
	small, _, err := encoder.Encode("prod", nil, nil, emitSmall)
	if err != nil {
		t.Fatal(err)
	}
	if got := render(t, small); got != smallText {
		t.Errorf("second part: got\n%s", got)
	}
	if got := render(t, large); got != before {
		t.Error("the second Encode modified the first part")
	}
	if _, _, err := encoder.Encode("prod", nil, nil, func(w *Writer) { w.Int(1) }); err == nil {
		t.Error("no error for a sample before Begin")
	}
}

func TestLongLinesEndChunksEarly(t *testing.T) {
	part := encode(t, "prod", func(w *Writer) {
		w.Begin(leader)
		for range batchSize {
			w.Int(1, strings.Repeat("t", MaxLabelValue), "0")
		}
	})
	lines := strings.Count(render(t, part), "} 1\n")
	if len(part.segments) < 2 || part.Samples() != batchSize || lines != batchSize {
		t.Errorf("got %d segments with %d samples and %d lines", len(part.segments), part.Samples(), lines)
	}
}

// TestSamplesDoNotAllocate checks that the variadic label values do not escape.
func TestSamplesDoNotAllocate(t *testing.T) {
	var partitions []string
	for p := range 4000 {
		partitions = append(partitions, strconv.Itoa(p))
	}
	encoder := NewEncoder()
	emitOf := func(samples int) func(*Writer) {
		return func(w *Writer) {
			w.Begin(leader)
			for p := range samples {
				w.Int(int64(p), "topic", partitions[p])
				w.Float(float64(p)/3, "topic", partitions[p])
				w.Bool(p%2 == 0, "topic", partitions[p])
			}
		}
	}
	allocations := func(samples int) float64 {
		emit := emitOf(samples)
		return testing.AllocsPerRun(10, func() {
			if _, _, err := encoder.Encode("prod", nil, nil, emit); err != nil {
				t.Fatal(err)
			}
		})
	}
	few := allocations(10)
	many := allocations(4000)
	if many > few+100 { // compression needs a few for each block
		t.Errorf("got %v allocations for 30 samples, %v for 12000", few, many)
	}
}
