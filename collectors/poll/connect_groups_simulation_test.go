//go:build simulation || race

package poll_test

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestDeletedConnectGroupIsForgotten(t *testing.T) {
	playWeek(t, "4.4", time.Minute, func(w *week) {
		g := w.AddGroup("connect-old")
		g.Protocol = "connect"
		w.expectAfter(2 * time.Hour)
		g.Delete()
		w.expectAfter(23*time.Hour, "group connect-old")
		w.expectAfter(2 * time.Hour)
		w.restart(w.save())
		w.expectAfter(5 * time.Minute)
		if cluster.JudgedGroup(w.last, g.Name) != nil {
			t.Error("the group is still exported")
		}
	})
}
