package oldformat_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/state"
)

const (
	day  = 24 * time.Hour
	week = 7 * day
)

// readCluster opens a state file with one cluster.
func readCluster(t *testing.T, content string) state.Cluster {
	t.Helper()
	path := filepath.Join(t.TempDir(), "state.json")
	if err := os.WriteFile(path, []byte(`{"version": 1, "clusters": {"a": `+content+`}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := state.Read(path, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return f.Cluster("a")
}

func toJSON(t *testing.T, value any) string {
	t.Helper()
	data, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// storedGroup has the fields of a group that are converted.
type storedGroup struct {
	Established bool
	KnowsTopics bool `json:"knows_topics"`
	Consumed    []string
	Waits       []struct {
		Start  time.Time
		Length time.Duration
	}
}

func readGroup(t *testing.T, content string) (g storedGroup) {
	t.Helper()
	c := readCluster(t, `{"groups": {"g": `+content+`}}`)
	if err := json.Unmarshal([]byte(toJSON(t, c.Groups["g"])), &g); err != nil {
		t.Fatal(err)
	}
	return g
}

func TestHoursBecomePeriods(t *testing.T) {
	seen := time.Date(2026, 12, 2, 3, 30, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		// length is that of a period that has ended in each interval of the last week.
		length   time.Duration
		interval time.Duration
		// age is that of the oldest unread message.
		age       time.Duration
		want      int
		lastStart time.Time
	}{
		"nightly job":    {length: 23 * time.Hour, interval: day, want: 14, lastStart: seen.Add(-23 * time.Hour)},
		"weekly job":     {length: 167 * time.Hour, interval: week, want: 2, lastStart: seen.Add(-167 * time.Hour)},
		"hourly load":    {length: 20 * time.Minute, interval: time.Hour, want: 128, lastStart: seen.Add(-20 * time.Minute)},
		"monthly job":    {length: 30 * day, interval: week, age: day, want: 2, lastStart: seen.Add(-31 * day)},
		"on time":        {length: time.Minute, interval: time.Hour},
		"large backfill": {length: 10 * day, interval: week, age: 70 * time.Second},
	} {
		hours := make([]int32, week/time.Hour)
		for before := c.interval; before <= week; before += c.interval {
			hours[seen.Add(-before).Unix()/3600%int64(len(hours))] = int32(c.length.Seconds())
		}
		waits := readGroup(t, toJSON(t, map[string]any{"seen": seen, "oldest": seen.Add(-c.age), "usual": hours})).Waits
		if len(waits) != c.want {
			t.Errorf("%s: got %d periods, want %d", name, len(waits), c.want)
			continue
		}
		if c.want > 0 && (waits[c.want-1].Length != c.length || !waits[c.want-1].Start.Equal(c.lastStart)) {
			t.Errorf("%s: the last period is %+v", name, waits[c.want-1])
		}
	}
}

func TestConsumedTopics(t *testing.T) {
	const loss = `"expected_loss": {"t": "2026-12-02T03:04:05Z"}`
	for content, want := range map[string]storedGroup{
		`{"expected": true, "consumed": ["other"], ` + loss + `}`: {KnowsTopics: true, Consumed: []string{"other"}},
		`{"expected": true, "topics": ["u", "t"], ` + loss + `}`:  {Consumed: []string{"t", "u"}},
		`{` + loss + `}`:                       {},
		`{"format": 1, "consumed": ["other"]}`: {Consumed: []string{"other"}},
	} {
		if got := readGroup(t, content); got.KnowsTopics != want.KnowsTopics || !slices.Equal(got.Consumed, want.Consumed) {
			t.Errorf("%s: got %+v, want %+v", content, got, want)
		}
	}
}

func TestGroupIsEstablishedAfterADay(t *testing.T) {
	for committed, want := range map[string]bool{"2026-12-01T23:00:00Z": false, "2026-12-02T00:00:00Z": true} {
		g := readGroup(t, fmt.Sprintf(`{"known": "2026-12-01T00:00:00Z", "committed": %q}`, committed))
		if g.Established != want {
			t.Errorf("last commit at %s: established is %t", committed, g.Established)
		}
	}
}
