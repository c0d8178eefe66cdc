package alerts

import "github.com/evenkeel/evenkeel/internal/config"

// Files returns the built-in rules for a Prometheus server, without overrides.
func Files() []File { return withoutOverrides(ForPrometheus) }

// Joined returns Files as a single file.
func Joined() ([]byte, error) { return Join(Files()) }

// Evaluable returns the built-in rules for evenkeel's own evaluator, without overrides.
func Evaluable() []File { return withoutOverrides(ForEvaluator) }

func withoutOverrides(build func(config.Alerts) ([]File, error)) []File {
	files, err := build(config.Alerts{})
	// Only overrides can be invalid.
	if err != nil {
		panic(err)
	}
	return files
}
