package writeprobe

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// maxRecords is how many records of a partition are remembered.
const maxRecords = 200

// record is a record that this process has sent.
type record struct {
	number int
	leader int32
	sent   time.Time
	acked  int64 // its offset, as the broker acknowledged it; -1 before
	read   int64 // the offset at which it was read; -1 before
}

// records follows the records of a partition. One counts as lost only if the log is proven to be the same
// one, and has the records before and after it: topics are deleted and created again, and retention deletes
// records that nobody has read.
type records struct {
	prefix string // of values; other processes have another one
	last   int
	recent []*record // the oldest first

	// expected is the record at which reading has started. If another one is at its offset, this is another log.
	expected   *record
	expectedAt int64
	// provable is the offset up to which missing records are lost, because the log has been read again; -1 if
	// it has not.
	provable int64
}

func newRecords(run string) *records {
	return &records{prefix: "evenkeel probe " + run + " ", provable: -1}
}

func (r *records) add(leader int32, now time.Time) *record {
	r.last++
	sent := &record{number: r.last, leader: leader, sent: now, acked: -1, read: -1}
	r.recent = append(r.recent, sent)
	if len(r.recent) > maxRecords {
		r.recent = r.recent[1:]
	}
	return sent
}

// key returns the key of a record, without which a compacted topic rejects it. Compaction keeps the records that are
// remembered, and deletes older ones.
func key(number int) []byte { return fmt.Append(nil, number%(5*maxRecords)) }

// value returns what is written to the topic.
func (r *records) value(number int) []byte { return fmt.Appendf(nil, "%s%d", r.prefix, number) }

// find returns the record with a value, nil if it is that of another process or too old.
func (r *records) find(value []byte) *record {
	text, found := strings.CutPrefix(string(value), r.prefix)
	number, err := strconv.Atoi(text)
	if !found || err != nil {
		return nil
	}
	for _, sent := range r.recent {
		if sent.number == number {
			return sent
		}
	}
	return nil
}

// forget is called if the log may be another one.
func (r *records) forget() {
	r.recent = nil
	r.expected = nil
	r.provable = -1
}

// start returns the offset at which to start reading, -1 before a record was acknowledged.
func (r *records) start() int64 {
	r.expected = nil
	r.provable = -1
	var before, unread *record
	newest := int64(-1)
	for _, sent := range r.recent {
		if sent.acked >= 0 && sent.read < 0 {
			newest = max(newest, sent.acked)
			if unread == nil || sent.acked < unread.acked {
				unread = sent
			}
		}
	}
	for _, sent := range r.recent {
		if sent.read >= 0 && (unread == nil || sent.read < unread.acked) {
			before = sent
		}
	}
	switch {
	case before != nil:
		r.expected = before
		r.expectedAt = before.read
		r.provable = newest
	case unread != nil:
		r.expected = unread
		r.expectedAt = unread.acked
	default:
		return -1
	}
	return r.expectedAt
}

// reading is what a message shows.
type reading struct {
	read     *record // that was read for the first time; may be nil
	repeated *record // that was read at another offset before; may be nil
	lost     []*record
	again    bool // reading has to start again
}

// observe evaluates the next message of the log.
func (r *records) observe(offset int64, value []byte) (found reading) {
	sent := r.find(value)
	if r.expected != nil && (sent != r.expected || offset != r.expectedAt) {
		r.forget()
		return reading{again: true}
	}
	r.expected = nil
	switch {
	case sent == nil:
	case sent.read < 0:
		sent.read = offset
		found.read = sent
	case sent.read != offset:
		sent.read = offset
		found.repeated = sent
	}
	for _, missing := range r.recent {
		switch {
		case missing.acked < 0 || missing.read >= 0 || missing.acked >= offset:
		case missing.acked > r.provable:
			found.again = true
		default:
			missing.read = missing.acked // counted
			found.lost = append(found.lost, missing)
		}
	}
	return found
}
