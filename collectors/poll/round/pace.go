package round

import "time"

const (
	// RequestTime is how long a request should keep one of a broker's threads busy.
	RequestTime = 100 * time.Millisecond
	// smallRequestTime replaces RequestTime for requests below the first size. A proxy or a busy broker can delay every
	// response by more than RequestTime, and smaller requests would then only be more requests.
	smallRequestTime = time.Second
	// paceFactor is how much a request can grow at once, and how much a timeout shrinks it.
	paceFactor = 4
)

// Pace sizes the requests of one kind to one broker by the time of the last. Call Begin in each poll, before the first
// request.
type Pace struct {
	size        int
	first, most int
	roundTrip   time.Duration
}

// Begin starts with at most the first size, because this poll may ask for more expensive items than the last. The round
// trip is how long the broker takes to answer an empty request.
func (p *Pace) Begin(first, most int, roundTrip time.Duration) {
	if p.size == 0 || p.size > first {
		p.size = first
	}
	p.first = first
	p.most = most
	p.roundTrip = roundTrip
}

// Size returns how many items the next request may have.
func (p *Pace) Size() int { return p.size }

// Answered sizes the next request by a response. Only the items that the broker had to read let requests grow, because
// the others say nothing about the cost. It reports whether there was time for more items.
func (p *Pace) Answered(asked, read int, took time.Duration) (hadRoom bool) {
	p.roundTrip = min(p.roundTrip, took)
	perItem := max((took-p.roundTrip)/time.Duration(asked), time.Microsecond)
	fitting := max(int(RequestTime/perItem), min(int(smallRequestTime/perItem), p.first), 1)
	p.size = min(fitting, max(p.size, read*paceFactor), p.most)
	return fitting > asked
}

// Failed shrinks the next request if this one has timed out.
func (p *Pace) Failed(asked int, err error) {
	if IsTimeout(err) {
		p.size = max(asked/paceFactor, 1)
	}
}
