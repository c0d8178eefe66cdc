package zookeeper

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestParseRegistration(t *testing.T) {
	plain := func(host string, port int) []cluster.Endpoint {
		return []cluster.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: host, Port: port}}
	}
	for name, c := range map[string]struct {
		data string
		want cluster.Registration
		bad  bool
	}{
		"0.9": {broker09, cluster.Registration{Version: 2, Endpoints: plain("127.0.0.1", 22551)}, false},
		"0.10": {
			`{"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"endpoints":["PLAINTEXT://k1:9092"],"jmx_port":-1,"host":"k1","timestamp":"1","port":9092,"version":4,"rack":null}`,
			cluster.Registration{Version: 4, Endpoints: plain("k1", 9092)},
			false,
		},
		"TLS only": {`{"endpoints":["SSL://k1:9093"],"host":null,"port":-1,"version":2}`, cluster.Registration{Version: 2,
			Endpoints: []cluster.Endpoint{{Listener: "SSL", Protocol: "SSL", Host: "k1", Port: 9093}}}, false},
		"IPv6 and a rack": {
			`{"endpoints":["PLAINTEXT://[fe80::1%25eth0]:9092"],"version":3,"rack":"a"}`,
			cluster.Registration{Version: 3, Rack: "a", Endpoints: plain("fe80::1%25eth0", 9092)},
			false,
		},
		"no JSON":             {"127.0.0.1:9092", cluster.Registration{}, true},
		"nothing":             {"", cluster.Registration{}, true},
		"no version":          {`{"host":"k1","port":9092}`, cluster.Registration{}, true},
		"no endpoint":         {`{"version":2,"endpoints":[],"port":-1}`, cluster.Registration{Version: 2}, true},
		"no port":             {`{"version":4,"endpoints":["PLAINTEXT://k1"]}`, cluster.Registration{Version: 4}, true},
		"port out of range":   {`{"version":4,"endpoints":["PLAINTEXT://k1:70000"]}`, cluster.Registration{Version: 4}, true},
		"listener unmapped":   {`{"version":4,"endpoints":["IN://k1:1"],"listener_security_protocol_map":{"OUT":"SSL"}}`, cluster.Registration{Version: 4}, true},
		"one of two is wrong": {`{"version":4,"rack":"a","endpoints":["x","PLAINTEXT://k1:1"]}`, cluster.Registration{Version: 4, Rack: "a", Endpoints: plain("k1", 1)}, true},
	} {
		got, err := parseRegistration(0, []byte(c.data))
		if (err != nil) != c.bad {
			t.Errorf("%s: error %v", name, err)
		}
		if diff := cmp.Diff(&c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestParseTopic(t *testing.T) {
	for data, want := range map[string][]cluster.Partition{
		"":                  {},
		`{"partitions":{}}`: {},
		`{"version":1,"partitions":{"10":[1],"2":[0,1],"0":[]}}`: {{ID: 0}, {ID: 2, Replicas: []int32{0, 1}}, {ID: 10, Replicas: []int32{1}}},
		`{"version":2,"partitions":{"0":[0,1]},"adding_replicas":{"0":[1]},"removing_replicas":{}}`: {
			{ID: 0, Replicas: []int32{0, 1}, Adding: []int32{1}, Reassigning: true}},
		`{"partitions":{"0":[1]},"observers":[{"broker":3}]}`: {{ID: 0, Replicas: []int32{1}}},
	} {
		for i := range want {
			want[i].Leader = cluster.NoLeader
			want[i].Version = cluster.NoVersion
		}
		_, got, err := parseTopic([]byte(data))
		if err != nil {
			t.Errorf("%s: %v", data, err)
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmp.AllowUnexported(cluster.Offset{}, cluster.Partition{})); diff != "" {
			t.Errorf("%s: %s", data, diff)
		}
	}
	for _, data := range []string{
		"x", "null", "[]", `{}`, `{"partitions":null}`, `{"partitions":{"x":[0]}}`, `{"partitions":{"-1":[0]}}`,
		`{"partitions":{"01":[0]}}`, `{"partitions":{"3000000000":[0]}}`, `{"partitions":[[0]]}`,
	} {
		if _, got, err := parseTopic([]byte(data)); err == nil || len(got) > 0 {
			t.Errorf("%s: got %+v, want an error", data, got)
		}
	}
}

// A damaged part of a topic does not hide the rest.
func TestParseDamagedTopic(t *testing.T) {
	unreadable := cluster.Partition{ID: 0, Unreadable: true}
	intact := cluster.Partition{ID: 1, Replicas: []int32{2}}
	for data, want := range map[string][]cluster.Partition{
		`{"partitions":{"0":[1,1,1],"1":[2]}}`:                                 {{ID: 0, Replicas: []int32{1}}, intact},
		`{"partitions":{"0":[-1],"1":[2]}}`:                                    {unreadable, intact},
		`{"partitions":{"0":null,"1":[2]}}`:                                    {unreadable, intact},
		`{"partitions":{"0":["a"],"1":[2]}}`:                                   {unreadable, intact},
		`{"partitions":{"0":0,"1":[2]}}`:                                       {unreadable, intact},
		`{"partitions":{"00":[2],"1":[2]}}`:                                    {intact},
		`{"partitions":{"1":[2]},"topic_id":7}`:                                {intact},
		`{"partitions":{"1":[2]},"adding_replicas":[]}`:                        {intact},
		`{"partitions":{"0":[0,3],"1":[2]},"adding_replicas":{"0":[3,3]}}`:     {{ID: 0, Replicas: []int32{0, 3}, Adding: []int32{3}, Reassigning: true}, intact},
		`{"partitions":{"0":[0,3],"1":[2]},"removing_replicas":{"0":["all"]}}`: {{ID: 0, Replicas: []int32{0, 3}}, intact},
	} {
		for i := range want {
			want[i].Leader = cluster.NoLeader
			want[i].Version = cluster.NoVersion
		}
		_, got, err := parseTopic([]byte(data))
		if err == nil {
			t.Errorf("%s: the damage is not reported", data)
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmp.AllowUnexported(cluster.Offset{}, cluster.Partition{})); diff != "" {
			t.Errorf("%s: %s", data, diff)
		}
	}
}

func TestParseReassignment(t *testing.T) {
	const intact = `{"topic":"t","partition":1,"replicas":[1,2]}`
	for data, damaged := range map[string]bool{
		`{"partitions":[` + intact + `]}`:                                              false,
		`{"partitions":[{},` + intact + `]}`:                                           true,
		`{"partitions":[{"topic":"t","partition":0},` + intact + `]}`:                  true,
		`{"partitions":[{"topic":"t","partition":"0","replicas":[1]},` + intact + `]}`: true,
		`{"partitions":[{"topic":"t","partition":1,"replicas":[1,2,1]}]}`:              true,
	} {
		got, err := parseReassignment([]byte(data))
		if (err != nil) != damaged {
			t.Errorf("%s: error %v", data, err)
		}
		if diff := cmp.Diff(cluster.Reassignments{{Topic: "t", Partition: 1}: {1, 2}}, got); diff != "" {
			t.Errorf("%s: %s", data, diff)
		}
	}
	for _, data := range []string{"", "x", `{"partitions":7}`} {
		if got, err := parseReassignment([]byte(data)); got != nil || err == nil {
			t.Errorf("%q: got %v, want an error", data, got)
		}
	}
}

func TestParseState(t *testing.T) {
	for data, want := range map[string]cluster.Partition{
		state01:                             {State: cluster.StateRecorded, Leader: 0, LeaderEpoch: 3, ISR: []int32{0, 1}},
		`{"leader":-1,"isr":null}`:          {State: cluster.StateRecorded, Leader: -1},
		`{"leader":5}`:                      {State: cluster.StateRecorded, Leader: 5},
		`{"leader":2,"isr":[2,0],"new":{}}`: {State: cluster.StateRecorded, Leader: 2, ISR: []int32{2, 0}},
	} {
		var got cluster.Partition
		if err := parseState([]byte(data)).apply(&got); err != nil {
			t.Errorf("%s: %v", data, err)
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmp.AllowUnexported(cluster.Offset{}, cluster.Partition{})); diff != "" {
			t.Errorf("%s: %s", data, diff)
		}
	}
	for _, data := range []string{"", "null", `{"isr":[0]}`, `{"leader":-2}`, `{"leader":"0"}`, `{"leader":0,"isr":[-1]}`, `{"leader":0,"isr":0}`} {
		var got cluster.Partition
		if err := parseState([]byte(data)).apply(&got); err == nil || got.State != cluster.StateUnknown {
			t.Errorf("%s: got %+v, want an error", data, got)
		}
	}
}

// As in Kafka, an ISR that names a broker twice is valid.
func TestParseStateWithDuplicate(t *testing.T) {
	var got cluster.Partition
	err := parseState([]byte(`{"leader":0,"isr":[0,1,1]}`)).apply(&got)
	if err == nil || got.State != cluster.StateRecorded || !cmp.Equal(got.ISR, []int32{0, 1}) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestEachStopsAfterAnError(t *testing.T) {
	seen := make([]bool, 1000)
	if err := each(len(seen), func(i int) error {
		seen[i] = true
		return nil
	}); err != nil {
		t.Error(err)
	}
	for i, ok := range seen {
		if !ok {
			t.Fatalf("call %d was not made", i)
		}
	}
	calls := make(chan int, 1000)
	err := each(1000, func(i int) error {
		calls <- i
		return errBadReply
	})
	if !errors.Is(err, errBadReply) || len(calls) > maxInFlight {
		t.Errorf("error %v after %d calls", err, len(calls))
	}
}
