package problems

import (
	"fmt"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// checkTerms adds that the active controller or the ZooKeeper leader keeps changing. A rolling restart can pass the
// role through every node, so the first term of each node does not count.
func (d *detector) checkTerms() {
	for role, terms := range d.snapshot.History.Terms {
		var leaders cluster.Names
		hasLed := map[string]bool{}
		for _, term := range terms {
			if !hasLed[term.Leader] {
				leaders.Add(term.Leader)
			}
			hasLed[term.Leader] = true
		}
		reelections := len(terms) - leaders.Count
		if reelections == 0 || !d.alerts.exceeds(alertControllerFlapping, float64(reelections)) {
			continue
		}
		p := cluster.Problem{
			Key:  cluster.ProblemKey{Subject: role},
			Text: "The active controller keeps changing",
			Reason: fmt.Sprintf("there were at least %s in the last %s, won by %s", cluster.Plural(len(terms)-1, "election", "elections"),
				cluster.Duration(d.snapshot.Finished.Sub(terms[1].Start)), leaders.Of("node")),
			Effects: []cluster.Effect{{Text: "during each election, partitions cannot get new leaders and topics cannot be changed"}},
			Advice: advice.Join(advice.Do("check elections", "Check the logs of these nodes for the cause of the elections, such as long GC pauses, a slow disk or packet loss."),
				keepBrokers),
		}
		if role == cluster.ElectedZooKeeper {
			p.Text = "The ZooKeeper leader keeps changing"
		}
		d.add(p)
	}
}
