package problems

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestFirstStepGoesBeyondRetention(t *testing.T) {
	got := firstStep(&cluster.Problem{Advice: advice.Join(new(detector).keepMessages(), startConsumers)})
	if !got.Has("restart consumers") || got.Has("retire group") {
		t.Errorf("got %v", got)
	}
}

func TestFirstStepSaysWhereTheErrorIs(t *testing.T) {
	for _, c := range []struct {
		problem cluster.Problem
		want    bool
	}{
		{cluster.Problem{Advice: checkError, Detail: "EOF"}, true},
		{cluster.Problem{Advice: checkError}, false},
		{cluster.Problem{Advice: startConsumers, Detail: "EOF"}, false},
	} {
		if got := firstStep(&c.problem); got.Has("see error") != c.want {
			t.Errorf("error %q: got %v", c.problem.Detail, got)
		}
	}
}

// TestFirstStepIDsExist fails if a step is renamed without the lists that refer to it.
func TestFirstStepIDsExist(t *testing.T) {
	missing := slices.Concat(partialSteps, errorSteps)
	files, _ := filepath.Glob("*.go")
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		missing = slices.DeleteFunc(missing, func(id advice.ID) bool { return strings.Contains(string(source), `Do("`+string(id)+`"`) })
	}
	if len(missing) > 0 {
		t.Errorf("no steps have the IDs %q", missing)
	}
}
