//go:build cluster && verify

package acceptance

import (
	"testing"
	"time"
)

// TestExporterPage_KeepsTeam clicks through the views of a team with a lagging group, and of another team. Its cluster is
// simulated.
func TestExporterPage_KeepsTeam(t *testing.T) {
	t.Parallel()
	_, url := serveTeams(t)
	browser := startBrowser(t)
	b := openTab(browser, t, "payments", url+"/?owner=payments", 1280, true)
	b.waitForText(time.Minute, "payments-settlement-reconciler is lagging", "!search-")
	b.followLink(".latest a", "", "Timeline", "(group payments-settlement-reconciler) fired", "by owner payments", "!search-")
	b.followLink("#alerts a", "", "--group payments-settlement-reconciler", "by owner payments", "!search-")
	b.followLink(`nav a[href*="/groups"]`, "", "1 to 2 of 2", "!search-")
	b.checkConsole()

	b = openTab(browser, t, "search", url+"/?owner=search", 360, true)
	b.waitForText(time.Minute, "search-000", "!payments-")
	b.followLink(`nav a[href*="/history"]`, "", "Incidents", "by owner search", "!payments-")
	b.followLink(`nav a[href*="/topics"]`, "", "search.queries", "!payments.")
	b.followLink(`a[href*="/topics/search.queries"]`, "", "search-019", "and 90 more", "!search-020")
	b.followLink("#readers .pages a", "", "search-020", "search-109", "by owner search", "!search-019")
	b.checkWidth()
	b.checkConsole()
}
