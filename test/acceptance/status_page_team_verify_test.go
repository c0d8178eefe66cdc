//go:build cluster && verify

package acceptance

import (
	"fmt"
	"testing"
	"time"
)

// TestStatusPageKeepsTeam clicks through the view of one team while the groups of two teams are lagging. Its cluster is
// simulated.
func TestStatusPageKeepsTeam(t *testing.T) {
	t.Parallel()
	_, url := serveTeams(t)
	browser := startBrowser(t)
	b := openTab(browser, t, "team", url+"/?owner=payments", 1280, true)
	click := func(selector string, want ...string) {
		t.Helper()
		evaluate[int](b, fmt.Sprintf(`document.querySelector(%q).click(); 1`, selector))
		b.waitForText(time.Minute, append(want, "filtered by owner payments", "!search-")...)
	}
	b.waitForText(time.Minute, "payments-settlement-reconciler is lagging", "!search-")
	click(".latest a", "Timeline", "(group payments-settlement-reconciler) fired")
	click("#alerts a", "--group payments-settlement-reconciler")
	click(`nav a[href*="/history"]`, "Incidents", "payments-settlement-reconciler is lagging")
	click(`nav a[href*="/groups"]`, "1 to 2 of 2")
	b.checkConsole()

	other := openTab(browser, t, "other team", url+"/?owner=search", 360, true)
	other.waitForText(time.Minute, "search-000", "!payments-")
	other.checkWidth()
}
