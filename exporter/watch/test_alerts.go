package watch

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alertstate"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxAlertTests limits the tests that run in a cluster at the same time.
const maxAlertTests = 10

var errTooManyTests = fmt.Errorf("%d tests are already running: wait until one has ended", maxAlertTests)

// AlertTests contains the running tests of a cluster. They are not saved, so a restart ends them. It is safe for
// concurrent use, because a reload passes it on while the old watcher is still polling.
type AlertTests struct {
	mu      sync.Mutex
	running []runningTest
}

type runningTest struct {
	cluster.AlertTest
	// scraper describes the last client that has scraped the test, and is empty until one has.
	scraper string
}

func (a *AlertTests) index(id string) int {
	return slices.IndexFunc(a.running, func(t runningTest) bool { return t.ID == id })
}

// Add starts a test with the next poll. It does nothing if a test with that ID is running.
func (a *AlertTests) Add(t cluster.AlertTest) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.index(t.ID) >= 0 {
		return nil
	}
	if len(a.running) >= maxAlertTests {
		return errTooManyTests
	}
	a.running = append(a.running, runningTest{AlertTest: t})
	return nil
}

// Scraper returns who has last scraped a test, or "".
func (a *AlertTests) Scraper(id string) (scraper string, isRunning bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := a.index(id); i >= 0 {
		return a.running[i].scraper, true
	}
	return "", false
}

// NoteScrape records that a client has received the metrics of some tests.
func (a *AlertTests) NoteScrape(tests []cluster.AlertTest, scraper string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, t := range tests {
		if i := a.index(t.ID); i >= 0 {
			a.running[i].scraper = scraper
		}
	}
}

// update drops the tests that have ended, and returns those that belong on a snapshot.
//
// A test ends when the real alert fires for its subject. The rules look up the texts of an alert by its labels, which
// the test has too, so the real notification could otherwise say that it is a test.
func (a *AlertTests) update(s *cluster.Snapshot) (tests []cluster.AlertTest) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.running = slices.DeleteFunc(a.running, func(t runningTest) bool {
		_, isFiring := RealAlert(s, t.AlertTest)
		return isFiring || !time.Now().Before(t.End)
	})
	for _, t := range a.running {
		// The alert of a later test would still be pending in this snapshot.
		if !t.Start.After(s.Finished) {
			tests = append(tests, t.AlertTest)
		}
	}
	return tests
}

// nextEnd returns a channel that receives when the next test ends. It is nil if there is none.
func (a *AlertTests) nextEnd() <-chan time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	var waits []time.Duration
	for _, t := range a.running {
		if wait := time.Until(t.End); wait > 0 {
			waits = append(waits, wait)
		}
	}
	if len(waits) == 0 {
		return nil
	}
	return time.After(slices.Min(waits))
}

// RealAlert returns the state of the alert that a test imitates. A firing alert is also active.
func RealAlert(s *cluster.Snapshot, t cluster.AlertTest) (isActive, isFiring bool) {
	for _, state := range alertstate.ActiveAlerts(s.RiskFindings(), s.Problems) {
		if state.Name == t.Alert && state.Subject == t.Subject {
			return true, !s.Finished.Before(state.Fires)
		}
	}
	return false, false
}
