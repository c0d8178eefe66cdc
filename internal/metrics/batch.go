package metrics

import (
	"encoding/binary"
	"hash/maphash"
	"math"
)

// batchSize is the number of samples in a chunk. Fewer would compress worse, and more would change more often.
const batchSize = 2048

// batch holds consecutive samples of a family, in a tenth of the size of their text. Most batches are the same as in
// the previous poll. Their hash shows that before any text is written; BenchmarkEncode measures what that saves.
//
// For each label, a sample has a 0 if the value is that of the previous sample, and else its length plus 1 and its
// bytes. The eight bytes of the sample's value follow.
type batch struct {
	data    []byte
	samples int
	last    []string // label values of the previous sample
}

// reset empties the batch, for samples with a number of labels.
func (b *batch) reset(labels int) {
	b.data = b.data[:0]
	b.samples = 0
	b.last = append(b.last[:0], make([]string, labels)...)
}

func (b *batch) add(v float64, labelValues []string) {
	data := b.data
	for i, label := range labelValues {
		if label == b.last[i] {
			data = append(data, 0)
			continue
		}
		b.last[i] = label
		data = binary.AppendUvarint(data, uint64(len(label)+1))
		data = append(data, label...)
	}
	b.data = binary.LittleEndian.AppendUint64(data, math.Float64bits(v))
	b.samples++
}

var seed = maphash.MakeSeed()

// hash identifies the text of the samples in a format.
func (b *batch) hash(format lineFormat) uint64 {
	var h maphash.Hash
	h.SetSeed(seed)
	for _, text := range format {
		h.WriteString(text)
	}
	h.Write(b.data)
	return h.Sum64()
}

// all yields the value and the escaped label values of each sample. The label values are valid until the next sample.
func (b *batch) all(yield func(float64, [][]byte) bool) {
	escaped := make([][]byte, len(b.last))
	for data := b.data; len(data) > 0; data = data[8:] {
		for i := range escaped {
			length, n := binary.Uvarint(data)
			data = data[n:]
			if length > 0 {
				escaped[i] = appendLabelValue(escaped[i][:0], data[:length-1])
				data = data[length-1:]
			}
		}
		if !yield(math.Float64frombits(binary.LittleEndian.Uint64(data)), escaped) {
			return
		}
	}
}
