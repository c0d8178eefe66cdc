package writeprobe

import (
	"testing"
	"time"
)

// logCopy is a log to which records are written and from which they are read.
type logCopy struct {
	values [][]byte // by offset
	next   int64    // to read
}

// write sends a record that is acknowledged.
func (l *logCopy) write(r *records) *record {
	sent := r.add(1, time.Time{})
	sent.acked = int64(len(l.values))
	l.values = append(l.values, r.value(sent.number))
	return sent
}

// read reads the rest of the log, and starts again when it has to. It returns how many records were read, lost
// and repeated.
func (l *logCopy) read(t *testing.T, r *records) (read, lost, repeated int) {
	t.Helper()
	for range 5 {
		again := false
		for l.next < int64(len(l.values)) && !again {
			found := r.observe(l.next, l.values[l.next])
			l.next++
			again = found.again
			lost += len(found.lost)
			if found.read != nil {
				read++
			}
			if found.repeated != nil {
				repeated++
			}
		}
		if !again {
			return read, lost, repeated
		}
		l.next = r.start()
		if l.next < 0 {
			l.next = int64(len(l.values))
		}
		if l.next > int64(len(l.values)) { // out of range
			r.forget()
			l.next = int64(len(l.values))
		}
	}
	t.Fatal("reading starts again and again")
	return read, lost, repeated
}

func TestRecords(t *testing.T) {
	type result struct{ read, lost, repeated int }
	other := []byte("evenkeel probe other 1")
	for name, c := range map[string]struct {
		change func(l *logCopy, r *records)
		want   result
	}{
		"all arrive": {func(l *logCopy, r *records) { l.write(r) }, result{read: 1}},
		"those of another instance do not matter": {
			func(l *logCopy, r *records) {
				l.values = append(l.values, other)
				l.write(r)
				l.values = append(l.values, other)
			},
			result{read: 1},
		},
		"one is replaced by another": {
			func(l *logCopy, r *records) {
				l.values[l.write(r).acked] = other
				l.write(r)
			},
			result{read: 1, lost: 1},
		},
		"one is missing, and nothing after it was read": {
			func(l *logCopy, r *records) {
				l.write(r)
				l.values = l.values[:len(l.values)-1]
			},
			result{},
		},
		"one was written twice": {
			func(l *logCopy, r *records) {
				sent := l.write(r)
				l.values = append(l.values, r.value(sent.number))
				sent.acked++
			},
			result{read: 1, repeated: 1},
		},
		"one was not acknowledged and is missing": {
			func(l *logCopy, r *records) {
				r.add(1, time.Time{})
				l.write(r)
			},
			result{read: 1},
		},
		"the topic was deleted and created again": {
			func(l *logCopy, r *records) {
				l.write(r)
				l.values = nil
				for range 9 {
					l.values = append(l.values, other)
				}
				l.write(r)
			},
			result{},
		},
		"reading began after a record": {
			func(l *logCopy, r *records) {
				r.forget()
				l.write(r)
				l.next = int64(len(l.values))
				l.write(r)
			},
			result{read: 2},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRecords("run")
			l := &logCopy{}
			for range 3 {
				l.write(r)
			}
			if read, lost, _ := l.read(t, r); read != 3 || lost != 0 {
				t.Fatalf("at first, %d were read and %d lost", read, lost)
			}
			c.change(l, r)
			read, lost, repeated := l.read(t, r)
			if got := (result{read, lost, repeated}); got != c.want {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}
