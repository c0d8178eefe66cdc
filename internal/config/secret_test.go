package config

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReadSecret(t *testing.T) {
	file := filepath.Join(t.TempDir(), "secret")
	for content, want := range map[string]string{
		"hunter2":                           "hunter2",
		"hunter2\n":                         "hunter2",
		"hunter2\r\n":                       "hunter2",
		"hunter2\n \r\n\n":                  "hunter2",
		"\ufeffhunter2\n":                   "hunter2",
		"\xff\xfeh\x00\xe4\x00\r\x00\n\x00": "hä",
		"\xfe\xff\x00h\x00\xe4":             "hä",
		"h\xe4":                             "h\xe4",
		"hunter2 \t\n":                      "hunter2 \t",
		"two\nlines\n":                      "two\nlines",
		"hunter\u00e4\n":                    "hunter\u00e4",
	} {
		// Each content replaces the previous one.
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadSecret("", file); err != nil || got != want {
			t.Errorf("%q: got %q, %v", content, got, err)
		}
	}
	if got, err := ReadSecret("inline", ""); err != nil || got != "inline" {
		t.Errorf("inline secret: got %q, %v", got, err)
	}
	if got, err := ReadSecret("", ""); err != nil || got != "" {
		t.Errorf("no secret: got %q, %v", got, err)
	}
}

func TestReadSecretErrors(t *testing.T) {
	dir := t.TempDir()
	empty := filepath.Join(dir, "empty")
	large := filepath.Join(dir, "large")
	for file, content := range map[string]string{empty: "\n", large: strings.Repeat("hunter2", maxSecret/7+1)} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for file, want := range map[string]error{
		empty:                      ErrEmpty,
		large:                      errTooLarge,
		filepath.Join(dir, "none"): fs.ErrNotExist,
	} {
		_, err := ReadSecret("", file)
		if !errors.Is(err, want) || !strings.Contains(err.Error(), file) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("got error %v, want %v", err, want)
		}
	}
	if _, err := ReadSecret("", dir); err == nil || !strings.Contains(err.Error(), dir) {
		t.Errorf("directory: got error %v", err)
	}
}
