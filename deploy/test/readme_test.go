package test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// TestReadme compares the table of values in the README with values.yaml.
func TestReadme(t *testing.T) {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(read(t, chartDir+"/values.yaml")), &document); err != nil {
		t.Fatal(err)
	}
	table := "| value | default | description |\n|---|---|---|\n" + rows("", document.Content[0])
	file := chartDir + "/README.md"
	page := read(t, file)
	before, _, found := strings.Cut(page, "| value | default |")
	if !found {
		t.Fatal("README.md has no table of values")
	}
	want := before + table
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if page != want {
		t.Errorf("%s is out of date: run make update", file)
	}
}

// rows returns a row for each value in a mapping. Mappings with a comment above them are
// described as a whole, except for those that can be enabled.
func rows(prefix string, mapping *yaml.Node) string {
	var b strings.Builder
	for i := 0; i < len(mapping.Content); i += 2 {
		key := mapping.Content[i]
		value := mapping.Content[i+1]
		above := comment(key.HeadComment)
		beside := comment(key.LineComment + value.LineComment)
		isGroup := value.Kind == yaml.MappingNode && value.Style&yaml.FlowStyle == 0
		switch {
		case isGroup && (above == "" || value.Content[0].Value == "enabled"):
			if above != "" {
				fmt.Fprintf(&b, "| `%s%s` | | %s |\n", prefix, key.Value, above)
			}
			b.WriteString(rows(prefix+key.Value+".", value))
		default:
			fmt.Fprintf(&b, "| `%s%s` | `%s` | %s |\n", prefix, key.Value, flow(value), above+beside)
		}
	}
	return b.String()
}

func comment(text string) string {
	var words []string
	for line := range strings.Lines(text) {
		words = append(words, strings.Fields(strings.TrimPrefix(line, "#"))...)
	}
	return strings.ReplaceAll(strings.Join(words, " "), "|", "\\|")
}

// flow returns a value as JSON, in one line.
func flow(n *yaml.Node) string {
	var v any
	if err := n.Decode(&v); err != nil {
		return err.Error()
	}
	text, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(text)
}
