package coordination

import (
	"errors"
	"io"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/sharedstate"
)

func TestExplainLockError(t *testing.T) {
	down := []cluster.Server{{Mode: cluster.ModeUnreachable}}
	for name, c := range map[string]struct {
		ensemble  *cluster.Ensemble
		isRetired bool
	}{
		"before the first poll":     {nil, false},
		"outage":                    {&cluster.Ensemble{Servers: down}, false},
		"stopped after a migration": {&cluster.Ensemble{Servers: down, Optional: true}, true},
	} {
		err := explainLockError(io.EOF, c.ensemble)
		if !errors.Is(err, io.EOF) || errors.Is(err, sharedstate.ErrRetiredStore) != c.isRetired {
			t.Errorf("%s: %v", name, err)
		}
	}
}
