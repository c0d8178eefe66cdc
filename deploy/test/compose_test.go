package test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/cli"
)

// TestCompose checks that `docker compose up` finds the files that it mounts, that Grafana gets nothing but
// dashboards, and that other machines cannot connect to the ports.
func TestCompose(t *testing.T) {
	options, err := cli.NewProjectOptions([]string{"../compose.yml"}, cli.WithResolvedPaths(true))
	if err != nil {
		t.Fatal(err)
	}
	project, err := options.LoadProject(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for name, service := range project.Services {
		for _, v := range service.Volumes {
			if _, err := os.Stat(v.Source); v.Type == "bind" && err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if v.Target == "/var/lib/grafana/dashboards/evenkeel" {
				checkDashboards(t, v.Source)
			}
		}
		for _, p := range service.Ports {
			if p.HostIP != "127.0.0.1" {
				t.Errorf("%s: port %s is open to other machines", name, p.Published)
			}
		}
	}
}

func checkDashboards(t *testing.T, dir string) {
	t.Helper()
	for _, file := range glob(t, dir+"/*") {
		if !strings.HasPrefix(filepath.Base(file), "evenkeel-") {
			t.Errorf("%s is no dashboard", file)
		}
	}
}
