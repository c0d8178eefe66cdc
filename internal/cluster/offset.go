package cluster

import (
	"math"
	"time"
)

// Offset is a position in a partition's log. The zero value is an unknown offset.
type Offset struct{ plusOne int64 }

// UnknownOffset is an offset that could not be read.
var UnknownOffset = Offset{}

// OffsetAt returns the offset n. It is unknown if n is negative, as in Kafka's protocol, or
// math.MaxInt64.
func OffsetAt(n int64) Offset {
	if n < 0 || n == math.MaxInt64 {
		return UnknownOffset
	}
	return Offset{n + 1}
}

// Known reports whether the offset is known.
func (o Offset) Known() bool { return o.plusOne > 0 }

// Int returns the offset as a number, or -1 if it is unknown.
func (o Offset) Int() int64 { return o.plusOne - 1 }

// Before reports whether both offsets are known and o is smaller than p.
func (o Offset) Before(p Offset) bool { return o.Known() && p.Known() && o.plusOne < p.plusOne }

// Lag returns the number of messages between a committed offset and the end of the log.
// It is unknown if one of the offsets is, and if the committed offset is beyond the end,
// which happens after an unclean leader election or when a topic is recreated.
func Lag(end, committed Offset) (lag int64, known bool) {
	if !end.Known() || !committed.Known() || end.Before(committed) {
		return 0, false
	}
	return end.Int() - committed.Int(), true
}

// Age is the age of a message. The zero value is an unknown age.
type Age struct{ plusOne time.Duration }

// UnknownAge is an age that is not known.
var UnknownAge = Age{}

// AgeOf returns the age d. It is unknown if d is negative.
func AgeOf(d time.Duration) Age {
	if d < 0 {
		return UnknownAge
	}
	return Age{d + 1}
}

// Known reports whether the age is known.
func (a Age) Known() bool { return a.plusOne > 0 }

// Duration returns the age, or -1 if it is unknown.
func (a Age) Duration() time.Duration { return a.plusOne - 1 }
