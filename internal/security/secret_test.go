package security

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReadSecret(t *testing.T) {
	file := filepath.Join(t.TempDir(), "secret")
	for content, want := range map[string]string{
		"hunter2":          "hunter2",
		"hunter2\n":        "hunter2",
		"hunter2\r\n":      "hunter2",
		"hunter2\n \r\n\n": "hunter2",
		"\ufeffhunter2\n":  "hunter2",
		"hunter2 \t\n":     "hunter2 \t",
		"two\nlines\n":     "two\nlines",
		"hunter\u00e4\n":   "hunter\u00e4",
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
		empty:                      errEmpty,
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

func TestRedact(t *testing.T) {
	const harmless = "Authentication failed: Invalid username or password"
	for _, secret := range []string{"hunter2", "k/Y+%=~ #&é", "p", strings.Repeat("long?", 50), "two\nlines\x00"} {
		ways := map[string]string{
			"plain":  secret,
			"quoted": fmt.Sprintf("%q", secret),
			"URL":    url.QueryEscape(secret),
			"path":   url.PathEscape(secret),
			"hex":    hex.EncodeToString([]byte(secret)),
			"HEX":    strings.ToUpper(hex.EncodeToString([]byte(secret))),
		}
		for shift := range 6 {
			if len(secret) < 4 {
				break // too short to be distinctive
			}
			for _, inner := range []string{secret, url.QueryEscape(secret)} {
				text := []byte(strings.Repeat(":", shift) + inner + strings.Repeat("!", shift))
				ways[fmt.Sprint("base64 ", shift, inner)] = base64.StdEncoding.EncodeToString(text)
				ways[fmt.Sprint("base64 of URLs ", shift, inner)] = base64.RawURLEncoding.EncodeToString(text)
			}
		}
		for way, text := range ways {
			if got := Redact("no: "+text+" is wrong", "other", secret); got != redacted {
				t.Errorf("%q, %s: got %s", secret, way, got)
			}
		}
	}
	if got := Redact(harmless, "", "hunter2"); got != harmless {
		t.Error(got)
	}
}

// FuzzRedact checks that secrets are redacted at any position.
func FuzzRedact(f *testing.F) {
	f.Add("hunter2", "before", "after")
	f.Add("\xff\x00", "", "=")
	f.Fuzz(func(t *testing.T, secret, before, after string) {
		text := before + secret + after
		if got := Redact(text, secret); secret != "" && got != redacted {
			t.Errorf("secret %q not redacted", secret)
		}
		if got := Redact(text); got != text {
			t.Errorf("text %q redacted without a secret", text)
		}
		encoded := base64.StdEncoding.EncodeToString([]byte(text))
		if got := Redact(encoded, secret); len(secret) > 4 && got != redacted {
			t.Errorf("secret %q not redacted in base64", secret)
		}
	})
}
