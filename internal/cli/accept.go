package cli

import (
	"context"
	"log/slog"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/exporter/report"
	"github.com/evenkeel/evenkeel/internal/config"
)

type acceptFlags struct {
	cluster string
}

func (f *acceptFlags) add(app *kingpin.Application) {
	cmd := app.Command("accept", "Accept a cluster that was replaced on purpose, or to which the configured addresses now lead.")
	cmd.Flag("cluster", "Cluster. Required if the configuration has several.").StringVar(&f.cluster)
}

func runAccept(ctx context.Context, cfg *config.Config, f *acceptFlags, log *slog.Logger) int {
	return printResult(report.Accept(ctx, cfg, f.cluster, currentUser(), log))
}
