package cluster

import (
	"cmp"
	"slices"
	"time"
)

// SteadyTexts replace the texts of a problem in metric labels, where each change starts another series. They omit the
// figures that change while the fault stays the same. A field is empty if the problem's own text has no such figure.
type SteadyTexts struct {
	Text   string `json:"text,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// Figure is a measurement that the steady texts of a problem omit.
type Figure struct {
	// Name is a constant text for people, such as "Messages waiting".
	Name string
	// Unit is "seconds", "bytes", or empty for a count.
	Unit  string
	Value float64
}

// CountFigure returns a figure without a unit.
func CountFigure[T int | int64](name string, n T) Figure {
	return Figure{Name: name, Value: float64(n)}
}

// SizeFigure returns a figure in bytes.
func SizeFigure(name string, bytes int64) Figure {
	return Figure{Name: name, Unit: "bytes", Value: float64(bytes)}
}

// TimeFigure returns a figure in seconds. A forecast whose time has passed is 0.
func TimeFigure(name string, d time.Duration) Figure {
	return Figure{Name: name, Unit: "seconds", Value: max(d, 0).Seconds()}
}

// WithSteadyTexts returns a problem whose texts stay the same for as long as its fault does.
func (p Problem) WithSteadyTexts() Problem {
	p.Text = cmp.Or(p.Steady.Text, p.Text)
	p.Reason = cmp.Or(p.Steady.Reason, p.Reason)
	p.Effects = slices.Clone(p.Effects)
	for i, e := range p.Effects {
		p.Effects[i].Text = cmp.Or(e.Steady, e.Text)
	}
	return p
}
