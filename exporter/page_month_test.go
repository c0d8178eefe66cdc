package exporter

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/alerts/incidents"
	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/security"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/fakenet"
	"github.com/evenkeel/evenkeel/test/util/simulation"
	"github.com/evenkeel/evenkeel/test/util/snapshottest"
)

var (
	outageBars = regexp.MustCompile(`<a href="([^"]*)#incidents".*class="offscreen">\w+ ([\d-]+): outage for`)
	// summaryFigures matches the availability, the durations and the alerts in the output of history --summary.
	summaryFigures = regexp.MustCompile(`[\d.]+%|\d+ (days|h|min) \d+ (h|min|s)|Kafka\w+`)
)

func TestMonthLeadsToIncidentsOfDay(t *testing.T) {
	usual := security.DialSocket
	security.DialSocket = fakenet.Dial
	defer func() { security.DialSocket = usual }()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2000, 1, 31, 23, 0, 0, 0, time.UTC)))
		p := &pipeline{Cluster: simulation.New(simulation.Releases["4.4"]), t: t}
		p.CreateTopic("clicks", 3, 3).Rate = 10
		p.CreateTopic("orders", 3, 1).Rate = 10
		p.AddGroup("search", "clicks")
		p.Advance()
		go p.advance()
		p.startInstances(config.Shard{})
		p.listen()
		e := (*p.instances.Load())[0]
		playOutage := func(broker int32, d time.Duration) (id string) {
			time.Sleep(5 * time.Minute)
			p.change(func() { p.Kill(p.Brokers[broker]) })
			time.Sleep(d)
			p.change(func() { p.Start(p.Brokers[broker]) })
			time.Sleep(5 * time.Minute)
			p.change(func() {
				for partition := range p.Partitions() {
					p.ElectPreferred(partition)
				}
			})
			time.Sleep(50 * time.Minute)
			return e.watchers[0].Incidents().List(incidents.Filter{Broker: &broker}).Incidents[0].ID
		}
		ids := map[string]string{"2000-01-31": playOutage(1, 4*time.Minute)}
		p.change(func() { p.AddGroup("search-orders", "orders") })
		ids["2000-02-01"] = playOutage(2, 7*time.Minute)
		// No poll may fall between the page and the command.
		p.stop()
		time.Sleep(time.Hour)

		for _, c := range []struct{ owner, month, outages string }{
			{"", "", "2000-01-31 2000-02-01"},
			{"", "2000-01", "2000-01-31"},
			{"payments", "2000-02", "2000-02-01"},
			{"search", "", "2000-02-01"},
			{"ghosts", "", ""},
		} {
			_, page := fetch(t, e, http.MethodGet, "/clusters/a/history?owner="+c.owner+"&month="+c.month)
			var days []string
			for _, bar := range outageBars.FindAllStringSubmatch(page, -1) {
				days = append(days, bar[2])
				_, dayPage := fetch(t, e, http.MethodGet, "/clusters/a/history"+html.UnescapeString(bar[1]))
				for day, id := range ids {
					clustertest.Equal(t, bar[1]+" lists "+id, strings.Contains(dayPage, "/history/"+id), day == bar[2])
				}
			}
			clustertest.Equal(t, "outages of "+c.owner+" "+c.month, strings.Join(days, " "), c.outages)

			text, err := runHistory(t, p.remote, commands.HistoryOptions{Summary: true, Month: c.month, Filter: incidents.Filter{Owner: c.owner}})
			figures := summaryFigures.FindAllString(text, -1)
			if err != nil || len(figures) < 3 {
				t.Fatalf("the command has printed %q: %v", figures, err)
			}
			summary, rest, _ := strings.Cut(page, `<ol class="days">`)
			_, tables, _ := strings.Cut(rest, `id="month-tables"`)
			tables, _, _ = strings.Cut(tables, `id="charts"`)
			snapshottest.Contains(t, summary+tables, figures...)
		}

		expect(t, e, "/clusters/a/history", `href="?month=2000-01"`, `href="?month=2000-02"`, "!day=2000-01-30")
		expect(t, e, "/clusters/a/history?month=2000-01", ids["2000-01-31"], "!"+ids["2000-02-01"])
		expect(t, e, "/clusters/a/history?month=1999-12", "Nothing was recorded", "does not go back", "!100.000%")
		expect(t, e, "/clusters/a/history?day=2000-01-31&q=broker", `name="day" value="2000-01-31"`, `!class="days"`, "!"+ids["2000-02-01"])
		for _, query := range []string{"month=January", "month=2000-03", "day=31"} {
			res, _ := fetch(t, e, http.MethodGet, "/clusters/a/history?"+query)
			clustertest.Equal(t, "status of "+query, res.StatusCode, http.StatusNotFound)
		}
	})
}
