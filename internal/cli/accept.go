package cli

import (
	"context"
	"fmt"
	"log/slog"
	"os"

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
	result, err := report.Accept(ctx, cfg, f.cluster, currentUser(), log)
	if err != nil {
		return fail(1, err)
	}
	fmt.Fprintln(report.Terminal{Out: os.Stdout}, result)
	return 0
}
