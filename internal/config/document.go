package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Limits of configuration files and rule files.
const (
	maxFileSize = 4 << 20
	maxClusters = 1000
	// maxKeys limits a mapping, because the YAML library compares each key with all others.
	maxKeys = 2000
)

// ReadFile reads a file, unless it is too large. If it has a byte order mark, the result is UTF-8 without the mark.
func ReadFile(path string) ([]byte, error) { return readEncoded(path, encoding.Nop) }

// readEncoded is ReadFile for a format that has its own encoding.
func readEncoded(path string, usual encoding.Encoding) ([]byte, error) {
	data, err := readStart(path, usual, maxFileSize+1)
	if len(data) > maxFileSize {
		return nil, fmt.Errorf("%s is larger than the limit of %d MiB", path, maxFileSize>>20)
	}
	return data, err
}

// readStart returns at most n bytes of a file's text. A byte order mark takes precedence over the usual encoding.
func readStart(path string, usual encoding.Encoding, n int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text := transform.NewReader(f, unicode.BOMOverride(usual.NewDecoder()))
	return io.ReadAll(io.LimitReader(text, n))
}

// foreignText is text that editors, web pages and chats add, and that errors of the YAML library do not name.
var foreignText = []struct {
	pattern *regexp.Regexp
	problem string
}{
	{regexp.MustCompile(`(?m)^ *\t\s*[^\s#]`), "the line is indented with a tab; YAML allows only spaces"},
	{regexp.MustCompile("\u00a0"), "the line has a non-breaking space (U+00A0), often copied from a web page; replace it with a normal space"},
	{regexp.MustCompile("(?m)^ *```"), "the line is Markdown, not YAML; remove it"},
}

// ParseDocument returns the only document of a YAML file, or nil if the file is empty. It refuses what YAML would read
// in another way than people mean it. Errors start with the name of the file.
func ParseDocument(name string, data []byte) (*yaml.Node, error) {
	docs, err := parseDocuments(data)
	switch {
	case err != nil:
		return nil, explainSyntax(name, data, err)
	case len(docs) == 0:
		return nil, nil
	case len(docs) > 1:
		return nil, fmt.Errorf("%s:%d: only one YAML document is read, and this is in a second one; remove the --- above", name, docs[1].Line)
	}
	if n, problem := findMisread(docs[0], strings.Split(string(data), "\n"), false); n != nil {
		return nil, fmt.Errorf("%s:%d: %s", name, n.Line, problem)
	}
	// Decoding rejects keys that are given twice, and aliases that contain themselves.
	if err := docs[0].Decode(new(any)); err != nil {
		return nil, explainSyntax(name, data, err)
	}
	return docs[0], nil
}

// parseDocuments returns the documents that are not empty, and stops at the second one.
func parseDocuments(data []byte) (docs []*yaml.Node, err error) {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for len(docs) < 2 {
		var doc yaml.Node
		err := decoder.Decode(&doc)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		if len(doc.Content) > 0 && !isNull(doc.Content[0]) {
			docs = append(docs, doc.Content[0])
		}
	}
	return docs, nil
}

// explainSyntax returns an error of the YAML library in one line, or its likely cause.
func explainSyntax(name string, data []byte, err error) error {
	for _, b := range foreignText {
		if at := b.pattern.FindIndex(data); at != nil {
			line := 1 + bytes.Count(data[:at[0]], []byte("\n"))
			return fmt.Errorf("%s:%d: %s", name, line, b.problem)
		}
	}
	if cause, ok := errors.AsType[*yaml.LoadError](err); ok {
		err = errors.New(describeSyntax(cause))
		if cause.Mark.Line > 0 {
			name = fmt.Sprintf("%s:%d", name, cause.Mark.Line)
		}
	}
	return fmt.Errorf("%s: %s", name, strings.Join(strings.Fields(WithoutSecrets(err).Error()), " "))
}

// describeSyntax returns the cause of an error. It leaves out anchors and keys that may be passwords.
func describeSyntax(err *yaml.LoadError) string {
	switch {
	case strings.Contains(err.Message, "unknown anchor"):
		return "a value that begins with * refers to an anchor, and there is none of this name above; quote the value if it is not a reference"
	case strings.Contains(err.Message, "as a map key"):
		return "a key must be a single value, not a list or a mapping; quote a value that begins with { or ["
	case err.ContextMsg != "" && err.ContextMark.Line != err.Mark.Line:
		// A quote or bracket that is not closed is only noticed further down.
		return fmt.Sprintf("%s %s that begins in line %d", err.Message, err.ContextMsg, err.ContextMark.Line)
	}
	return err.Message
}

var curlyQuoted = regexp.MustCompile(`^[“”„‘’‚][^“”„‘’‚]*[“”‘’]$`)

// knownTags are those that do not change a value.
var knownTags = []string{"!!str", "!!int", "!!float", "!!bool", "!!null", "!!map", "!!seq", "!!merge"}

// findMisread returns the first node that does not mean what it looks like, or nil. Prose, as in the annotations
// of a rule, may have any quotes.
func findMisread(n *yaml.Node, lines []string, isProse bool) (found *yaml.Node, problem string) {
	isPlain := n.Kind == yaml.ScalarNode && n.Style == 0
	switch {
	case n.Style&yaml.TaggedStyle != 0 && !slices.Contains(knownTags, n.Tag), isPlain && hasEmptyTag(n, lines):
		return n, "YAML drops a word that begins with ! as a tag; put the value in quotes"
	case isPlain && !isProse && curlyQuoted.MatchString(n.Value):
		return n, `the value is in curly quotes, as word processors write them; replace them with ", or put " around them`
	case n.Kind == yaml.MappingNode && len(n.Content) > 2*maxKeys:
		return n, fmt.Sprintf("the mapping has more than the limit of %d keys", maxKeys)
	}
	for i, child := range n.Content {
		isAnnotations := i%2 == 1 && slices.Contains([]string{"annotations", "summary", "description"}, n.Content[i-1].Value)
		if found, problem := findMisread(child, lines, isProse || isAnnotations); found != nil {
			return found, problem
		}
	}
	return nil, ""
}

// hasEmptyTag reports whether a plain value follows the tag "!", which the node does not show.
func hasEmptyTag(n *yaml.Node, lines []string) bool {
	// A whole file in one line would take too long.
	const maxLine = 1000
	if n.Line > len(lines) || len(lines[n.Line-1]) > maxLine {
		return false
	}
	line := []rune(lines[n.Line-1])
	return n.Column <= len(line) && line[n.Column-1] == '!'
}

// findAliased adds the nodes that an alias refers to.
func findAliased(n *yaml.Node, aliased map[*yaml.Node]bool) {
	aliased[n.Alias] = true
	for _, child := range n.Content {
		findAliased(child, aliased)
	}
}

func (s *source) parse(data []byte) (*yaml.Node, error) {
	root, err := ParseDocument(s.file, data)
	if err != nil {
		return nil, err
	}
	if root == nil {
		return nil, fmt.Errorf("%s: the file is empty; it must have at least one key, such as clusters", s.file)
	}
	findAliased(root, s.aliased)
	return root, nil
}
