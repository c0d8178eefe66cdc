package cli

import (
	"errors"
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
