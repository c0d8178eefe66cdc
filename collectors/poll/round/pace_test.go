package round

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"
)

func TestPace(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		probe, delay, perItem time.Duration
		want                  []int
	}{
		"cheap":                   {want: []int{32, 128, 512, 2000, 2000}},
		"expensive":               {perItem: ms, want: []int{32, 100, 100}},
		"distant":                 {probe: 300 * ms, delay: 300 * ms, perItem: ms, want: []int{32, 100, 100}},
		"slow probe":              {probe: time.Second, perItem: ms, want: []int{32, 128, 133}},
		"every response is late":  {delay: 300 * ms, want: []int{32, 32, 32}},
		"very expensive":          {perItem: 50 * ms, want: []int{32, 20, 20}},
		"one item takes too long": {perItem: 1500 * ms, want: []int{32, 1, 1}},
	} {
		var p Pace
		p.Begin(32, 2000, c.probe)
		var got []int
		for range c.want {
			n := p.Size()
			got = append(got, n)
			p.Answered(n, n, c.delay+time.Duration(n)*c.perItem)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got sizes %v, want %v", name, got, c.want)
		}
	}
}

func TestPaceFromPollToPoll(t *testing.T) {
	var p Pace
	want := func(after string, size int) {
		t.Helper()
		if p.Size() != size {
			t.Errorf("after %s: got size %d, want %d", after, p.Size(), size)
		}
	}
	p.Begin(32, 2000, 0)
	p.Answered(32, 0, time.Millisecond)
	want("a request that read nothing", 32)
	p.Answered(32, 32, time.Millisecond)
	p.Begin(32, 2000, 0)
	want("a poll with cheap items", 32)
	p.Failed(32, errors.New("refused"))
	want("an error", 32)
	for _, size := range []int{8, 2, 1, 1} {
		p.Failed(p.Size(), context.DeadlineExceeded)
		p.Begin(32, 2000, 0)
		want("a timeout", size)
	}
}
