package poll

import (
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/evenkeel/evenkeel/collectors/analysis"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// pollerWith returns a poller of a cluster that has more keys in its configuration.
func pollerWith(t *testing.T, f *fakeCluster, keys string) *Poller {
	t.Helper()
	cfg, err := config.Parse("test.yml", []byte(`clusters: [{name: c, zookeeper: {servers: ["z1:2181"]}, `+keys+`}]`))
	if err != nil {
		t.Fatal(err)
	}
	return newPoller(cfg.Clusters[0], analysis.Memory{}, f, registryOf{f}, f, slog.New(slog.DiscardHandler))
}

// wantNotices checks the subjects of the problems of a kind, and that they are only notices.
func wantNotices(t *testing.T, s *cluster.Snapshot, kind cluster.ProblemKind, want ...string) {
	t.Helper()
	var got []string
	for _, p := range s.Problems {
		if p.Key.Kind == kind && p.Severity == cluster.SeverityInfo {
			got = append(got, p.Key.Subject)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("%s: got notices for %q, want %q", kind, got, want)
	}
}

func TestUnmatchedOwners(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake()
		p := pollerWith(t, f, `labels: {owner: rest}, topics: {exclude: ^__}, owners: [
  {name: web, groups: [^g$, ^new$], topics: [^test$, ^te, ^typo, ^__]},
  {name: pay, groups: [^g, ^new$]}]`)
		s := p.poll(t)
		wantNotices(t, s, "unmatched group owner", "^g", "^new$")
		wantNotices(t, s, "unmatched topic owner", "^__", "^typo")

		f.groups[1] = []string{"g", "g2"}
		wantNotices(t, p.poll(t), "unmatched group owner", "^new$")
	})
}
