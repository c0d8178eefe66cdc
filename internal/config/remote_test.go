package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestClientFilesWithByteOrderMark(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"marked":   "\ufeffsecret \r\n",
		"plain":    "ann\n",
		"utf16":    "\xff\xfea\x00",
		"good.yml": "\ufeffbasic_auth: {username_file: plain, password_file: marked}\ntls_config: {ca_file: marked}",
		"bad.yml":  "bearer_token_file: utf16",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	urls := []string{"https://evenkeel:9308"}
	cfg, err := FromURLs(urls, filepath.Join(dir, "good.yml"))
	if err != nil {
		t.Fatal(err)
	}
	client := cfg.Remote.Client
	if client.BasicAuth.Password != "secret" || client.TLSConfig.CA != "secret" || client.BasicAuth.UsernameFile == "" || client.Validate() != nil {
		t.Errorf("got %+v and %+v", client.BasicAuth, client.TLSConfig)
	}
	if _, err := FromURLs(urls, filepath.Join(dir, "bad.yml")); err == nil {
		t.Error("a token in UTF-16 was accepted")
	}
}

func TestClientFileWithTab(t *testing.T) {
	file := filepath.Join(t.TempDir(), "client.yml")
	if err := os.WriteFile(file, []byte("basic_auth:\n\tusername: ann\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := FromURLs([]string{"https://evenkeel:9308"}, file)
	if err == nil || !strings.Contains(err.Error(), file+":2:") {
		t.Errorf("got %v, want an error at line 2", err)
	}
}
