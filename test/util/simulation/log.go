package simulation

import (
	"slices"
	"sort"
	"time"
)

// MessageSize is the size of each message in bytes.
const MessageSize = 1000

// Log is the log of a partition.
type Log struct {
	Start int64
	End   int64
	// Ahead and Behind are how far the timestamp of any message has been from the time at which it was written.
	Ahead  time.Duration
	Behind time.Duration

	batches []batch
	// transaction is the last one that began.
	transaction transaction
}

// batch contains the messages from start up to end, which were written at an even pace.
type batch struct {
	start int64
	end   int64
	epoch int32
	from  time.Time
	took  time.Duration
	// skew is how far their timestamps are ahead.
	skew time.Duration
}

type transaction struct {
	start     int64
	end       int64
	began     time.Time
	isOpen    bool
	isAborted bool
}

// append adds the messages that were written since a time.
func (l *Log) append(messages int64, epoch int32, from time.Time, skew time.Duration) {
	if messages == 0 {
		return
	}
	if n := len(l.batches); n > 0 && l.batches[n-1].from.After(from) {
		from = l.batches[n-1].from
	}
	l.batches = append(l.batches, batch{start: l.End, end: l.End + messages, epoch: epoch, from: from, took: time.Since(from), skew: skew})
	l.End += messages
	l.Ahead = max(l.Ahead, skew)
	l.Behind = max(l.Behind, -skew)
}

// truncate removes the messages from an offset on.
func (l *Log) truncate(end int64) {
	l.End = end
	l.transaction = transaction{}
	l.batches = slices.DeleteFunc(l.batches, func(b batch) bool { return b.start >= end })
	if n := len(l.batches); n > 0 {
		l.batches[n-1].end = end
	}
}

// OffsetSince returns the first message that was written at or after a time, or the end of the log.
func (l *Log) OffsetSince(at time.Time) int64 {
	i := sort.Search(len(l.batches), func(i int) bool { return !l.batches[i].from.Add(l.batches[i].took).Before(at) })
	if i == len(l.batches) {
		return l.End
	}
	b := l.batches[i]
	offset := b.start
	if at.After(b.from) {
		offset += int64(float64(b.end-b.start) * float64(at.Sub(b.from)) / float64(b.took))
	}
	return max(offset, l.Start)
}

// Age returns how long ago the first message from an offset on was written. It is 0 if there is none.
func (l *Log) Age(offset int64) time.Duration {
	offset = max(offset, l.Start)
	i := sort.Search(len(l.batches), func(i int) bool { return l.batches[i].end > offset })
	if i == len(l.batches) {
		return 0
	}
	b := l.batches[i]
	return time.Since(b.from) - time.Duration(float64(b.took)*float64(offset-b.start)/float64(b.end-b.start))
}

// OpenFor returns how long the transaction has been open, or 0 if none is. No coordinator aborts it.
func (l *Log) OpenFor() time.Duration {
	if l.lastStable() >= l.End {
		return 0
	}
	return time.Since(l.transaction.began)
}

// CommitTransaction ends the open transaction, if there is one.
func (l *Log) CommitTransaction() { l.transaction.isOpen = false }

// AbortTransaction ends the open transaction, if there is one. Consumers skip its records.
func (l *Log) AbortTransaction() {
	l.transaction.isAborted = l.transaction.isAborted || l.transaction.isOpen
	l.transaction.isOpen = false
}

// lastStable returns the offset up to which no transaction is open.
func (l *Log) lastStable() int64 {
	if l.transaction.isOpen {
		return max(l.transaction.start, l.Start)
	}
	return l.End
}

// IsAborted reports whether the records from an offset on all belong to an aborted transaction.
func (l *Log) IsAborted(offset int64) bool {
	return l.transaction.isAborted && offset >= l.transaction.start && l.End == l.transaction.end
}

// readableEnd returns up to where a group commits.
func (l *Log) readableEnd(g *Group) int64 {
	switch {
	case !g.StopsAtMarkers:
		return l.lastStable()
	case l.IsAborted(l.End):
		return l.transaction.start - 1
	default:
		return l.lastStable() - 1
	}
}
