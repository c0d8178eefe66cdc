package problems

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

func TestProblemsOfEarlierReleases(t *testing.T) {
	for text, want := range map[string]cluster.ProblemKey{
		"ensemble":                  cluster.KeyEnsemble,
		"ensemble leaders":          {Kind: "ensemble leaders"},
		"brokers down":              cluster.KeyBrokersDown,
		"broker 2":                  cluster.BrokerKey(2),
		"log directory 2":           cluster.KindLogDir.OfBroker(2),
		"slow writes":               {Kind: "slow writes"},
		"slow z1:2181":              {Kind: "slow", Subject: "z1:2181"},
		"group ":                    cluster.GroupKey(""),
		"group  broker 1 ":          cluster.GroupKey(" broker 1 "),
		"disk 1 /my data":           {Kind: cluster.KindDisk, Subject: "1", Item: "/my data"},
		"fault groups broker 1":     {Kind: cluster.KindFault, Subject: "groups", Item: "broker 1"},
		"bootstrap address k1:9092": {Kind: "bootstrap address", Subject: "k1:9092"},
	} {
		var migrated, again Saved
		earlier := fmt.Appendf(nil, `{"at": "2026-01-02T03:04:05Z", "problems": [{"key": %q, "severity": 1, "rank": 5, "text": "x"}]}`, text)
		if err := json.Unmarshal(earlier, &migrated); err != nil {
			t.Fatal(err)
		}
		data, err := json.Marshal(migrated)
		if err := errors.Join(err, json.Unmarshal(data, &again)); err != nil {
			t.Fatal(err)
		}
		saved := Saved{At: clustertest.T0, Problems: []cluster.Problem{{Key: want, Severity: cluster.SeverityCritical, Text: "x"}}}
		if !reflect.DeepEqual(again, saved) {
			t.Errorf("%q: got %#v, want %#v", text, again, saved)
		}
		if !bytes.Contains(data, []byte(`"severity":"critical"`)) || bytes.Contains(data, []byte("rank")) {
			t.Errorf("the state contains the number of a constant: %s", data)
		}
	}
}
