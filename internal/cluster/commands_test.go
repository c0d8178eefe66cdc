package cluster_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// TestCommandInShell checks that a real shell passes on each word as it is.
func TestCommandInShell(t *testing.T) {
	words := []string{"", "x';echo hello;'", "$(echo a)", "`echo a`", "[::1]:9092", "{a,b}", "zürich"}
	for c := ' '; c <= '~'; c++ {
		words = append(words, string(c), "a"+string(c)+"b")
	}
	args := []any{"printf", `%s\n`}
	for _, word := range words {
		args = append(args, word)
	}
	shell := exec.CommandContext(t.Context(), "sh", "-c", cluster.Command(args...))
	shell.Dir = t.TempDir()
	out, err := shell.Output()
	if err != nil {
		t.Fatal(err)
	}
	clustertest.Equal(t, "words", string(out), strings.Join(words, "\n")+"\n")
}

func TestNoCommand(t *testing.T) {
	for _, word := range []any{"a\nb", "\x1b[2J", "\xff", cluster.TopicName("a b"), cluster.TopicName(".."), cluster.TopicName(strings.Repeat("a", 250))} {
		clustertest.Equal(t, "command", cluster.Command("tool", word), "")
	}
}

func TestStepsAsText(t *testing.T) {
	p := cluster.Problem{Action: "Look."}
	p.Advise()
	clustertest.Equal(t, "steps of one sentence", len(p.Steps), 0)
	p.Advise(cluster.Step{Text: "Save.", Command: "a"})
	p.Advise(cluster.Step{Text: "Start.", Command: "b"})
	clustertest.Equal(t, "action", p.Action, "Look. Save. Run: a\nStart. Run: b")
	clustertest.Equal(t, "text", p.Steps.Text(), "Look. Save. Start.")
	clustertest.Equal(t, "command", p.Steps.Command(), "a && b")
}

func TestWithdrawCommands(t *testing.T) {
	var p cluster.Problem
	p.Advise(cluster.Step{Text: "First.", Command: (&cluster.Snapshot{IsSecured: true}).ToolCommand("tool")}, cluster.Step{Text: "Second."})
	p.WithdrawCommands()
	if p.Steps != nil || !strings.HasPrefix(p.Action, "First. evenkeel") {
		t.Errorf("got %q and %q", p.Action, p.Steps)
	}
}
