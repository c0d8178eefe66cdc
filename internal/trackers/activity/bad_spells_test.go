package activity

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestBadSpells(t *testing.T) {
	// Each letter is a poll, 20 s after the one before: down, refusing, timeout, slow, lagging, blind (no broker responds), or fine.
	for name, tt := range map[string]struct {
		polls      string
		isOrderly  bool
		isChanging bool
	}{
		"changing":                     {polls: "tstsd", isChanging: true},
		"with short breaks":            {polls: "t..d..t...", isChanging: true},
		"over":                         {polls: "t.d.t...."},
		"with long breaks":             {polls: "t....d....t"},
		"two failures":                 {polls: "tstsss"},
		"a crash and a slow start":     {polls: "tddddsss"},
		"a crash loop":                 {polls: "rsrsrs"},
		"with lag":                     {polls: "tltltll", isChanging: true},
		"catching up afterwards":       {polls: "tltltllll"},
		"one symptom":                  {polls: "t.t.t.t"},
		"down for less than five":      {polls: "tststddddddddddddddd", isChanging: true},
		"down for five minutes":        {polls: "tststdddddddddddddddd"},
		"evenkeel's own network fails": {polls: "bsbsbs"},
		"orderly restarts":             {polls: "tstsd", isOrderly: true},
	} {
		var spells map[int32]cluster.BadSpell
		for i, letter := range tt.polls {
			b := clustertest.Alive(1)
			switch letter {
			case 'd':
				b = clustertest.Down(1)
				b.Probe.Status = cluster.BrokerTimeout
			case 'r':
				b = clustertest.Down(1)
				b.Probe.Status = cluster.BrokerRefused
			case 't', 'b':
				b.Probe.Status = cluster.BrokerTimeout
			}
			var inSync []int32
			if letter != 'l' {
				inSync = []int32{1}
			}
			metadata := clustertest.Partitions(
				clustertest.Part(0, []int32{2, 3, 1}, 2, append([]int32{2, 3}, inSync...)),
				clustertest.Part(1, []int32{3, 2, 1}, 3, append([]int32{3, 2}, inSync...)),
			)
			s := clustertest.NewSnapshot(time.Duration(i)*20*time.Second, metadata, b, clustertest.Alive(2), clustertest.Alive(3))
			responses := map[int32]cluster.Responses{}
			if letter == 's' {
				responses[1] = cluster.Responses{At: s.Finished}
			}
			if letter == 'b' {
				s.BrokersResponding = 0
			}
			if tt.isOrderly {
				s.Restarts = map[string][]cluster.Restart{"1": {{Stopped: s.Finished}}}
			}
			spells = followBadSpells(spells, s, responses)
		}
		if spells[1].IsChanging() != tt.isChanging {
			t.Errorf("%s: got %+v", name, spells[1])
		}
	}
}
