//go:build verify

package poll_test

import (
	"fmt"
	"testing"
	"time"
)

// TestGroupsMonths_Scenes plays long cases.
func TestGroupsMonths_Scenes(t *testing.T) { playCases(t, "testdata/months/*.yaml") }

// TestGroupsMonths_MemoryOfManyGroups has 100 groups for weeks. Each day, 5 are deleted, and 5 new ones start.
func TestGroupsMonths_MemoryOfManyGroups(t *testing.T) {
	const (
		groups = 100
		change = 5
		// bytesOfGroup is enough for its waits of 16 days.
		bytesOfGroup = 5000
	)
	playWeek(t, "4.4", time.Minute, func(w *week) {
		w.addTopic("orders", 10, 7*day)
		add := func(i int) {
			w.setGroup(w.AddGroup(fmt.Sprint("group", i), "orders"), "reads for 20m each 6h")
		}
		for i := range groups {
			add(i)
		}
		for d := range 15 {
			for i := range change {
				w.setGroup(w.Groups[fmt.Sprint("group", d*change+i)], "deleted")
				add(groups + d*change + i)
			}
			w.run(day)
			size := len(w.save())
			remembered := len(w.poller.Memory(w.last).Groups)
			if remembered > groups+2*change || size > groups*bytesOfGroup {
				t.Errorf("after %d days: %d groups are remembered, and the state has %d bytes", d+1, remembered, size)
			}
		}
		for name, g := range w.poller.Memory(w.last).Groups {
			if len(g.Topics) > 0 {
				t.Errorf("the topics of %s are remembered, although Kafka lists them", name)
			}
		}
	})
}
