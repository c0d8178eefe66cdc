//go:build verify

package poll_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// Times in the fleet are minutes since its start.
const (
	minutesOfHour = 60
	minutesOfDay  = 24 * minutesOfHour
	// learned is from when on outages and false alerts count.
	learned = 14 * minutesOfDay
	// objective is the default one, and allowance how much longer an alert may take.
	objective = 15
	allowance = 15
)

// fleetRates are the messages in a second of the topics that the groups share.
var fleetRates = []float64{0.2, 1, 5, 20, 100, 500}

// TestGroupsFleet plays 200 applications with outages for 90 days. FLEET=GROUPS,DAYS,SEED plays another fleet.
func TestGroupsFleet(t *testing.T) {
	fleets := []string{"200,90,7", "200,90,8", "200,90,9"}
	if other := os.Getenv("FLEET"); other != "" {
		fleets = []string{other}
	}
	for _, name := range fleets {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var groups, days int
			var seed uint64
			if _, err := fmt.Sscanf(name, "%d,%d,%d", &groups, &days, &seed); err != nil {
				t.Fatalf("FLEET must be GROUPS,DAYS,SEED: %v", err)
			}
			playWeek(t, "4.4", time.Minute, func(w *week) {
				f := &fleet{week: w, random: rand.New(rand.NewPCG(seed, 7)), end: days * minutesOfDay}
				f.create(groups)
				f.play()
				f.check()
			})
		})
	}
}

type fleet struct {
	*week
	random *rand.Rand
	end    int
	groups []*fleetGroup
}

func (f *fleet) create(groups int) {
	f.OffsetsRetention = 365 * day
	for i, rate := range fleetRates {
		f.addTopic(fmt.Sprint("t", i), rate, 30*day)
	}
	f.addTopic("load", 10, 30*day)
	for _, p := range patterns {
		for range max(p.percent*groups/100, 1) {
			f.addGroup(p)
		}
	}
}

// shift returns how much later everything happens at a time: the clocks change halfway.
func (f *fleet) shift(minute int) int {
	return min(minute/minutesOfDay/(f.end/minutesOfDay/2+1), 1) * minutesOfHour
}

func (f *fleet) play() {
	for minute := range f.end {
		if minute%10 == 0 {
			f.setRates(minute)
		}
		f.advance()
		for _, g := range f.groups {
			g.work(minute + 1)
		}
		f.poll()
		if minute%(5*minutesOfDay) == 3333 {
			f.restart(f.save())
		}
	}
}

// setRates sets the traffic, which is lower at night and at the weekend. The topic load gets a batch each night.
func (f *fleet) setRates(minute int) {
	noise := func() float64 { return 0.8 + 0.4*f.random.Float64() }
	wave := 1 + 0.7*math.Sin(2*math.Pi*float64(minute%minutesOfDay-8*minutesOfHour)/minutesOfDay)
	if minute/minutesOfDay%7 >= 5 {
		wave *= 0.4
	}
	for i, rate := range fleetRates {
		f.Topics[fmt.Sprint("t", i)].Rate = rate * wave * noise()
	}
	f.Topics["load"].Rate = 10
	if minute%minutesOfDay == 2*minutesOfHour+f.shift(minute) {
		f.Topics["load"].Rate = 1100 * noise()
	}
}

// score is how well a rule does for some groups.
type score struct {
	groups  int
	outages int
	// inTime counts the outages with a new alert within the objective and the allowance.
	inTime      int
	falseAlerts int
	// long counts the outages that outlast the group's longest usual wait by half, and noticed those with
	// an alert by then.
	long    int
	noticed int
}

func (s *score) add(g *fleetGroup, alerts []int) {
	s.groups++
	for _, b := range g.backlogs {
		if !b.isOutage() || b.from < learned {
			continue
		}
		s.outages++
		if slices.ContainsFunc(alerts, func(at int) bool { return at >= b.from && at <= b.due+allowance }) {
			s.inTime++
		}
	}
	for _, at := range alerts {
		hasCause := slices.ContainsFunc(g.backlogs, func(b backlog) bool { return at >= b.from && at <= b.to+allowance })
		if !hasCause && at >= learned {
			s.falseAlerts++
		}
	}
}

// addLong counts the outages that no rhythm can excuse. An alert from before counts if it still fires.
func (s *score) addLong(g *fleetGroup, alerts []firing) {
	for _, b := range g.backlogs {
		deadline := b.due + allowance + int(1.5*g.longestWait.Minutes())
		// Daily failures are short, so those of an hour must alert while they last.
		if strings.HasSuffix(g.pattern, failsDaily) && b.to-b.from >= minutesOfHour {
			deadline = min(deadline, b.to)
		}
		if !b.isOutage() || b.from < learned || b.to < deadline {
			continue
		}
		s.long++
		if slices.ContainsFunc(alerts, func(a firing) bool { return int(a.from.Minutes()) <= deadline && int(a.seen.Minutes()) >= b.from }) {
			s.noticed++
		}
	}
}

// scores logs and returns the score of a rule by pattern, and for "all" groups.
func (f *fleet) scores(rule string, alertsOf func(g *fleetGroup) []int) map[string]*score {
	all := map[string]*score{}
	for _, g := range f.groups {
		for _, name := range []string{g.pattern, "all"} {
			if all[name] == nil {
				all[name] = &score{}
			}
			all[name].add(g, alertsOf(g))
		}
	}
	table := rule
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s := all[name]
		table += fmt.Sprintf("\n%-18s %3d groups, %3d of %3d outages in time, %5d false alerts, %.3f for each group and month",
			name, s.groups, s.inTime, s.outages, s.falseAlerts, f.falseRate(s))
	}
	f.t.Log(table)
	return all
}

func (f *fleet) falseRate(s *score) float64 {
	months := float64(f.end-learned) / (30 * minutesOfDay)
	return float64(s.falseAlerts) / float64(s.groups) / months
}

func (f *fleet) check() {
	starts := map[string][]int{}
	alerts := map[string][]firing{}
	for _, a := range f.alerts() {
		_, group, _ := strings.Cut(a.alert, " ")
		starts[group] = append(starts[group], int(a.from/time.Minute))
		alerts[group] = append(alerts[group], a)
	}
	f.scores("lag above 15 minutes", func(g *fleetGroup) []int { return g.threshold.alerts })
	scores := f.scores("evenkeel", func(g *fleetGroup) []int { return starts[g.Name] })
	for name, percent := range map[string]int{"steady": 99, "steady" + failsDaily: 97, "checkpoints": 95, "replays": 90} {
		s := scores[name]
		if s.outages == 0 || s.inTime*100 < s.outages*percent || s.falseAlerts > 0 {
			f.t.Errorf("%s: %d of %d outages alert in time, want %d %%; %d false alerts", name, s.inTime, s.outages, percent, s.falseAlerts)
		}
	}
	for _, g := range f.groups {
		scores[g.pattern].addLong(g, alerts[g.Name])
	}
	for _, p := range patterns {
		s := scores[p.name]
		f.t.Logf("%-18s %3d of %3d long outages noticed", p.name, s.noticed, s.long)
		if s.long == 0 || s.noticed*100 < s.long*90 {
			f.t.Errorf("%s: too few long outages are noticed, want 90 %%", p.name)
		}
	}
	if rate := f.falseRate(scores["all"]); rate > 0.2 {
		f.t.Errorf("%.3f false alerts for each group and month, want at most 0.2", rate)
	}
}
