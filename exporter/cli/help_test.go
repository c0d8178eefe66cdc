package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// helpOf returns the help of a command, or the top-level help, and the flags that it lists.
func helpOf(command ...string) (text string, flags []string) {
	var out strings.Builder
	new(options).newApp().UsageWriter(&out).Usage(command)
	listed := regexp.MustCompile(`(?m)^ {2,6}(?:-h, )?--(?:\[no-\])?([a-z.-]+)`)
	for _, match := range listed.FindAllStringSubmatch(out.String(), -1) {
		flags = append(flags, match[1])
	}
	return out.String(), flags
}

func TestExamplesInHelpParse(t *testing.T) {
	for _, command := range new(options).newApp().Model().Commands {
		text, _ := helpOf(command.Name)
		shown := regexp.MustCompile(`(?m)^  evenkeel (.*)$`).FindAllStringSubmatch(text, -1)
		if len(shown) == 0 {
			t.Errorf("%s has no example", command.Name)
		}
		for _, example := range shown {
			got, err := new(options).parse(strings.Fields(example[1]))
			if err != nil || got != command.Name {
				t.Errorf("%s: got command %q and error %v, want %s", example[1], got, err, command.Name)
			}
		}
	}
}

func TestHelpOfCommand(t *testing.T) {
	app := new(options).newApp().Model()
	for _, command := range app.Commands {
		var want []string
		for _, flag := range slices.Concat(command.Flags, app.Flags) {
			isOwn := command.Default || slices.Contains(command.Flags, flag)
			if isOwn && !flag.Hidden {
				want = append(want, flag.Name)
			}
		}
		if slices.Contains(clusterCommands, command.Name) {
			want = append(want, "kafka.brokers", "zookeeper.servers", "command-config", "config.file")
		}
		_, got := helpOf(command.Name)
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s: got flags %v, want %v", command.Name, got, want)
		}
	}
}

// The top-level help starts with the commands, and has all the flags that their help leaves out.
func TestTopLevelHelp(t *testing.T) {
	text, got := helpOf()
	beforeFlags, _, _ := strings.Cut(text, "  -h, ")
	for _, command := range new(options).newApp().Model().Commands {
		if !strings.Contains(beforeFlags, "\n  "+command.Name+" ") {
			t.Errorf("%s is not listed before the flags", command.Name)
		}
	}
	if _, want := helpOf("serve"); !slices.Equal(got, want) {
		t.Errorf("got flags %v, want %v", got, want)
	}
}
