package cli

import (
	"fmt"
	"log/slog"
	"os"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/internal/config"
)

// clusterCommands are the commands that concern a cluster.
var clusterCommands = []string{"check", "lag", "elect", "maintenance", "pause", "resume", "exclude", "accept"}

// remoteFlags name the running instances that a command asks.
type remoteFlags struct {
	urls       []string
	isSet      bool
	clientFile string
}

func (f *remoteFlags) add(app *kingpin.Application) {
	for _, name := range clusterCommands {
		cmd := app.GetCommand(name)
		cmd.Flag("url", "URL of the running evenkeel to ask, instead of a configuration. Repeat it for replicas and shards.").
			PlaceHolder("URL").IsSetByUser(&f.isSet).StringsVar(&f.urls)
		cmd.Flag("http.config.file", "Prometheus HTTP client configuration for --url, with TLS and authentication settings.").
			PlaceHolder("FILE").StringVar(&f.clientFile)
	}
}

// remoteConfiguration returns nil if the command has no URL. EVENKEEL_URL gives way to flags that describe a cluster.
func (o *options) remoteConfiguration() (*config.Config, error) {
	other := o.setClusterFlag()
	if o.configFile != "" {
		other = "--config.file"
	}
	switch {
	case o.remote.isSet && other != "":
		return nil, fmt.Errorf("--url cannot be combined with %s, because the running evenkeel has its own configuration", other)
	case len(o.remote.urls) == 0:
		return nil, nil
	case other != "":
		slog.Info("Ignoring EVENKEEL_URL, because a flag describes the cluster", "flag", other)
		return nil, nil
	case !o.remote.isSet && os.Getenv("EVENKEEL_CONFIG") != "":
		slog.Warn("Ignoring EVENKEEL_CONFIG, because EVENKEEL_URL is set")
	}
	return config.FromURLs(o.remote.urls, o.remote.clientFile)
}
