package testhost

import (
	"fmt"
	"strings"
	"testing"
)

// recorder records how a test would end.
type recorder struct {
	testing.TB
	skip    string
	failure string
}

func (r *recorder) Skipf(format string, args ...any)  { r.skip = fmt.Sprintf(format, args...) }
func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func TestMissingProgram(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	t.Setenv(RequirePrograms, "")
	plain := &recorder{TB: t}
	NeedPrograms(plain, "promtool")
	if !strings.Contains(plain.skip, "promtool") || plain.failure != "" {
		t.Errorf("got %+v, want a skip that names the program", plain)
	}
	t.Setenv(RequirePrograms, "1")
	required := &recorder{TB: t}
	NeedPrograms(required, "promtool")
	if !strings.Contains(required.failure, "promtool") || required.skip != "" {
		t.Errorf("got %+v, want a failure that names the program", required)
	}
}
