package cli

import (
	"context"
	"errors"
	"log/slog"
	"os"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/exporter/report"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/requests"
)

var errLongMaintenance = errors.New("--for must be at most a week (7d): run the command again later to extend the maintenance")

func addMaintenance(app *kingpin.Application, o *report.MaintenanceOptions) {
	cmd := app.Command("maintenance", "Check that nodes can be restarted, and announce that they will be down. Exit status: 0 announced, 2 no, 3 unknown.")
	cmd.Arg("nodes", "Brokers, KRaft controllers and ZooKeeper servers, such as 1, 1,4,7, rack:a or zk1:2181.").Required().SetValue(&o.Nodes)
	cmd.Flag("cluster", "Cluster. Required if the configuration has several.").StringVar(&o.Cluster)
	durationVar(cmd.Flag("for", "Time until the nodes must be back, such as 1h, and at most a week; 0s ends the maintenance.").Required(), &o.For)
	durationVar(cmd.Flag("wait", "Wait up to this long, such as 30m, until the nodes can be restarted and all others are running and in sync."), &o.Wait)
	cmd.Flag("reason", "Reason to show to other operators.").StringVar(&o.Reason)
	boolVar(cmd.Flag("force", "Announce the maintenance even if the restart check does not say yes."), &o.Force)
}

func runMaintenance(ctx context.Context, cfg *config.Config, opts report.MaintenanceOptions, log *slog.Logger) int {
	if opts.For > requests.MaxMaintenance {
		return fail(exitInvalidReport, errLongMaintenance)
	}
	opts.By = currentUser()
	opts.Color = useColor(os.Stdout)
	opts.Out = os.Stdout
	opts.Logger = log
	verdict, err := report.Maintain(ctx, cfg, opts)
	if err != nil {
		return fail(exitInvalidReport, err)
	}
	return int(verdict)
}
