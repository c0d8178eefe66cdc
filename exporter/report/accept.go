package report

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"strings"

	"github.com/evenkeel/evenkeel/internal/config"
)

var errNoInstance = errors.New("no running evenkeel found: run this command on its host, as the same user or group and with the same configuration")

// Accept tells the running evenkeel that a cluster was replaced on purpose, and returns the result in words. The name
// may be empty if the configuration has only one cluster.
func Accept(ctx context.Context, cfg *config.Config, name, user string, log *slog.Logger) (string, error) {
	c, err := selectCluster(cfg.Clusters, name)
	if err != nil {
		return "", err
	}
	// The instance polls twice, and may have to finish another poll before each of them.
	ctx, cancel := context.WithTimeout(ctx, commandTimeout+4*c.Poll.Timeout)
	defer cancel()
	e, err := newElector(ctx, cfg, c, log)
	if err != nil {
		return "", fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	defer e.close()
	instance, isRunning := e.(*server)
	if !isRunning {
		return "", errNoInstance
	}
	text, err := instance.post(ctx, "accept", url.Values{"by": {user}}, nil)
	if err != nil {
		return "", fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	return strings.TrimSpace(string(text)), nil
}
