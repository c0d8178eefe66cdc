package cli

import (
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/internal/config"
)

type flagKind uint8

const (
	textFlag flagKind = iota
	boolFlag
	listFlag // may be repeated
)

// flagValue is a kingpin.Value that reads a flag or its environment variable like a key of the configuration file.
type flagValue[T any] struct {
	// flag is nil for an argument.
	flag  *kingpin.FlagClause
	kind  flagKind
	to    *T
	parse func(text string) (T, error)
	// text is what was typed. It is kept because nothing can be logged until all flags are parsed.
	text string
}

func valueVar[T any](flag *kingpin.FlagClause, kind flagKind, to *T, parse func(string) (T, error)) {
	flag.SetValue(&flagValue[T]{flag: flag, kind: kind, to: to, parse: parse})
}

func boolVar(flag *kingpin.FlagClause, to *bool) {
	valueVar(flag, boolFlag, to, config.ParseBool)
}

func durationVar(flag *kingpin.FlagClause, to *time.Duration) {
	valueVar(flag, textFlag, to, config.ParseDuration)
}

// String implements kingpin.Value.
func (v *flagValue[T]) String() string { return fmt.Sprint(*v.to) }

// Set implements kingpin.Value. Errors name the flag, and its environment variable if that is set.
func (v *flagValue[T]) Set(text string) (err error) {
	v.text = text
	*v.to, err = v.parse(text)
	if err == nil || v.flag == nil {
		return err
	}
	flag := v.flag.Model()
	if os.Getenv(flag.Envar) != "" {
		return fmt.Errorf("--%s or %s: %w", flag.Name, flag.Envar, err)
	}
	return fmt.Errorf("--%s: %w", flag.Name, err)
}

// IsBoolFlag allows --NAME and --no-NAME.
func (v *flagValue[T]) IsBoolFlag() bool { return v.kind == boolFlag }

// IsCumulative allows to repeat the flag.
func (v *flagValue[T]) IsCumulative() bool { return v.kind == listFlag }

// warnMissingUnits warns about durations such as --for=30, by which people often mean minutes.
func warnMissingUnits(flags []*kingpin.FlagModel) {
	for _, flag := range flags {
		v, isDuration := flag.Value.(*flagValue[time.Duration])
		if !isDuration {
			continue
		}
		if n, err := config.ParseInt(v.text, 1); err == nil {
			slog.Warn("A duration without a unit means seconds", "flag", "--"+flag.Name, "action", fmt.Sprintf("Write %ds, %[1]dm or %[1]dh.", n))
		}
	}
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

func parseBrokerID(text string) (*int32, error) {
	n, err := config.ParseInt(text, 0)
	if err != nil {
		return nil, fmt.Errorf("invalid broker ID %q", text)
	}
	return new(int32(n)), nil
}
