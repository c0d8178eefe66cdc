package advice

import (
	"strings"
	"testing"
)

func TestFirst(t *testing.T) {
	first := Do("a", "A").Run(Command{Line: "a", needsClientConfig: true})
	steps := Join(first, DataLoss("v", "V"), Do("b", "B").Run(Shell("b")), Warn("w", "W"))
	got := steps.First()
	if !got.Has(idClientConfig) || got.Has("b") || !got.Has("w") || !got.Has("see other steps") {
		t.Errorf("got %v", got)
	}
	if text := got.Flat().String(); !strings.Contains(text, "A\nWarning: V\nRun: a\n") {
		t.Errorf("the warning does not precede the command: %s", text)
	}
	for _, whole := range []Advice{{}, first, Join(KeepSteps, steps)} {
		if got := whole.First(); got.Flat().String() != whole.Flat().String() {
			t.Errorf("got %v, want %v", got, whole)
		}
	}
}

func TestFirstCompletesPartialSteps(t *testing.T) {
	first := Do("a", "A").Run(Shell("a"))
	choice := Join(first, Or(Do("b", "B").Run(Shell("b")), DataLoss("v", "V")), Do("c", "C"))
	got := choice.First("a")
	if text := got.Flat().String(); !strings.HasPrefix(text, "A\nRun: a\nOr: B\nWarning: V\n") || strings.Contains(text, "Run: b") || got.Has("c") {
		t.Errorf("got %s", text)
	}
	if choice.First().Has("b") || !choice.First("a", "b").Has("c") || choice.Steps[1].Command == "" {
		t.Error("only partial steps may be followed by another, and the original must not change")
	}
	got = Join(first, Do("b", "B").Run(Command{Line: "b", needsClientConfig: true})).First("a")
	if got.Has(idClientConfig) || !got.Has("b") || !got.Has("see other steps") {
		t.Errorf("got %v", got)
	}
}
