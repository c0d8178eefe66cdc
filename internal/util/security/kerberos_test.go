package security

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestInvalidKeytabIsRedacted checks that the error does not contain keys.
func TestInvalidKeytabIsRedacted(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keytab")
	if err := os.WriteFile(path, []byte("\x05\x02hunter2-hunter2-hunter2"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := loadKeytab(path); err == nil || strings.Contains(err.Error(), "hunter") {
		t.Errorf("got error %v", err)
	}
	if _, err := loadKeytab(path + ".none"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got error %v", err)
	}
}
