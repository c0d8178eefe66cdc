package kafka

import (
	"encoding/binary"
	"errors"
	"math"
)

// decoder reads the fields of a response in a flexible version. After an error, the values mean nothing.
type decoder struct {
	data []byte
	err  error
}

var errTruncated = errors.New("response is shorter than its fields")

var zeros [8]byte

func (d *decoder) take(n int) []byte {
	if n > len(d.data) {
		*d = decoder{err: errTruncated}
		return zeros[:]
	}
	field := d.data[:n]
	d.data = d.data[n:]
	return field
}

func (d *decoder) int16() int16 { return int16(binary.BigEndian.Uint16(d.take(2))) }
func (d *decoder) int32() int32 { return int32(binary.BigEndian.Uint32(d.take(4))) }
func (d *decoder) int64() int64 { return int64(binary.BigEndian.Uint64(d.take(8))) }

func (d *decoder) uvarint() int {
	value, n := binary.Uvarint(d.data)
	if n <= 0 || value > math.MaxInt32 {
		*d = decoder{err: errTruncated}
		return 0
	}
	d.data = d.data[n:]
	return int(value)
}

// length reads the length of a string or an array, which is 0 for null.
func (d *decoder) length() int { return max(d.uvarint()-1, 0) }

func (d *decoder) skipTags() {
	for n := d.uvarint(); n > 0 && d.err == nil; n-- {
		// Each field has a number, a size and its bytes.
		d.uvarint()
		d.take(d.uvarint())
	}
}
