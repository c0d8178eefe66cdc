package lives

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"
)

var resultFile = flag.String("result", "", "play one seed, and write its result to this file; TestSeeds sets this for its child processes")

// crashed is the kind of violation of a life whose process has failed. It has no step, so it cannot be shrunk.
const crashed = "the process has failed"

// seedResult is what a child process reports. Kind is empty if the seed holds.
type seedResult struct {
	Kind          string
	Detail        string
	After         time.Duration
	Step          int
	Repaired      []string
	Demanded      map[string]bool
	Explained     map[string]bool
	Tolerances    map[string]tolerance
	ComparedPolls int
}

// playSeed plays a life in a process with GOMAXPROCS=1. A life keeps handing over between goroutines, which costs less
// CPU time on one thread.
func playSeed(t *testing.T, seed uint64) (*violation, coverage) {
	if runtime.GOMAXPROCS(0) == 1 {
		return play(t, generate(seed))
	}
	r, err := playInChild(t, seed)
	if err != nil {
		return &violation{kind: crashed, detail: err.Error()}, coverage{}
	}
	covered := coverage{
		repaired:      r.Repaired,
		demanded:      r.Demanded,
		explained:     r.Explained,
		tolerances:    r.Tolerances,
		comparedPolls: r.ComparedPolls,
	}
	if r.Kind == "" {
		return nil, covered
	}
	return &violation{kind: r.Kind, detail: r.Detail, after: r.After, step: r.Step}, covered
}

func playInChild(t *testing.T, seed uint64) (r seedResult, err error) {
	path := filepath.Join(t.TempDir(), "result.json")
	child := exec.CommandContext(t.Context(), os.Args[0],
		"-test.run=^TestSeeds$", fmt.Sprint("-seeds=", seed), fmt.Sprint("-trace=", *trace), "-result="+path)
	child.Env = append(os.Environ(), "GOMAXPROCS=1")
	child.Stdout = os.Stdout
	child.Stderr = os.Stderr
	if err := child.Run(); err != nil {
		return r, err
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return r, err
	}
	err = json.Unmarshal(data, &r)
	return r, err
}

// playAsChild plays a seed for the parent process, and exits. If it returned, its PASS would appear in the parent's output.
func playAsChild(t *testing.T, seed uint64) {
	v, covered := play(t, generate(seed))
	r := seedResult{
		Repaired:      covered.repaired,
		Demanded:      covered.demanded,
		Explained:     covered.explained,
		Tolerances:    covered.tolerances,
		ComparedPolls: covered.comparedPolls,
	}
	if v != nil {
		r.Kind = v.kind
		r.Detail = v.detail
		r.After = v.after
		r.Step = v.step
	}
	data, err := json.Marshal(r)
	if err == nil {
		err = os.WriteFile(*resultFile, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	if !t.Failed() {
		os.Exit(0)
	}
}
