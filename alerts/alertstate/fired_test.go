package alertstate

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// playFired returns the changes of one alert. Each character of the script is a minute: the alert is due (d), due as
// critical (c), pending (p) or without a cause (.), or evenkeel is stopped (_) or stopped and loses track (x).
func playFired(script string) string {
	minute := func(t time.Time) int { return int(t.Sub(clustertest.T0).Minutes()) }
	var fired Fired
	var changes []string
	s := &cluster.Snapshot{}
	for i, c := range script {
		s.Finished = clustertest.T0.Add(time.Duration(i) * time.Minute)
		var active []cluster.AlertState
		switch c {
		case 'x':
			s.TrackedSince = s.Finished
			continue
		case '_':
			continue
		case 'd':
			active = []cluster.AlertState{{Severity: "warning", Fires: clustertest.T0.Add(-time.Minute)}}
		case 'c':
			active = []cluster.AlertState{{Severity: "critical", Fires: s.Finished}}
		case 'p':
			active = []cluster.AlertState{{Severity: "warning", Fires: s.Finished.Add(time.Second)}}
		}
		fired = fired.Next(s, active, s.Finished.Sub(fired.At) > time.Minute)
		for _, a := range fired.Alerts {
			switch {
			case a.IsNew:
				changes = append(changes, fmt.Sprint("fired ", minute(a.Fired)))
			case !a.ResolvedAfter.IsZero():
				changes = append(changes, fmt.Sprint("resolved ", minute(a.ResolvedAfter), " to ", minute(a.Resolved)))
			case !a.IsFiring():
				changes = append(changes, fmt.Sprint("resolved ", minute(a.Resolved)))
			}
		}
	}
	return strings.Join(changes, ", ")
}

func TestFiredAndResolved(t *testing.T) {
	for script, want := range map[string]string{
		"ppp......":      "",
		"d":              "fired -1",
		"pd.....":        "fired 1",
		"pd.......":      "fired 1, resolved 7",
		"pd.....d......": "fired 1, resolved 13",
		"pdpppppppd":     "fired 1, resolved 7, fired 9",
		"pdcccccc":       "fired 1, fired 2, resolved 7",
		"pd________d":    "fired 1",
		"pd__....":       "fired 1, resolved 6",
		"pd________.":    "fired 1, resolved 1 to 10",
		"pd._______.":    "fired 1, resolved 7",
		"pd._______d":    "fired 1, resolved 7, fired 10",
		"pd.__d......":   "fired 1, resolved 11",
		"pd______pppppp": "fired 1, resolved 13",
		"pdxxxxxxpppppp": "fired 1",
	} {
		clustertest.Equal(t, script, playFired(script), want)
	}
}

func TestAlertResolvesAfterClockWasSetBack(t *testing.T) {
	tomorrow := clustertest.T0.Add(24 * time.Hour)
	fired := Fired{At: tomorrow, Alerts: []cluster.FiredAlert{{Fired: tomorrow, Inactive: tomorrow}}}
	fired = fired.Next(&cluster.Snapshot{Finished: clustertest.T0}, nil, false)
	clustertest.Equal(t, "at first", fired.Alerts[0].IsFiring(), true)
	fired = fired.Next(&cluster.Snapshot{Finished: clustertest.T0.Add(KeepFiring)}, nil, false)
	clustertest.Equal(t, "later", fired.Alerts[0].IsFiring(), false)
}

func TestTestAlertIsAnotherAlert(t *testing.T) {
	test := cluster.AlertTest{ID: "test-1", Alert: "A"}
	fired := Fired{}.Next(&cluster.Snapshot{Finished: clustertest.T0}, []cluster.AlertState{{Name: "A"}, test.State()}, false)
	clustertest.Equal(t, "alerts", len(fired.Alerts), 2)
}
