package api

import (
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/evenkeel/evenkeel/alerts/totals"
	"github.com/evenkeel/evenkeel/internal/config"
)

// Totals summarizes the outages, lag and alerts of a period.
type Totals struct {
	Origin
	totals.Report
}

// SumUp returns the totals that a query selects. The instance is empty for stored totals.
func SumUp(c *config.Cluster, instance string, ledger *totals.Ledger, q totals.Query) (*Totals, error) {
	if !MatchesOwner(c.Owners, q.Owner) {
		return nil, UnknownOwnerError(q.Owner)
	}
	report, err := ledger.Report(q, time.Now())
	if err != nil {
		return nil, fmt.Errorf("month: %w", err)
	}
	if !c.Shard.First() {
		report.Availability = nil
	}
	return &Totals{Origin: originOf(c, instance), Report: report}, nil
}

// ParseTotalsQuery returns the query that the parameters of a request describe.
func ParseTotalsQuery(query url.Values) (q totals.Query, err error) {
	for name, values := range query {
		switch {
		case len(values) > 1:
			err = errors.New("must not be repeated")
		case name != "month" && name != "owner":
			err = errors.New("there is no such parameter: use month and owner")
		}
		if err != nil {
			return q, fmt.Errorf("parameter %.40q: %w", name, err)
		}
	}
	return totals.Query{Month: query.Get("month"), Owner: query.Get("owner")}, nil
}
