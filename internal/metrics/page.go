package metrics

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"

	"github.com/klauspost/compress/flate"
)

// Page is the answer to a scrape.
type Page struct {
	chunks []chunk
}

// NewPage returns a page with the samples of all parts, in the Prometheus text format or in OpenMetrics without the
// last line, "# EOF". Families are in the given order, clusters in the order of parts. Families without samples are
// omitted.
func NewPage(openMetrics bool, order []*Family, parts ...Part) *Page {
	byFamily := make(map[string][]chunk, len(order))
	for _, part := range parts {
		for _, s := range part.segments {
			byFamily[s.family.Name] = append(byFamily[s.family.Name], s.chunk)
		}
	}
	p := &Page{}
	for _, f := range order {
		if len(byFamily[f.Name]) > 0 {
			p.Append([]byte(header(f, openMetrics)))
			p.chunks = append(p.chunks, byFamily[f.Name]...)
		}
	}
	return p
}

// Append adds text to the end of the page.
func (p *Page) Append(text []byte) {
	p.chunks = append(p.chunks, chunkOf(text))
}

// chunk is a piece of a page, compressed by itself with DEFLATE. It ends at the end of a byte, and does not end the
// stream. So chunks can be sent one after the other as a single gzip file, which a scrape need not compress again.
// BenchmarkScrape measures what that saves. A gzip file for each chunk would be simpler, but curl reads only the first.
type chunk struct {
	deflated []byte
	size     int    // of the text
	crc      uint32 // of the text
}

// minCompressed is the size below which a text is stored as it is. Each scrape has the headers of all families, and
// compressing them would take most of its time.
const minCompressed = 1024

// chunkOf makes a chunk of a short text, without the memory of a compressor.
func chunkOf(text []byte) chunk {
	var out bytes.Buffer
	if n := len(text); n < minCompressed {
		// A stored block has its type, its length, and the complement of the length.
		out.Write([]byte{0, byte(n), byte(n >> 8), ^byte(n), ^byte(n >> 8)})
		out.Write(text)
		// An empty block makes a reader return the text without waiting for more.
		out.Write([]byte{0, 0, 0, 0xff, 0xff})
	} else {
		must(flate.StatelessDeflate(&out, text, false, nil))
	}
	return chunk{deflated: out.Bytes(), size: len(text), crc: crc32.ChecksumIEEE(text)}
}

// must panics on an error that cannot happen: the level of compression is valid, and writes to a buffer do not fail.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// WriteText writes the page uncompressed.
func (p *Page) WriteText(w io.Writer) error {
	text := flate.NewReader(nil)
	buffer := make([]byte, 32<<10)
	for _, c := range p.chunks {
		must(text.(flate.Resetter).Reset(bytes.NewReader(c.deflated), nil))
		if _, err := io.CopyBuffer(w, io.LimitReader(text, int64(c.size)), buffer); err != nil {
			return err
		}
	}
	return nil
}

// WriteGzip writes the page as a file in the format of RFC 1952, which takes less time than WriteText.
func (p *Page) WriteGzip(w io.Writer) error {
	const (
		header    = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff" // no name, time or operating system
		lastBlock = "\x01\x00\x00\xff\xff"                     // empty
	)
	if _, err := io.WriteString(w, header); err != nil {
		return err
	}
	var crc, size uint32
	for _, c := range p.chunks {
		if _, err := w.Write(c.deflated); err != nil {
			return err
		}
		crc = shiftCRC(crc, c.size) ^ c.crc
		size += uint32(c.size)
	}
	end := binary.LittleEndian.AppendUint32([]byte(lastBlock), crc)
	_, err := w.Write(binary.LittleEndian.AppendUint32(end, size))
	return err
}

// shiftCRC returns what a text contributes to the checksum of a longer one, in which n bytes follow it. A checksum is a
// polynomial, and each byte multiplies it by x⁸.
func shiftCRC(crc uint32, n int) uint32 {
	for factor := uint32(1 << (31 - 8)); n > 0; n /= 2 {
		if n%2 == 1 {
			crc = multiplyCRC(crc, factor)
		}
		factor = multiplyCRC(factor, factor)
	}
	return crc
}

// multiplyCRC multiplies modulo the polynomial of CRC-32. The highest bit is the coefficient of x⁰.
func multiplyCRC(a, b uint32) (product uint32) {
	for ; a != 0; a <<= 1 {
		product ^= b * (a >> 31)
		b = b>>1 ^ crc32.IEEE*(b&1)
	}
	return product
}
