package lives

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

var capacitySteps = []step{
	{text: "let each member of group GROUP read NUMBER messages a second", do: onGroup(func(_ *life, g *group, a arguments) { g.Scale(max(g.Members, 1), a.number("NUMBER")) })},
	{text: "give group GROUP the suggested consumers", do: onGroup(func(l *life, g *group, _ arguments) {
		if needed := l.suggestedConsumers(g.Name); needed > 0 && g.MemberSpeed > 0 {
			g.Members = needed
		}
	})},
	{text: "write NUMBER more messages a second with one key to TOPIC", do: onTopic(func(_ *life, t *topic, a arguments) {
		t.Partitions[0].HotKeyRate = a.number("NUMBER")
	})},
	expect("a need for NUMBER consumers in group GROUP", func(l *life, a arguments) bool {
		return l.suggestedConsumers(a["GROUP"]) == a.count("NUMBER") && l.claims(cluster.ClaimOf(cluster.TooFewConsumers))
	}),
	expect("a hot partition", func(l *life, _ arguments) bool { return l.claims(cluster.ClaimOf(cluster.HotPartition)) }),
	expect("too few partitions", func(l *life, _ arguments) bool { return l.claims(cluster.ClaimOf(cluster.TooFewPartitions)) }),
}

var capacityVerdicts = []cluster.CapacityVerdict{cluster.EnoughConsumers, cluster.TooFewConsumers, cluster.HotPartition, cluster.TooFewPartitions}

// needs returns the fact that a group needs about so many consumers.
func needs(members int) cluster.ClaimID {
	return cluster.ClaimID(fmt.Sprintf("needs %d consumers", members))
}

// noteCapacity notes how many members would keep up. Nothing is true of a group whose speed has no limit.
func (t *truth) noteCapacity(g *group) {
	if g.Speed == simulation.Unlimited && g.MemberSpeed == 0 {
		return
	}
	for _, verdict := range capacityVerdicts {
		t.facts.note(t.HasCapacity(g, verdict), cluster.ClaimOf(verdict), g.Name)
	}
	for i := range t.Subscribed(g) {
		t.facts.note(t.Needs(g, i+1), needs(i+1), g.Name)
	}
}

// suggestedConsumers returns 0 if evenkeel suggests no number.
func (l *life) suggestedConsumers(group string) int {
	s := l.lastSnapshot()
	if s == nil {
		return 0
	}
	g := cluster.JudgedGroup(s, group)
	if g == nil || g.Capacity == nil {
		return 0
	}
	return g.Capacity.Needed
}

// checkConsumersNeeded checks the number in a claim that a group has too few consumers.
func (l *life) checkConsumersNeeded(p *cluster.Problem, polled time.Time) {
	if !slices.ContainsFunc(p.Claims, func(c cluster.Claim) bool { return c.ID == cluster.ClaimOf(cluster.TooFewConsumers) }) {
		return
	}
	if !l.truth.facts.wasTrueSince(polled.Add(-statusTime), needs(l.suggestedConsumers(p.Key.Subject)), p.Key.Subject) {
		l.violate("a wrong number of consumers", "%s (%s)", p.Text, p.Reason)
	}
}
