package project

import (
	"os"
	"strings"
	"testing"
)

func TestCopiesHaveTheAddress(t *testing.T) {
	for _, name := range []string{"deploy/helm/evenkeel/Chart.yaml", "deploy/nfpm.yaml", "dashboards/evenkeel-cluster.json", "Dockerfile"} {
		text, err := os.ReadFile("../../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), Repository) {
			t.Errorf("%s lacks %s: run make update", name, Repository)
		}
	}
}
