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
	buffer  bytes.Buffer
	err     error
}

// NewJSONWriter returns a writer that starts an indented line for each Key. If the indent is empty, it writes a single line.
func NewJSONWriter(w io.Writer, indent string) *JSONWriter { return &JSONWriter{w: w, indent: indent} }

// Begin opens an object that starts with the fields of a struct.
func (j *JSONWriter) Begin(fields any) {
	data := bytes.TrimSuffix(j.marshal(fields), []byte("}"))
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

// WriteList writes a field of the open object element by element, unless the list is empty.
func WriteList[T any](j *JSONWriter, name string, list []T, write func(*T)) {
	if len(list) == 0 {
		return
	}
	j.Key(name)
	j.write([]byte("["))
	for i := range list {
		if i > 0 {
			j.write([]byte(","))
		}
		write(&list[i])
	}
	j.write([]byte("]"))
}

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

// marshal returns a value on a single line, which is valid until the next call. Indenting the arrays of a state file
// would triple its size.
func (j *JSONWriter) marshal(v any) []byte {
	j.buffer.Reset()
	if j.err == nil {
		j.err = json.NewEncoder(&j.buffer).Encode(v)
	}
	return bytes.TrimSpace(j.buffer.Bytes())
}

func (j *JSONWriter) write(data []byte) {
	if j.err == nil {
		_, j.err = j.w.Write(data)
	}
}
