package advice

import (
	"slices"
	"strings"
)

const labelOr = "Or"

// Entry is a step with the warnings that must be read before it is carried out.
type Entry struct {
	Step
	// Label is "Do", "Then" or "Or".
	Label    string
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
	l.Entries = slices.Grow(l.Entries, len(a.Steps))
	for i, step := range a.Steps {
		e := Entry{Step: step, Label: "Then"}
		switch {
		case i == 0:
			e.Label = "Do"
			e.IsAlternative = false
		case step.IsAlternative:
			e.Label = labelOr
		}
		l.Entries = append(l.Entries, e)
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

// Flat returns steps whose texts include the warnings, for outputs that have no place for them. They must not be changed.
func (a Advice) Flat() (steps Steps) {
	const label = "Warning: "
	isFirstAlternative := len(a.Steps) > 0 && a.Steps[0].IsAlternative
	if len(a.Warnings) == 0 && !isFirstAlternative {
		return slices.Clip(a.Steps)
	}
	l := a.Layout()
	steps = make(Steps, 0, len(l.Entries)+len(l.Warnings))
	for _, e := range l.Entries {
		for _, warning := range e.Warnings {
			e.Text += "\n" + label + warning
		}
		steps = append(steps, e.Step)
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
	return steps.lines(func(step Step) string {
		if step.Command == "" {
			return step.line()
		}
		return step.line() + "\nRun: " + step.Command
	})
}

// Text returns the texts without the commands.
func (steps Steps) Text() string {
	return steps.lines(Step.line)
}

// line returns the text for outputs that have no labels, in which steps follow each other unless they say otherwise.
func (step Step) line() string {
	if step.IsAlternative {
		return labelOr + ": " + step.Text
	}
	return step.Text
}

// Command returns the commands of the first alternative that has any. They form one line, which stops at the first
// that fails.
func (steps Steps) Command() string {
	var commands []string
	for _, step := range steps {
		if step.IsAlternative && len(commands) > 0 {
			break
		}
		if step.Command != "" {
			commands = append(commands, step.Command)
		}
	}
	return strings.Join(commands, " && ")
}

func (steps Steps) lines(part func(Step) string) string {
	parts := make([]string, 0, 8)
	for _, step := range steps {
		if text := part(step); text != "" {
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, "\n")
}
