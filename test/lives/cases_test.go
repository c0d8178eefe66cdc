package lives

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

var (
	errViolated          = errors.New("the case violates an invariant")
	errPasses            = errors.New(`the case passes now: remove its "pending:" and "violation:" lines`)
	errOtherViolation    = errors.New("the pending case fails for another reason")
	errIncompletePending = errors.New(`a pending case needs both a "pending: WHY" and a "violation: KIND" line`)
)

// savedCase is a script in a file.
type savedCase struct {
	script script
	// pending says why the case still fails. It is empty if the case must pass.
	pending string
	// expectedKind is the kind of violation that a pending case must have.
	expectedKind string
}

// parseCase parses a script that may be marked as pending.
func parseCase(text string) (c savedCase, err error) {
	var steps strings.Builder
	isMarked := false
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(line, ":")
		switch strings.TrimSpace(key) {
		case "pending":
			c.pending = strings.TrimSpace(value)
			isMarked = true
		case "violation":
			c.expectedKind = strings.TrimSpace(value)
			isMarked = true
		default:
			steps.WriteString(line)
		}
	}
	isComplete := c.pending != "" && c.expectedKind != ""
	if isMarked && !isComplete {
		return c, errIncompletePending
	}
	c.script, err = parseScript(steps.String())
	return c, err
}

// judge returns an error unless a case has ended as it should. The violation is nil if all invariants have held.
func (c savedCase) judge(v *violation) error {
	switch {
	case c.pending == "" && v == nil:
		return nil
	case c.pending == "":
		return fmt.Errorf("%w: %s", errViolated, v)
	case v == nil:
		return errPasses
	case v.kind != c.expectedKind:
		return fmt.Errorf("%w than %q: %s", errOtherViolation, c.expectedKind, v)
	default:
		return nil
	}
}

func playCase(t *testing.T, file string) coverage {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	c, err := parseCase(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	v, covered := play(t, c.script)
	if err := c.judge(v); err != nil {
		t.Fatal(err)
	}
	if v != nil {
		t.Logf("pending (%s): %s", c.pending, v)
	}
	return covered
}

// TestPending checks that only the violation that it names satisfies a pending case.
func TestPending(t *testing.T) {
	const (
		why    = "pending: A healthy cluster has no alert.\n"
		kind   = "violation: expected one alert\n"
		passes = "expect no alert\n"
		fails  = "expect one alert\n"
	)
	tests := map[string]struct {
		text string
		want error
	}{
		"not pending and passes": {passes, nil},
		"not pending and fails":  {fails, errViolated},
		"still fails":            {why + kind + fails, nil},
		"passes now":             {why + kind + passes, errPasses},
		"other violation":        {why + kind + "expect a warning\n" + fails, errOtherViolation},
		"panic":                  {why + kind + "wait forever\n" + fails, errOtherViolation},
		"unknown step":           {why + kind + "do something new\n" + fails, errUnknownStep},
		"no kind":                {why + fails, errIncompletePending},
		"no reason":              {kind + fails, errIncompletePending},
		"empty marker":           {"pending:\n" + passes, errIncompletePending},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c, err := parseCase("Kafka 4.4\n" + test.text)
			if err == nil {
				v, _ := play(t, c.script)
				err = c.judge(v)
			}
			if !errors.Is(err, test.want) {
				t.Errorf("got %v, want %v", err, test.want)
			}
		})
	}
}
