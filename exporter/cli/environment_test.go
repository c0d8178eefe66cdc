package cli

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLoadEnvironment(t *testing.T) {
	want := map[string]string{
		"EVENKEEL_TEST_PLAIN":  `a$b "c" # d`,
		"EVENKEEL_TEST_SINGLE": `a\$b"`,
		"EVENKEEL_TEST_DOUBLE": `a$b"\n`,
		"EVENKEEL_TEST_ESCAPE": `a b\`,
		"EVENKEEL_TEST_EMPTY":  "",
		"EVENKEEL_TEST_SET":    "before",
	}
	for name := range want {
		t.Setenv(name, "") // restores it after the test
		if err := os.Unsetenv(name); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("EVENKEEL_TEST_SET", "before")
	file := filepath.Join(t.TempDir(), "evenkeel")
	text := `# EVENKEEL_TEST_PLAIN=comment
; EVENKEEL_TEST_PLAIN=comment
no variable
=
EVENKEEL_TEST_PLAIN=replaced
EVENKEEL_TEST_PLAIN=a$b "c" # d 
 EVENKEEL_TEST_SINGLE='a\$b"'
EVENKEEL_TEST_DOUBLE="a\$b\"\n"
EVENKEEL_TEST_ESCAPE=a\ b\\
EVENKEEL_TEST_EMPTY=
EVENKEEL_TEST_SET=after`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := loadEnvironment(file)["EVENKEEL_TEST_SET"]; got != "after" {
		t.Errorf("the value in the file is %q", got)
	}
	for name, value := range want {
		if got, found := os.LookupEnv(name); got != value || !found {
			t.Errorf("%s is %q, want %q", name, got, value)
		}
	}
	loadEnvironment(file + ".missing")
}
