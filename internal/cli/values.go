package cli

import (
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/internal/config"
)

// flagValue is a kingpin.Value that reads a flag or its environment variable like a key of the configuration file.
type flagValue[T any] struct {
	flag  *kingpin.FlagClause
	to    *T
	parse func(text string) (T, error)
}

func boolVar(flag *kingpin.FlagClause, to *bool) {
	flag.SetValue(flagValue[bool]{flag, to, config.ParseBool})
}

func durationVar(flag *kingpin.FlagClause, to *time.Duration) {
	flag.SetValue(&durationValue{flagValue: flagValue[time.Duration]{flag, to, config.ParseDuration}})
}

func countVar(flag *kingpin.FlagClause, to *int) {
	flag.SetValue(flagValue[int]{flag, to, func(text string) (int, error) { return config.ParseInt(text, 0) }})
}

// String implements kingpin.Value.
func (v flagValue[T]) String() string { return fmt.Sprint(*v.to) }

// Set implements kingpin.Value.
func (v flagValue[T]) Set(text string) (err error) {
	*v.to, err = v.parse(text)
	if err != nil {
		return valueError(v.flag.Model(), err)
	}
	return nil
}

// IsBoolFlag allows --NAME and --no-NAME.
func (v flagValue[T]) IsBoolFlag() bool {
	_, isBool := any(v.to).(*bool)
	return isBool
}

// durationValue keeps its text, because nothing can be logged until all flags are parsed.
type durationValue struct {
	flagValue[time.Duration]
	text string
}

// Set implements kingpin.Value.
func (v *durationValue) Set(text string) error {
	v.text = text
	return v.flagValue.Set(text)
}

// warnMissingUnits warns about durations such as --for=30, by which people often mean minutes.
func warnMissingUnits(flags []*kingpin.FlagModel) {
	for _, flag := range flags {
		v, isDuration := flag.Value.(*durationValue)
		if !isDuration {
			continue
		}
		if n, err := config.ParseInt(v.text, 1); err == nil {
			slog.Warn("A duration without a unit means seconds", "flag", "--"+flag.Name, "action", fmt.Sprintf("Write %ds, %[1]dm or %[1]dh.", n))
		}
	}
}

// valueError names the flag, and its environment variable if that is set.
func valueError(flag *kingpin.FlagModel, err error) error {
	if os.Getenv(flag.Envar) != "" {
		return fmt.Errorf("--%s or %s: %w", flag.Name, flag.Envar, err)
	}
	return fmt.Errorf("--%s: %w", flag.Name, err)
}

// allFlags returns the flags of all commands.
func allFlags(app *kingpin.Application) []*kingpin.FlagModel {
	model := app.Model()
	flags := model.Flags
	for _, command := range model.Commands {
		flags = slices.Concat(flags, command.Flags)
	}
	return flags
}

// withBoolValues replaces --NAME=true and --NAME=false, which charts and people write, by --NAME and
// --no-NAME, which kingpin requires.
func withBoolValues(app *kingpin.Application, args []string) ([]string, error) {
	flags := allFlags(app)
	args = slices.Clone(args)
	for i, arg := range args {
		name, text, hasValue := strings.Cut(arg, "=")
		isBool := slices.ContainsFunc(flags, func(f *kingpin.FlagModel) bool { return "--"+f.Name == name && f.IsBoolFlag() })
		if !hasValue || !isBool {
			continue
		}
		value, err := config.ParseBool(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		args[i] = name
		if !value {
			args[i] = "--no-" + name[len("--"):]
		}
	}
	return args, nil
}

// brokerFlag sets the ID of a broker, which is nil without the flag.
type brokerFlag struct {
	name string
	id   **int32
}

// String implements kingpin.Value.
func (f brokerFlag) String() string {
	if *f.id == nil {
		return ""
	}
	return strconv.Itoa(int(**f.id))
}

// Set implements kingpin.Value.
func (f brokerFlag) Set(text string) error {
	n, err := config.ParseInt(text, 0)
	if err != nil {
		return fmt.Errorf("%s: invalid broker ID %q", f.name, text)
	}
	*f.id = new(int32(n))
	return nil
}
