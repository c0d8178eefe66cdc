package config

import (
	"crypto/x509"
	"encoding/binary"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
)

// fromPowerShell returns a text as Windows PowerShell saves it: in UTF-16LE, with a byte order mark and CR LF.
func fromPowerShell(text string) string {
	data := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(strings.ReplaceAll(text, "\n", "\r\n"))) {
		data = binary.LittleEndian.AppendUint16(data, unit)
	}
	return string(data)
}

func TestClientFilesInEachEncoding(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		if user+":"+password != "ann:sécret" && r.Header.Get("Authorization") != "Bearer sécret" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer server.Close()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	for encoding, save := range map[string]func(string) string{
		"UTF-8":          func(text string) string { return text },
		"UTF-8 with BOM": func(text string) string { return "\ufeff" + text },
		"UTF-16":         fromPowerShell,
	} {
		t.Chdir(t.TempDir())
		for name, text := range map[string]string{
			"user":       "ann\n",
			"secret":     "sécret \n",
			"ca.pem":     strings.Repeat(ca, maxSecret/len(ca)+1),
			"basic.yml":  "basic_auth: {username_file: user, password_file: secret}\ntls_config: {ca_file: ca.pem}\n",
			"bearer.yml": "bearer_token_file: secret\ntls_config: {ca_file: ca.pem}\n",
		} {
			if err := os.WriteFile(name, []byte(save(text)), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		for _, file := range []string{"basic.yml", "bearer.yml"} {
			if status, err := statusThrough(server.URL, file); err != nil || status != http.StatusOK {
				t.Errorf("%s in %s: status %d, %v", file, encoding, status, err)
			}
		}
		roots, err := TLS{CAFile: "ca.pem"}.Roots()
		if err == nil {
			_, err = server.Certificate().Verify(x509.VerifyOptions{Roots: roots})
		}
		if err != nil {
			t.Errorf("Kafka's CA in %s: %v", encoding, err)
		}
	}
}

func statusThrough(url, clientFile string) (int, error) {
	cfg, err := FromURLs([]string{url}, clientFile)
	if err != nil {
		return 0, err
	}
	client, err := NewHTTPClient(cfg.Remote.Client, "test")
	if err != nil {
		return 0, err
	}
	response, err := client.Get(url)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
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
