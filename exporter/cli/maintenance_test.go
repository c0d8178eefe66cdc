package cli

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMaintenanceFlags(t *testing.T) {
	check := func(flags string, want error) {
		t.Helper()
		if _, err := new(options).parse(strings.Fields("maintenance 1 " + flags)); !errors.Is(err, want) {
			t.Errorf("%q: got %v, want %v", flags, err, want)
		}
	}
	check("--for=1h --hold --wait=1m", nil)
	check("--for=0s", nil)
	check("--done --wait=1m", nil)
	check("", errNoDuration)
	check("--hold", errNoDuration)
	check("--for=0s --hold", errEmptyHold)
	check("--for=8d", errLongMaintenance)
	for _, flag := range []string{"--for=0s", "--hold", "--force", "--reason=disk"} {
		check("--done "+flag, errDoneFlags)
	}
	t.Setenv("EVENKEEL_FOR", "1h")
	t.Setenv("EVENKEEL_HOLD", "true")
	t.Setenv("EVENKEEL_DONE", "true")
	check("--hold", nil)
	check("--done", nil)
}

func TestMaintenancePrintsItsExitStatus(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	usual := os.Stdout
	os.Stdout = out
	status := Run([]string{"maintenance", "1", "--done", "--output=json", "--url=" + server.URL})
	os.Stdout = usual
	var answer struct {
		Status int    `json:"exit_status"`
		Error  string `json:"error"`
	}
	text, err := os.ReadFile(out.Name())
	err = errors.Join(err, json.Unmarshal(text, &answer))
	if err != nil || status != exitInvalidReport || answer.Status != status || answer.Error == "" {
		t.Errorf("exit status %d, output %s, %v", status, text, err)
	}
}
