package evaluate

import (
	"context"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/util/annotations"
)

// Querier implements storage.Queryable.
func (s *store) Querier(int64, int64) (storage.Querier, error) {
	return querier{storage.NoopQuerier(), s}, nil
}

type querier struct {
	storage.Querier // for labels, which PromQL does not query
	store           *store
}

// Select implements storage.Querier. PromQL does not request sorted series.
func (q querier) Select(_ context.Context, _ bool, _ *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
	for _, m := range matchers {
		if m.Name == model.MetricNameLabel && m.Type == labels.MatchEqual {
			return &seriesSet{series: q.store.find(selector{metric: m.Value, matchers: matchers}), index: -1}
		}
	}
	return storage.EmptySeriesSet()
}

// find returns the series that a selector matches.
func (s *store) find(sel selector) (found []*series) {
	for _, series := range s.families[sel.metric].series {
		if sel.matches(series.Metric.Get) {
			found = append(found, series)
		}
	}
	return found
}

type seriesSet struct {
	series []*series
	index  int
}

func (s *seriesSet) Next() bool {
	s.index++
	return s.index < len(s.series)
}
func (s *seriesSet) At() storage.Series                { return promql.NewStorageSeries(s.series[s.index].Series) }
func (s *seriesSet) Err() error                        { return nil }
func (s *seriesSet) Warnings() annotations.Annotations { return nil }
