// Package encodings writes large documents without holding their text in memory.
package encodings

import (
	"bytes"
	"cmp"
	"io"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"github.com/klauspost/compress/gzip"
)

// AcceptsGzip reports whether a request names gzip with a quality above 0.
func AcceptsGzip(r *http.Request) bool {
	for encoding := range strings.SplitSeq(strings.Join(r.Header.Values("Accept-Encoding"), ","), ",") {
		name, parameters, err := mime.ParseMediaType(encoding)
		if err == nil && strings.TrimPrefix(name, "x-") == "gzip" {
			quality, err := strconv.ParseFloat(cmp.Or(parameters["q"], "1"), 64)
			return err == nil && quality > 0
		}
	}
	return false
}

// Gzip returns what a function writes, compressed.
func Gzip(write func(io.Writer) error) ([]byte, error) {
	var buf bytes.Buffer
	w := gzip.NewWriter(&buf)
	if err := write(w); err != nil {
		return nil, err
	}
	err := w.Close()
	// The buffer may be twice as large as its content.
	return bytes.Clone(buf.Bytes()), err
}

// ServeGzip responds with the result of Gzip. It decompresses it for a client that does not accept gzip.
func ServeGzip(w http.ResponseWriter, r *http.Request, compressed []byte) error {
	w.Header().Add("Vary", "Accept-Encoding")
	if AcceptsGzip(r) {
		w.Header().Set("Content-Encoding", "gzip")
		_, err := w.Write(compressed)
		return err
	}
	text, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return err
	}
	_, err = io.Copy(w, text)
	return err
}
