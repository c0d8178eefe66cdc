package cli

import (
	"log/slog"
	"os"
	"regexp"
	"strings"

	"github.com/alecthomas/kingpin/v2"
)

// serviceEnvironment has the environment variables of the systemd service, such as passwords for the
// configuration. Commands need them, too.
const serviceEnvironment = "/etc/default/evenkeel"

// loadEnvironment sets the variables in a file for systemd (EnvironmentFile), except those that are set
// already. It returns all variables of the file. Not everyone may read the file, and many systems have none.
func loadEnvironment(path string) map[string]string {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	variables := map[string]string{}
	for line := range strings.Lines(string(data)) {
		name, value, found := strings.Cut(strings.TrimSpace(line), "=")
		if !found || strings.ContainsAny(name[:min(len(name), 1)], "#;") {
			continue
		}
		variables[name] = unquote(strings.TrimSpace(value))
	}
	for name, value := range variables {
		if _, isSet := os.LookupEnv(name); !isSet {
			_ = os.Setenv(name, value) // an invalid name has no effect
		}
	}
	return variables
}

var (
	escapedInQuotes = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\$`, `$`, "\\`", "`")
	escaped         = strings.NewReplacer(`\\`, `\`, `\`, "")
)

// unquote returns the value that systemd reads. Unlike a shell, it keeps $.
func unquote(text string) string {
	inner, isQuoted := strings.CutPrefix(text, "'")
	if isQuoted {
		return strings.TrimSuffix(inner, "'")
	}
	inner, isQuoted = strings.CutPrefix(text, `"`)
	if isQuoted {
		return escapedInQuotes.Replace(strings.TrimSuffix(inner, `"`))
	}
	return escaped.Replace(text)
}

// otherVariables matches the variables that are no flags: those of evenkeel, its packages and its test bed, and those that
// Kubernetes sets for a service.
var otherVariables = regexp.MustCompile(`^EVENKEEL_(CONFIG|CONFIG_FILE|VERSION|ARGS|TESTBED_CACHE)$|_SERVICE_(HOST|PORT)|_PORT($|_\d)`)

// warnUnknownVariables warns about variables that look like those of flags. With a configuration file, any variable may
// be in use.
func warnUnknownVariables(app *kingpin.Application) {
	known := map[string]bool{}
	for _, flag := range allFlags(app) {
		known["EVENKEEL_"+strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(flag.Name))] = true
	}
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "EVENKEEL_") && !known[name] && !otherVariables.MatchString(name) {
			slog.Warn("Environment variable has no effect: there is no such flag", "variable", name)
		}
	}
}
