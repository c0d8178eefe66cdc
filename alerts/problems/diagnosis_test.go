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

var restartOrRetire = advice.Join(advice.Do("restart consumers", ""), advice.Do("retire group", ""))

func TestFirstStepGoesBeyondRetention(t *testing.T) {
	got := firstStep(&cluster.Problem{Advice: advice.Join(advice.Do("extend retention", ""), restartOrRetire)})
	if !got.Has("restart consumers") || got.Has("retire group") {
		t.Errorf("got %v", got)
	}
}

func TestFirstStepSaysWhereTheErrorIs(t *testing.T) {
	for _, c := range []struct {
		problem cluster.Problem
		want    bool
	}{
		{cluster.Problem{Advice: advice.Do("check error", ""), Detail: "EOF"}, true},
		{cluster.Problem{Advice: advice.Do("check error", "")}, false},
		{cluster.Problem{Advice: restartOrRetire, Detail: "EOF"}, false},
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
	ofSubjects, _ := filepath.Glob("*/*.go")
	for _, file := range append(files, ofSubjects...) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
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

func TestFoldFirstCountsGroupsBeyondItsLimit(t *testing.T) {
	outage := &cluster.SharedOutage{}
	all := []cluster.Problem{
		{Key: cluster.GroupKey("a"), Subject: "a", Outage: outage},
		{Key: cluster.GroupKey("b"), Subject: "b"},
		{Key: cluster.GroupKey("c"), Subject: "c", Outage: outage},
	}
	first := FoldFirst(all, 1)
	if len(first) != 1 || !slices.Equal(first[0].Effects[0].Names, []string{"a", "c"}) {
		t.Errorf("got %v, want one problem for the groups a and c", first)
	}
}
