package quorum_test

import (
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/restart"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/problemstest"
)

// dataPlay follows the servers a, b and c, of which a is the leader.
type dataPlay struct {
	zxid       uint64
	mismatches [3]float64
}

// ensemble returns the servers for a word of a script, which has a character for each server:
//
//	.  it has applied a transaction, and has 140 znodes
//	_  as before, but if the first server has this character, there was no transaction
//	e  if the first server has this character, there was an election, but no transaction
//	-  it has 132 znodes
//	+  it has 141 znodes
//	<  it is a transaction behind, and has 132 znodes
//	o  it runs ZooKeeper 3.4, and has 139 znodes
//	O  it runs ZooKeeper 3.4, and has 140 znodes
//	m  it has counted a digest mismatch
//	0  it has restarted, which resets that counter
//	?  it does not report that counter
//	L  it leads another ensemble, and has 132 znodes
//	x  it is down
func (p *dataPlay) ensemble(word string) *cluster.Ensemble {
	e := &cluster.Ensemble{}
	switch word[0] {
	case '_':
	case 'e':
		p.zxid = (p.zxid>>32 + 1) << 32
	default:
		p.zxid++
	}
	for i, event := range word {
		name := string(rune('a' + i))
		s := cluster.Server{Name: name, Address: name, Mode: cluster.ModeFollower, Status: cluster.ServerOK, Zxid: p.zxid}
		if i == 0 || event == 'L' {
			s.Mode = cluster.ModeLeader
		}
		difference := map[rune]float64{'-': -8, '<': -8, 'L': -8, '+': 1, 'o': -1}[event]
		s.Stats = map[string]float64{cluster.StatZnodes: 140 + difference}
		switch event {
		case '<':
			s.Zxid--
		case 'o', 'O':
			s.Version = "3.4.14"
		case 'm':
			p.mismatches[i]++
		case '0':
			p.mismatches[i] = 0
		case 'x':
			s = cluster.Server{Name: name, Mode: cluster.ModeUnreachable, Status: cluster.ServerTimeout}
		}
		if event != '?' && event != 'x' {
			s.Stats[cluster.StatDigestMismatches] = p.mismatches[i]
		}
		e.Servers = append(e.Servers, s)
	}
	return e
}

// playData polls once for each word of a script. A word that starts with E follows a restart of evenkeel. The result
// has the diverged servers of each poll, in upper case if they could be checked, or "-".
func playData(t *testing.T, interval time.Duration, script string) (result string, last *cluster.Snapshot) {
	t.Helper()
	w := problemstest.NewWatched()
	// The third server had mismatches long before the first poll.
	play := dataPlay{zxid: 100, mismatches: [3]float64{0, 0, 7}}
	for i, word := range strings.Fields(script) {
		last = clustertest.NewSnapshot(time.Duration(i)*interval, clustertest.Metadata(), clustertest.Alive(0))
		word, isRestarted := strings.CutPrefix(word, "E")
		if isRestarted {
			w.Restart(t, last.Finished)
		}
		last.Ensemble = play.ensemble(word)
		w.Poll(last)
		result += divergedMarks(last)
	}
	return result, last
}

func divergedMarks(s *cluster.Snapshot) (marks string) {
	for _, p := range s.Problems {
		switch {
		case p.Key.Kind != "diverged":
		case p.Observed:
			marks += strings.ToUpper(p.Key.Subject)
		default:
			marks += p.Key.Subject
		}
	}
	if marks == "" {
		return "-"
	}
	return marks
}

func TestDivergedServer(t *testing.T) {
	for name, c := range map[string][2]string{
		"lost znodes, then repaired":       {"... ..- ..- ..- ..x ...", "---Cc-"},
		"a stale znode":                    {"... .+. .+. .+.", "---B"},
		"the leader has lost znodes":       {"... -.. -.. -..", "---A"},
		"odd readings":                     {"... ..- ..- ... ..- ..- ...", "-------"},
		"behind the others":                {"... ..< ..< ..< ..<", "-----"},
		"rarely at the same zxid":          {"... ..- ..< ..- ..< ..- ..<", "-----CC"},
		"a tie accuses nobody":             {"... .x- .x- .x- .x-", "-----"},
		"a tie resolves nothing":           {"... ..- ..- ..- .x- .x-", "---CCC"},
		"upgrade from 3.4":                 {"... ..o ..o ..o oO. oO. oO.", "-------"},
		"lost znodes during the upgrade":   {"... oo- oo- oo-", "---C"},
		"one znode less in 3.4":            {"OOO OOo OOo OOo", "---C"},
		"another ensemble":                 {"... ..L ..L ..L", "----"},
		"evenkeel restarts":                {"... ..- E..- ..- E..-", "---CC"},
		"mismatches, then repaired":        {"... ..m ..m ..m ..0", "---C-"},
		"old mismatches":                   {"..m ..m ..m ... ...", "-----"},
		"single mismatches":                {"... ..m ... ..m ... ..m", "------"},
		"rare transactions":                {"... ..m ___ ..m ___ ..m ___", "---CCCC"},
		"a restart proves nothing":         {"... ..m ..m ..m __0 ..m", "---CCC"},
		"all mismatch with the leader":     {"... .mm .mm .mm ...", "---A-"},
		"mismatches in a tie":              {"... .xm .xm .xm", "----"},
		"two bursts":                       {"... ..m ___ ___ ___ ..m ___", "-----CC"},
		"two bursts of the leader":         {"... .mm ___ ___ .mm ___", "----AA"},
		"two bursts, then repaired":        {"... ..m ___ ..m __x __0 ...", "---CcC-"},
		"one burst in two samples":         {"... ..m ..m ___ ___ ___", "------"},
		"a match between two bursts":       {"... ..m ___ ... ___ ..m ___", "-------"},
		"a constant counter":               {"... ... ___ ... E... ___", "------"},
		"one burst after old mismatches":   {"___ ___ ___ ..m ___", "-----"},
		"a healthy server restarts":        {"... ..x ..0 ... x.. 0.. ...", "-------"},
		"an election proves nothing":       {"... ..m ___ ..m e__ ___ ...", "---CCC-"},
		"evenkeel restarts between bursts": {"... ..m E___ ..m E___ ...", "---CC-"},
		"the other follower has no mntr":   {".?. .?m .?m .?m", "----"},
		"mntr fails":                       {"... ..m ..m ..m ..? ..m", "---CCC"},
	} {
		got, _ := playData(t, time.Minute, c[0])
		clustertest.Equal(t, name, got, c[1])
	}
	afterBreak, _ := playData(t, time.Hour, "... ..- ..- ..- ..- E..-")
	clustertest.Equal(t, "the saved history has expired", afterBreak, "---CCc")
	afterBreak, _ = playData(t, time.Hour, "... ..m ..m ___ E___ ___ E...")
	clustertest.Equal(t, "digest mismatches outlast the saved history", afterBreak, "--CCCC-")
	for _, script := range []string{"... ..- ..- ..- ..- ..- ...", "... ..m ..m ..m ..m ..m ..."} {
		got, _ := playData(t, 15*time.Second, script)
		clustertest.Equal(t, "frequent polls: "+script, got, "-------")
	}
}

func TestRestartNextToDivergedServer(t *testing.T) {
	for _, c := range []struct {
		script, stopping string
		want             cluster.Verdict
	}{
		{"... ...", "a", cluster.Healthy},
		{"..-", "a", cluster.Unknown},
		{"... ..- ..<", "a", cluster.Unknown},
		{"... ..- ...", "a", cluster.Healthy},
		{"... ..- ..- ..-", "a", cluster.Critical},
		{"... ..m ..m ..m", "b", cluster.Critical},
		{"... ..- ..- ..-", "c", cluster.Healthy},
		{"... .mm .mm .mm", "a", cluster.Healthy},
		{"... ..- ..- ..- .x-", "b", cluster.Healthy},
	} {
		_, s := playData(t, time.Minute, c.script)
		var impact restart.Impact
		restart.AddServerImpact(s, &impact, []string{c.stopping}, false)
		got, _ := impact.Verdict()
		clustertest.Equal(t, c.script+", stopping "+c.stopping, got, c.want)
	}
}
