// Package oldformattest lets tests start from what an earlier release has stored.
package oldformattest

import (
	"encoding/json"
	"testing"

	"github.com/evenkeel/evenkeel/internal/oldformat"
)

// Cluster converts the JSON of one cluster in a state file.
func Cluster(t testing.TB, stored []byte) []byte {
	t.Helper()
	var file struct{ Clusters map[string]json.RawMessage }
	converted := oldformat.StateFile([]byte(`{"clusters": {"a": `+string(stored)+"}}"), nil)
	if err := json.Unmarshal(converted, &file); err != nil {
		t.Fatal(err)
	}
	return file.Clusters["a"]
}
