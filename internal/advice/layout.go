package advice

import (
	"slices"
	"strings"
)

// Entry is a step with the warnings that must be read before it is carried out.
type Entry struct {
	Step
	Warnings []string
}

// Layout is advice in the order in which all outputs show it.
type Layout struct {
	Entries []Entry
	// Warnings guard no step.
	Warnings []string
}

// Layout puts each warning of data loss next to its step.
func (a Advice) Layout() (l Layout) {
	for _, step := range a.Steps {
		l.Entries = append(l.Entries, Entry{Step: step})
	}
	for _, w := range a.Warnings {
		place := &l.Warnings
		if w.IsDataLoss && len(l.Entries) > 0 {
			place = &l.Entries[max(a.Steps.index(w.Guards), 0)].Warnings
		}
		*place = append(*place, w.Text)
	}
	return l
}

// Flat returns steps whose texts include the warnings, for outputs that have no place for them.
func (a Advice) Flat() (steps Steps) {
	const label = "Warning: "
	l := a.Layout()
	for _, e := range l.Entries {
		steps = append(steps, Step{ID: e.ID, Text: strings.Join(append([]string{e.Text}, e.Warnings...), "\n"+label), Command: e.Command})
	}
	for _, warning := range l.Warnings {
		steps = append(steps, Step{Text: label + warning})
	}
	return steps
}

// Steps are steps in order.
type Steps []Step

func (steps Steps) index(id ID) int {
	return slices.IndexFunc(steps, func(step Step) bool { return step.ID == id })
}

// String returns texts and commands, each on its own line, so that nobody copies a sentence with a command.
func (steps Steps) String() string {
	return steps.join("\n", func(step Step) string {
		if step.Command == "" {
			return step.Text
		}
		return step.Text + "\nRun: " + step.Command
	})
}

// Text returns the texts without the commands.
func (steps Steps) Text() string {
	return steps.join("\n", func(step Step) string { return step.Text })
}

// Command returns all commands as one line, which stops at the first that fails.
func (steps Steps) Command() string {
	return steps.join(" && ", func(step Step) string { return step.Command })
}

func (steps Steps) join(separator string, part func(Step) string) string {
	var parts []string
	for _, step := range steps {
		if text := part(step); text != "" {
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, separator)
}
