package encodings

import (
	"bytes"
	"encoding/json"
	"io"
	"strings"
)

// JSONWriter writes nested objects field by field, whereas encoding/json buffers a whole document several times. It
// does nothing after the first error.
type JSONWriter struct {
	w      io.Writer
	indent string
	depth  int
	// isEmpty is true if the innermost open object has no field yet.
	isEmpty bool
	err     error
}

// NewJSONWriter returns a writer that indents each level by a string. If that is empty, it writes a single line.
func NewJSONWriter(w io.Writer, indent string) *JSONWriter { return &JSONWriter{w: w, indent: indent} }

// Begin opens an object that starts with the fields of a struct.
func (j *JSONWriter) Begin(fields any) {
	data := bytes.TrimSpace(bytes.TrimSuffix(j.marshal(fields), []byte("}")))
	j.write(data)
	j.isEmpty = len(data) == len("{")
	j.depth++
}

// Key starts a field of the open object. Value or Begin must follow.
func (j *JSONWriter) Key(name string) {
	if !j.isEmpty {
		j.write([]byte(","))
	}
	j.isEmpty = false
	j.newLine()
	j.Value(name)
	j.write([]byte(":"))
	if j.indent != "" {
		j.write([]byte(" "))
	}
}

// Value writes a complete value.
func (j *JSONWriter) Value(v any) { j.write(j.marshal(v)) }

// End closes the innermost object.
func (j *JSONWriter) End() {
	j.depth--
	j.isEmpty = false
	j.newLine()
	j.write([]byte("}"))
}

// Finish ends the last line, and returns the first error.
func (j *JSONWriter) Finish() error {
	j.write([]byte("\n"))
	return j.err
}

func (j *JSONWriter) newLine() {
	if j.indent != "" {
		j.write([]byte("\n" + strings.Repeat(j.indent, j.depth)))
	}
}

func (j *JSONWriter) marshal(v any) (data []byte) {
	switch {
	case j.err != nil:
	case j.indent == "":
		data, j.err = json.Marshal(v)
	default:
		data, j.err = json.MarshalIndent(v, strings.Repeat(j.indent, j.depth), j.indent)
	}
	return data
}

func (j *JSONWriter) write(data []byte) {
	if j.err == nil {
		_, j.err = j.w.Write(data)
	}
}
