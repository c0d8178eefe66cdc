package page

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/history"
)

// The size of a chart in its own units. The page stretches it.
const (
	chartWidth  = 600
	chartHeight = 40
	chartTicks  = 5
)

// minChartSpan is the time that a chart shows at least. It grows to history.Span.
const minChartSpan = 4 * time.Minute

// chart is the last hour of a figure. Line and Area are the paths of an SVG. Between two samples
// the line reaches their lowest and highest value, so that short peaks are visible.
type chart struct {
	Line, Area string
	Top        string          // value at the upper edge; empty if no value is above 0
	Ticks      []string        // times, evenly spaced
	Peak       *history.Sample // the worst value
	Last       *history.Sample // last known value
}

// newChart draws samples, oldest first, on a scale that starts at 0. If low is true, the lowest value is the worst.
// After maxGap without a sample, the value is unknown.
func newChart(samples []history.Sample, now time.Time, low bool, maxGap time.Duration, format func(float64) string) *chart {
	c := &chart{}
	span := minChartSpan
	top := 0.0
	for i := range samples {
		s := &samples[i]
		if !s.Known {
			continue
		}
		if c.Last == nil {
			span = min(max(span, now.Sub(s.At)), history.Span)
		}
		top = max(top, s.Max)
		c.Last = s
		if c.Peak == nil || !low && s.Max >= c.Peak.Max || low && s.Min <= c.Peak.Min {
			c.Peak = s
		}
	}
	for i := range chartTicks {
		c.Ticks = append(c.Ticks, minute(now.Add(-span*time.Duration(chartTicks-1-i)/(chartTicks-1))))
	}
	if c.Last == nil {
		return c
	}
	if top > 0 {
		c.Top = format(top)
	}
	c.draw(samples, now, span, maxGap, cmp.Or(top, 1))
	return c
}

// draw sets the paths. The chart shows a time span until now, and values from 0 to top.
func (c *chart) draw(samples []history.Sample, now time.Time, span, maxGap time.Duration, top float64) {
	x := func(t time.Time) float64 {
		return chartWidth * max(1-now.Sub(t).Seconds()/span.Seconds(), 0)
	}
	y := func(v float64) float64 { return chartHeight - 2 - (chartHeight-4)*v/top }
	var line, area strings.Builder
	continues := false // the line, from the sample before
	for i, s := range samples {
		if !s.Known {
			continue
		}
		if !continues {
			fmt.Fprintf(&line, "M%.1f %.1f", x(s.At), y(s.Last))
			fmt.Fprintf(&area, "M%.1f %d", x(s.At), chartHeight)
		}
		end := now
		continues = false
		if i+1 < len(samples) {
			end = samples[i+1].At
			continues = samples[i+1].Known
		}
		if end.Sub(s.At) > maxGap {
			end = s.At.Add(maxGap)
			continues = false
		}
		steps := fmt.Sprintf("V%.1fH%.1f", y(s.Last), x(end))
		if s.Min != s.Max {
			steps = fmt.Sprintf("V%.1fV%.1f", y(s.Min), y(s.Max)) + steps
		}
		line.WriteString(steps)
		area.WriteString(steps)
		if !continues {
			fmt.Fprintf(&area, "V%dZ", chartHeight)
		}
	}
	c.Line = line.String()
	c.Area = area.String()
}
