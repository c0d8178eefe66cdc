package incidents

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// MaxFileBytes is the size that a record never exceeds.
const MaxFileBytes = 16 << 20

// formatVersion rises when older releases would misread the file, not when a field is added.
const formatVersion = 1

// maxLiveBytes limits the first line of the file, so that the file can be read again whatever happens in the cluster.
const maxLiveBytes = MaxFileBytes - maxArchiveBytes - 1<<20

// head is the first line of the file. Each further line is an archived incident.
type head struct {
	Version int `json:"version"`
	header
	DroppedUntil time.Time `json:"dropped_until,omitzero"`
	// Archived is the number of further lines.
	Archived int       `json:"archived"`
	Live     []*live   `json:"live,omitempty"`
	Members  []*member `json:"members,omitempty"`
	Firing   []*firing `json:"firing,omitempty"`
}

// HasChanges reports whether anything has changed since the record was saved.
func (r *Record) HasChanges() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.saveAt.IsZero()
}

// MarkChanged makes the record due for saving.
func (r *Record) MarkChanged() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.saveBy(r.LastPoll)
}

// Encode returns a function that writes the record as it is now, without holding up polls. The record counts as saved.
// Call RetrySaving if it is not.
func (r *Record) Encode() func(io.Writer) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.saveAt = time.Time{}
	r.isUnsaved = false
	first, err := r.encodeHead()
	lines := [][]byte{first}
	for i := range r.archive.all {
		lines = append(lines, r.archive.all[i].data)
	}
	return func(w io.Writer) error {
		for _, line := range lines {
			if err == nil {
				_, err = w.Write(line)
			}
			if err == nil {
				_, err = io.WriteString(w, "\n")
			}
		}
		return err
	}
}

// RetrySaving marks the record as changed after it could not be saved.
func (r *Record) RetrySaving(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isUnsaved = true
	r.saveBy(now.Add(saveTimeline))
}

// IsUnsaved reports whether the last attempt to save the record has failed.
func (r *Record) IsUnsaved() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.isUnsaved
}

var errTooMuch = errors.New("too many problems are going on at once")

func (r *Record) encodeHead() ([]byte, error) {
	h := head{
		Version:      formatVersion,
		header:       r.header,
		DroppedUntil: r.archive.droppedUntil,
		Archived:     len(r.archive.all),
		Live:         r.live,
		Members:      slices.SortedFunc(maps.Values(r.members), compareMembers),
		Firing:       slices.SortedFunc(maps.Values(r.firing), compareFiring),
	}
	data, err := json.Marshal(h)
	if len(data) > maxLiveBytes {
		return nil, errTooMuch
	}
	return data, err
}

// Decode reads a record. The time is that of the last poll that it has observed, which may be later than the file, or
// zero. If the file is damaged, Decode returns what it can read, and an error that says what is lost. The record is only
// nil for a file in a later format.
func Decode(data []byte, lastPoll time.Time) (*Record, error) {
	first, rest, _ := bytes.Cut(data, []byte("\n"))
	var h head
	err := json.Unmarshal(first, &h)
	if h.Version > formatVersion {
		return nil, fmt.Errorf("it has version %d of the format, and this release reads version %d", h.Version, formatVersion)
	}
	r := &Record{members: map[findingKey]*member{}, firing: map[alertKey]*firing{}}
	if err != nil || h.Version != formatVersion {
		// The first line may be missing altogether.
		r.restoreArchive(data)
		r.guessHeader(lastPoll)
		return r, errors.New("its first line is damaged, which had the downtimes and the incidents that were open or had just ended")
	}
	r.header = h.header
	if lastPoll.After(r.LastPoll) {
		r.LastPoll = lastPoll
	}
	r.archive.droppedUntil = h.DroppedUntil
	restored, skipped := r.restoreArchive(rest)
	isLiveWhole := r.restoreLive(&h)
	if lost := max(skipped, h.Archived-restored); lost > 0 {
		return r, fmt.Errorf("it has %s", humanize.Plural(lost, "damaged or missing line", "damaged or missing lines"))
	}
	if !isLiveWhole {
		return r, errors.New("some of the open incidents in its first line are damaged")
	}
	return r, nil
}

// restoreArchive adds the lines that are incidents to the archive, and skips the others.
func (r *Record) restoreArchive(lines []byte) (restored, skipped int) {
	for line := range bytes.Lines(lines) {
		// A copy lets the garbage collector free each incident by itself.
		a := archived{data: bytes.Clone(bytes.TrimSpace(line))}
		in := a.decode()
		if in == nil || !r.isValid(in) || in.End.IsZero() {
			skipped++
			continue
		}
		r.archive.insert(newArchived(in, a.data))
		restored++
	}
	return restored, skipped
}

// guessHeader sets the period that a record without its first line is known to cover.
func (r *Record) guessHeader(lastPoll time.Time) {
	r.LastPoll = lastPoll
	if all := r.archive.all; len(all) > 0 {
		r.Since = time.Unix(all[0].start, 0).UTC()
		r.LastPoll = cmp.Or(lastPoll, time.Unix(all[len(all)-1].end, 0).UTC())
	}
}

func (r *Record) isValid(in *Incident) bool {
	return in.ID != "" && !r.hasID(in.ID) && len(in.Problems) > 0 && !slices.Contains(in.Problems, nil)
}

// restoreLive skips what is inconsistent, and reports whether it has restored everything.
func (r *Record) restoreLive(h *head) bool {
	byID := map[string]*live{}
	for _, in := range h.Live {
		if in == nil || !r.isValid(&in.Incident) || len(in.Timeline) > maxEntries {
			continue
		}
		byID[in.ID] = in
		r.live = append(r.live, in)
	}
	for _, m := range h.Members {
		if m == nil || byID[m.Incident] == nil {
			continue
		}
		m.in = byID[m.Incident]
		r.members[m.Key] = m
	}
	for _, f := range h.Firing {
		if f == nil || byID[f.Incident] == nil {
			continue
		}
		f.in = byID[f.Incident]
		r.firing[f.key()] = f
	}
	return len(r.live) == len(h.Live) && len(r.members) == len(h.Members) && len(r.firing) == len(h.Firing)
}
