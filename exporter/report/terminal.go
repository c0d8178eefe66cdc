package report

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Terminal escapes all control characters but line breaks. Names and errors come from others, and
// a terminal would interpret sequences in them.
type Terminal struct {
	Out   io.Writer
	Color bool // keep the sequences of colors
}

var colorSequence = regexp.MustCompile(`^\x1b\[(?:0|32|33|1;31|90)m`)

// Write implements io.Writer.
func (t Terminal) Write(text []byte) (int, error) {
	var safe strings.Builder
	for rest := text; len(rest) > 0; {
		if sequence := colorSequence.Find(rest); t.Color && sequence != nil {
			safe.Write(sequence)
			rest = rest[len(sequence):]
			continue
		}
		r, size := utf8.DecodeRune(rest)
		if unicode.IsPrint(r) || r == '\n' {
			safe.WriteRune(r)
		} else {
			// The text may be JSON, whose escapes are UTF-16.
			for _, unit := range utf16.AppendRune(nil, r) {
				fmt.Fprintf(&safe, `\u%04x`, unit)
			}
		}
		rest = rest[size:]
	}
	if _, err := io.WriteString(t.Out, safe.String()); err != nil {
		return 0, err
	}
	return len(text), nil
}

// colors colors text for a terminal if it is true.
type colors bool

func (c colors) green(text string) string  { return c.wrap("32", text) }
func (c colors) yellow(text string) string { return c.wrap("33", text) }
func (c colors) red(text string) string    { return c.wrap("1;31", text) }
func (c colors) grey(text string) string   { return c.wrap("90", text) }

// wrap adds an SGR sequence (ECMA-48).
func (c colors) wrap(code, text string) string {
	if !c || text == "" {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

func (c colors) verdict(verdict string) string {
	switch verdict {
	case cluster.Healthy.String():
		return c.green(verdict)
	case cluster.Warning.String():
		return c.yellow(verdict)
	case cluster.Critical.String():
		return c.red(verdict)
	}
	return c.grey(verdict)
}
