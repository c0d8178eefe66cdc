package lives

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var outageSeeds = flag.String("outages", "1-18", "seeds of TestRecoveries: one, or FROM-TO")

// maxUnpagedHarm is the longest delay of a page for harm to clients, with the time to notice the harm.
const maxUnpagedHarm = 4 * time.Minute

// staggeredOutage is an outage of several brokers, which return one after the other.
type staggeredOutage struct {
	release string
	// losesQuorum is true if the first three brokers share their machines with the voters.
	losesQuorum bool
	outage      []string
	recovery    []string
}

func newStaggeredOutage(seed uint64) staggeredOutage {
	r := rand.New(rand.NewPCG(seed, 11))
	kind := []string{"together", "steps", "together", "power", "steps", "quorum"}[seed%6]
	o := staggeredOutage{release: choose(r, []string{"4.4", "4.4", "3.9"}), losesQuorum: kind == "power" || kind == "quorum"}
	brokers := choose(r, []int{3, 5, 5, 6, 9})
	failing := 2 + r.IntN(min(brokers-2, 3))
	switch kind {
	case "power":
		brokers = choose(r, []int{3, 3, 5})
		failing = brokers
	case "quorum":
		brokers = 3
		failing = 2
	}
	steps := &o.outage
	add := func(format string, args ...any) { *steps = append(*steps, fmt.Sprintf(format, args...)) }
	add("use the %s network", choose(r, []string{"refused", "silent", "pods"}))
	add("poll every 15s")
	add("grow to %d brokers", brokers)
	add("set the retention of payments to 168h")
	add("wait 3m")
	dead := r.Perm(brokers)[:failing]
	for i, id := range dead {
		if kind == "steps" && i > 0 {
			add("wait %dm", 3+r.IntN(6))
		}
		add("kill broker %d", id)
		if o.losesQuorum && id < 3 {
			add("stop voter %d", id)
		}
	}
	add("wait %dm", 6+r.IntN(15))

	steps = &o.recovery
	isSlow := r.IntN(3) == 0
	for _, i := range r.Perm(failing) {
		id := dead[i]
		if isSlow {
			add("let the replicas of broker %d lag", id)
		}
		if o.losesQuorum && id < 3 {
			add("start voter %d", id)
		}
		add("start broker %d", id)
		if isSlow {
			add("wait %dm", 2+r.IntN(4))
			add("let the replicas of broker %d catch up", id)
		}
		add("wait %dm", 2+r.IntN(7))
	}
	add("elect the preferred leaders")
	add("wait 7m")
	return o
}

func (o staggeredOutage) play(t *testing.T) {
	l := newLife(t, script{release: o.release})
	defer l.stopInstances()
	l.skipsInvariants = true
	l.settings.mode = "off"
	start(l.evenkeel)
	w := onCall{life: l}
	w.follow(o.outage)
	w.pages = nil
	w.follow(o.recovery)

	allowed := 0
	if o.losesQuorum {
		allowed = 1
	}
	if len(w.pages) > allowed {
		l.violate("a recovery pages", "%v", w.pages)
	}
	if len(w.firing) > 0 {
		l.violate("an alert is left", "%v", w.firing)
	}
	if !l.holds() {
		t.Errorf("%s\n\nKafka %s\n%s\n\n%s", l.violation, o.release, strings.Join(o.outage, "\n"), strings.Join(o.recovery, "\n"))
	}
}

// onCall receives a page whenever a critical alert starts firing, even if an earlier one had the same labels.
type onCall struct {
	*life
	firing      []notification
	pages       []notification
	harmedSince time.Time
}

func (w *onCall) follow(steps []string) {
	for _, line := range steps {
		w.tracef("STEP %s", line)
		wait, isWait := strings.CutPrefix(line, "wait ")
		if !isWait {
			w.play(line)
			continue
		}
		for end := time.Now().Add(arguments{"D": wait}.duration("D")); time.Now().Before(end) && w.holds(); {
			w.waitExactly(15 * time.Second)
			w.apply(w.Advance)
			synctest.Wait()
			w.look()
		}
	}
}

func (w *onCall) look() {
	isPage := func(n notification) bool { return n.isAtLeast("critical") }
	before := w.firing
	w.firing = nil
	for _, a := range w.evenkeel.firingAlerts() {
		n := notificationOf(a)
		w.firing = append(w.firing, n)
		if isPage(n) && !slices.ContainsFunc(before, n.equals) {
			w.pages = append(w.pages, n)
		}
	}
	w.Lock()
	isHarmed := slices.ContainsFunc(slices.Collect(w.Partitions()), func(p *partition) bool { return !w.HasLeader(p) || w.IsUnderMinISR(p) })
	w.Unlock()
	switch {
	case !isHarmed:
		w.harmedSince = time.Time{}
	case w.harmedSince.IsZero():
		w.harmedSince = time.Now()
	case time.Since(w.harmedSince) > maxUnpagedHarm && !slices.ContainsFunc(w.firing, isPage):
		w.violate("harm without a page", "clients have been suffering since %s", w.harmedSince.Format(time.TimeOnly))
	}
}
