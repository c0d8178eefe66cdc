package advice

import (
	"strings"
	"testing"
)

func TestFirst(t *testing.T) {
	first := Do("a", "A").Run(Command{Line: "a", needsClientConfig: true})
	steps := Join(first, DataLoss("v", "V"), Do("b", "B").Run(Shell("b")), Warn("w", "W"))
	got := First(steps)
	if !got.Has(idClientConfig) || got.Has("b") || !got.Has("w") || !got.Has("see other steps") {
		t.Errorf("got %v", got)
	}
	if text := got.Flat().String(); !strings.Contains(text, "A\nWarning: V\nRun: a\n") {
		t.Errorf("the warning does not precede the command: %s", text)
	}
	for _, whole := range []Advice{{}, first, Join(KeepSteps, steps)} {
		if got := First(whole); got.Flat().String() != whole.Flat().String() {
			t.Errorf("got %v, want %v", got, whole)
		}
	}
}
