package config

import (
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

var yamlBlocks = regexp.MustCompile("(?s)```yaml\n(.*?)```")

func TestDocumentedLogins(t *testing.T) {
	var data []byte
	for _, page := range []string{"connecting.md", "reference/connections.md"} {
		text, err := os.ReadFile("../../docs/" + page)
		if err != nil {
			t.Fatal(err)
		}
		data = append(data, text...)
	}
	pemFiles := regexp.MustCompile(`\b(ca|cert|key)_file: /etc/[a-z0-9./-]+`)
	files := regexp.MustCompile(`/etc/[a-z0-9./-]+`)
	var mechanisms []Mechanism
	for _, example := range yamlBlocks.FindAllSubmatch(data, -1) {
		text := pemFiles.ReplaceAll(example[1], []byte("${1}_file: testdata/files/$1.pem"))
		text = files.ReplaceAll(text, []byte("testdata/files/secret"))
		if m := parse(t, string(text)).Clusters[0].Kafka.SASL.Mechanism; m != "" {
			mechanisms = append(mechanisms, m)
		}
	}
	if want := []Mechanism{ScramSHA512, GSSAPI, OAuthBearer, AWSMSKIAM}; !slices.Equal(mechanisms, want) {
		t.Errorf("got examples for %v, want %v", mechanisms, want)
	}
}

// TestDocumentedDefaults checks that the example in docs/reference/configuration.md has every key with its default.
func TestDocumentedDefaults(t *testing.T) {
	data, err := os.ReadFile("../../docs/reference/configuration.md")
	if err != nil {
		t.Fatal(err)
	}
	block := yamlBlocks.FindSubmatch(data)
	if block == nil {
		t.Fatal("no example found")
	}
	var example yaml.Node
	if err := yaml.Unmarshal(block[1], &example); err != nil {
		t.Fatal(err)
	}
	for _, key := range missingKeys(example.Content[0], reflect.TypeFor[Config](), "") {
		t.Errorf("docs/reference/configuration.md lacks the key %s", key)
	}
	got := parse(t, string(block[1]))
	want := parse(t, minimal(""))
	got.Clusters[0].ZooKeeper.Servers = want.Clusters[0].ZooKeeper.Servers
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v from the documentation, want %+v", got, want)
	}
}

// missingKeys returns the paths of the keys of t that n lacks. It does not enter empty lists.
func missingKeys(n *yaml.Node, t reflect.Type, path string) (missing []string) {
	if t.Kind() == reflect.Slice && n.Kind == yaml.SequenceNode && len(n.Content) > 0 {
		n = n.Content[0]
		t = t.Elem()
	}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || n.Kind != yaml.MappingNode {
		return nil
	}
	for _, field := range reflect.VisibleFields(t) {
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if key == "-" || field.Anonymous {
			continue
		}
		keyPath := joinPath(path, key)
		value := valueOf(n, key)
		if value == nil {
			missing = append(missing, keyPath)
			continue
		}
		missing = append(missing, missingKeys(value, field.Type, keyPath)...)
	}
	return missing
}
