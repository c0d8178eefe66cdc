//go:build verify

package poll_test

import (
	"os"
	"testing"
	"time"
)

// learnedJobs are the groups in testdata/groups-05245d8.json. The rule of that release watched them for learnedDays.
var learnedJobs = map[string]string{
	"steady":      "reads",
	"sink":        "commits each 30m",
	"hourly":      "reads for 5m each 1h from 10m",
	"six-hourly":  "reads for 20m each 6h from 1h50m",
	"nightly":     "reads for 20m each 1d from 1h",
	"weekdays":    "reads for 20m each 1d from 22h45m on weekdays",
	"office":      "reads for 10h each 1d from 8h on weekdays",
	"weekly":      "reads for 30m each 1w from 3h",
	"fortnightly": "reads for 30m each 2w from 3h",
}

const learnedDays = 16*day + 12*time.Hour

// TestUpgradeKeepsRhythms checks that no job alerts after an upgrade, and that a steady group still does.
func TestUpgradeKeepsRhythms(t *testing.T) {
	playWeek(t, "4.4", time.Minute, func(w *week) {
		w.OffsetsRetention = 365 * day
		w.addTopic("orders", 10, 60*day)
		for name, does := range learnedJobs {
			w.setGroup(w.AddGroup(name, "orders"), does)
			w.commitAll(w.Groups[name], 0)
		}
		w.poller = nil
		w.run(learnedDays)
		saved, err := os.ReadFile("testdata/groups-05245d8.json")
		if err != nil {
			t.Fatal(err)
		}
		w.restart(saved)
		w.run(16 * day)
		w.setGroup(w.Groups["steady"], "hangs")
		w.run(25 * time.Minute)
		if alerts := w.alerts(); len(alerts) != 1 || alerts[0].alert != "KafkaConsumerGroupLagging steady" {
			t.Errorf("got %v, want only the alert of the steady group", alerts)
		}
	})
}
