package cli

import (
	"context"
	"log/slog"
	"maps"
	"os"
	"slices"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/internal/config"
)

type alertTestFlags struct {
	commands.AlertTestOptions
	// subjects contains the values of the subject flags by label.
	subjects map[string]*string
}

// add declares the command. Most flags have no environment variable, because EVENKEEL_FOR and others are meant for other
// commands.
func (f *alertTestFlags) add(app *kingpin.Application) {
	cmd := app.Command("test-alert", "Fire an alert as a test, to check that its notification arrives. Exit status: 0 scraped or accepted, 1 failed.")
	cmd.Action(f.validate)
	cmd.Arg("alert", "Name of the alert, such as KafkaOfflinePartitions.").Required().HintOptions(alert.Names()...).StringVar(&f.Alert)
	cmd.Flag("cluster", "Cluster. Required if the configuration has several.").StringVar(&f.Cluster)
	f.subjects = map[string]*string{}
	for _, label := range slices.Sorted(maps.Keys(api.SubjectFlags)) {
		f.subjects[label] = cmd.Flag(api.SubjectFlags[label], "Subject of an alert with the "+label+" label.").NoEnvar().String()
	}
	cmd.Flag("severity", "Severity of KafkaDiskFilling or KafkaNewFailure: warning (default) or critical.").NoEnvar().StringVar(&f.Severity)
	durationVar(cmd.Flag("for", "Duration of the test, from 10s to 1h.").Default("5m").NoEnvar(), &f.For)
	durationVar(cmd.Flag("wait", "Wait up to this long until the alert is scraped or accepted.").Default("2m").NoEnvar(), &f.Wait)
}

func (f *alertTestFlags) validate(*kingpin.ParseContext) error {
	f.Subjects = map[string]string{}
	for label, value := range f.subjects {
		f.Subjects[label] = *value
	}
	return f.Validate()
}

func runAlertTest(ctx context.Context, cfg *config.Config, opts commands.AlertTestOptions, log *slog.Logger) int {
	opts.By = currentUser()
	opts.Out = os.Stdout
	opts.Logger = log
	return printResult("", commands.FireTest(ctx, cfg, opts))
}
