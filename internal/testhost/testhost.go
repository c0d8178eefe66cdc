// Package testhost hides the differences between the machines that run the tests and the demo.
package testhost

import (
	_ "embed"
	"os/exec"
	"runtime"
	"strings"
	"testing"
)

// findProgram is a script, so that setup.sh and the dashboard preview accept the same names.
//
//go:embed find-program.sh
var findProgram string

// Program returns the path of a program such as "alertmanager" or "chrome", or fails the test.
func Program(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.Command("/bin/sh", "-c", findProgram, "sh", name).Output()
	if err != nil {
		t.Fatalf("find %s: %v; run scripts/setup.sh test", name, err)
	}
	return strings.TrimSpace(string(path))
}

// NeedLinux skips the test on other systems, and names the feature that they lack.
func NeedLinux(t testing.TB, feature string) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skipf("needs Linux for %s", feature)
	}
}
