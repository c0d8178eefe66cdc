//go:build simulation || race

package lag

import (
	"testing"
	"time"
)

func TestLagTimeDuringBacklog(t *testing.T) {
	for name, readers := range map[string][]backlogReader{
		"slow":               {slowReader},
		"replay":             {replayReader},
		"fast replay":        {{behind: backlogHistory, speed: 60, fetch: 10}},
		"replay by fetches":  {{behind: backlogHistory, speed: 20, fetch: 500}},
		"replay beside slow": {replayReader, slowReader},
	} {
		for traffic, isBursty := range map[string]bool{"steady": false, "bursty": true} {
			t.Run(name+"/"+traffic, func(t *testing.T) {
				var a accuracy
				for seed := range *backlogSeeds {
					b := newBacklogTest(seed, isBursty, readers...)
					for range 18 * time.Minute / interval {
						for i, g := range b.poll() {
							a.add(g.LagTime, b.trueAge(i))
						}
					}
				}
				t.Logf("%s: %+v", t.Name(), a)
				if a.present < a.polls || a.within10Percent < a.polls*9/10 {
					t.Error("want a value in every poll, and nine of ten within 10%")
				}
			})
		}
	}
}
