package metrics

import (
	"bytes"
	"fmt"
	"io"

	"github.com/klauspost/compress/s2"
)

// WriteText writes the samples of all parts in the Prometheus text format. Families are in the given
// order, clusters in the order of parts. Families without samples are omitted.
func WriteText(w io.Writer, order []*Family, parts ...Part) error {
	return write(w, false, order, parts)
}

// WriteOpenMetrics is like WriteText, but writes the OpenMetrics format. It lacks the last line,
// "# EOF".
func WriteOpenMetrics(w io.Writer, order []*Family, parts ...Part) error {
	return write(w, true, order, parts)
}

func write(w io.Writer, openMetrics bool, order []*Family, parts []Part) error {
	segments := make(map[string][]segment, len(order)) // by family
	for _, part := range parts {
		for _, s := range part.segments {
			segments[s.family.Name] = append(segments[s.family.Name], s)
		}
	}
	samples := s2.NewReader(nil, s2.ReaderMaxBlockSize(chunkSize))
	buffer := make([]byte, 32<<10)
	for _, f := range order {
		if len(segments[f.Name]) == 0 {
			continue
		}
		if _, err := io.WriteString(w, header(f, openMetrics)); err != nil {
			return fmt.Errorf("write metrics: %w", err)
		}
		for _, s := range segments[f.Name] {
			samples.Reset(bytes.NewReader(s.compressed))
			if _, err := io.CopyBuffer(w, samples, buffer); err != nil {
				return fmt.Errorf("write metrics: %w", err)
			}
		}
	}
	return nil
}
