package groups

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

func TestWatchedGroupsWithShards(t *testing.T) {
	shards := 0
	for i := range 2 {
		cfg := &config.Cluster{Shard: config.Shard{Index: i, Of: 2}}
		cfg.Groups.Watch = []string{"w"}
		shards += len(NewReader(cfg, nil).known)
	}
	if shards != 1 {
		t.Errorf("%d shards read the group, want 1", shards)
	}
}

func TestKnownGroupsAreLimited(t *testing.T) {
	known := knownGroups{}
	for i := range maxKnownGroups + 1 {
		known.add(fmt.Sprint("g", i), time.Now(), "test")
	}
	if len(known) != maxKnownGroups {
		t.Errorf("%d groups are cached", len(known))
	}
}
