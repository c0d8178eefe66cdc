package oldformat_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/oldformat"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// t0 is clustertest.T0.
const t0 = `"2026-01-02T03:04:05Z"`

func TestLossWithoutLastCopies(t *testing.T) {
	for fields, want := range map[string]string{
		`"data_loss": {"topics": ["u", "t"]}`:               "map[1:[t u] 2:[t u]]",
		`"data_loss": {"topics": ["t"]}, "last_copies": {}`: "map[]",
	} {
		c := readCluster(t, `{"known_brokers": {"1": {"id": 1}, "2": {"id": 2}}, "history": {`+fields+`}}`)
		clustertest.Equal(t, fields, fmt.Sprint(c.History.LastCopies), want)
	}
}

func TestCatchUpWithoutRestart(t *testing.T) {
	c := readCluster(t, `{
		"history": {"registered_since": {"0": `+t0+`, "1": `+t0+`, "2": `+t0+`}, "catching_up": {"0": true, "1": true}},
		"restarts": {"1": [{"stopped": `+t0+`}]}
	}`)
	want := map[string][]cluster.Restart{
		"0": {{Stopped: clustertest.T0, Started: clustertest.T0, IsSuspect: true}},
		"1": {{Stopped: clustertest.T0}},
	}
	clustertest.Equal(t, "restarts", toJSON(t, c.Restarts), toJSON(t, want))
}

func TestImbalanceOfTheCluster(t *testing.T) {
	c := readCluster(t, `{"history": {"imbalance_since": `+t0+`, "electable": [1, 2], "electable_since": {"2": "2026-01-02T04:04:05Z"}}}`)
	want := map[int32]time.Time{1: clustertest.T0, 2: clustertest.T0.Add(time.Hour)}
	clustertest.Equal(t, "electable since", toJSON(t, c.History.ElectableSince), toJSON(t, want))
}

// In 0.6.0, a loss also ended after an hour of normal operation. An upgrade must not bring it back.
func TestLossEndsAfterAnHourOfWork(t *testing.T) {
	for working, want := range map[time.Duration]bool{59 * time.Minute: false, time.Hour: true, 61 * time.Minute: true} {
		f := readCluster(t, fmt.Sprintf(`{"fingerprint": {"committed": {"offset": 7}, "lost": {"working": %d}}}`, working)).Fingerprint
		clustertest.Equal(t, fmt.Sprint("accepted after ", working), f.Lost.IsAccepted, want)
		clustertest.Equal(t, fmt.Sprint("intact after ", working), f.Intact == f.Committed, want)
	}
}

// Release 0.11.0 would report an accepted loss again without "working", and convert a group without "format".
func TestFileCanBeRolledBack(t *testing.T) {
	for isAccepted, want := range map[bool]time.Duration{true: time.Hour, false: 0} {
		path := filepath.Join(t.TempDir(), "state.json")
		f, err := state.Open(path, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		saved := readCluster(t, fmt.Sprintf(`{"fingerprint": {"lost": {"accepted": %t}}, "groups": {"g": {}}}`, isAccepted))
		f.Update("a", true, func(c *state.Cluster) { *c = saved })
		f.Close([]string{"a"})
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var written struct {
			Clusters map[string]struct {
				Fingerprint struct {
					Lost struct{ Working time.Duration }
				}
				Groups map[string]struct{ Format int }
			}
		}
		if err := json.Unmarshal(data, &written); err != nil {
			t.Fatal(err)
		}
		clustertest.Equal(t, "working", written.Clusters["a"].Fingerprint.Lost.Working, want)
		clustertest.Equal(t, "format", written.Clusters["a"].Groups["g"].Format, 1)
	}
}

func TestFoundZooKeeperWithoutListener(t *testing.T) {
	for listener, want := range map[string]string{"": "[] [a:1 b:1]", "PLAINTEXT": "[b:1] [a:1]"} {
		found := readCluster(t, `{"found_zookeeper": {"servers": ["b:1"], "unconfirmed": ["a:1"], "listener": "`+listener+`"}}`).FoundZooKeeper
		clustertest.Equal(t, "listener "+listener, fmt.Sprint(found.Servers, found.Unconfirmed), want)
	}
}

// FuzzConvert checks that a conversion neither damages nor repairs JSON, because anybody may write to an open znode.
func FuzzConvert(f *testing.F) {
	for _, seed := range []string{
		``, `null`, `[1]`, `{"revoked": [` + t0 + `]} x`, `{"revoked": [` + t0 + `], "ended": 3}`, `{"runs": [{}], "losses": [null]`,
		`{"clusters": {"a": {"groups": {"g": 1, "h": {"usual": [99999]}}, "problems": {"episodes": [{"occurrences": [1]}], "problems": [2]}}}}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, converted := range [][]byte{oldformat.SharedState(data), oldformat.StateFile(data, nil)} {
			if json.Valid(converted) != json.Valid(data) {
				t.Errorf("%q has become %q", data, converted)
			}
		}
	})
}
