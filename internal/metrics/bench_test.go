package metrics

import (
	"io"
	"strconv"
	"testing"

	"github.com/klauspost/compress/gzip"
)

// emitPage writes as many samples as a cluster with 20,000 partitions and 1,000 groups has.
func emitPage(w *Writer) {
	w.Begin(leader)
	for topic := range 5000 {
		name := "shop.events-" + strconv.Itoa(topic)
		for p := range 70 {
			w.Int(int64(topic+p)%3, name, strconv.Itoa(p))
		}
	}
}

// BenchmarkEncode compares samples that are new with those that the previous poll had.
func BenchmarkEncode(b *testing.B) {
	for name, previous := range map[string]Part{"new": {}, "unchanged": encode(b, "prod", emitPage)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				encode(b, "prod", func(w *Writer) {
					w.Reuse(previous)
					emitPage(w)
				})
			}
		})
	}
}

// BenchmarkScrape compares sending chunks with compressing the text for each scrape.
func BenchmarkScrape(b *testing.B) {
	part := encode(b, "prod", emitPage)
	b.Run("chunks", func(b *testing.B) {
		for b.Loop() {
			must(NewPage(false, order, part).WriteGzip(io.Discard))
		}
	})
	text := []byte(render(b, part))
	b.Run("compressing", func(b *testing.B) {
		for b.Loop() {
			w, err := gzip.NewWriterLevel(io.Discard, gzip.BestSpeed)
			must(err)
			_, err = w.Write(text)
			must(err)
			must(w.Close())
		}
	})
}
