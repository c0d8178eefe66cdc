package exporter

import (
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/exporter/watch"
)

// manySeries is the size of a scrape above which evenkeel suggests turning off per-partition series.
const manySeries = 250_000

// checkSeries returns an error if a scrape would have many series now, whether or not anybody scrapes.
func checkSeries(watchers []*watch.Watcher) error {
	series := 0
	for _, part := range scrapedParts(watchers, time.Now()) {
		series += part.Samples()
	}
	if series <= manySeries {
		return nil
	}
	return fmt.Errorf("a scrape has %d series, more than %d", series, manySeries)
}
