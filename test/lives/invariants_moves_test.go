package lives

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// checkMoves checks that a reassignment has a note, and that the page of its topic does not call a new replica out of
// sync. The claims check the same for problems, and that the note names the right brokers.
func (l *life) checkMoves() {
	s := l.lastSnapshot()
	if s == nil || !cluster.KnowsISRs(s) || !l.truth.showsReassignments() || l.truth.isObstructed() || !l.HasController() {
		return
	}
	if !l.changed.Before(s.Started) {
		return
	}
	for name, t := range l.Topics {
		// The script moves the first partition.
		p := t.Partitions[0]
		for _, id := range p.Adding {
			if slices.Contains(p.ISR, id) || !l.truth.showsAsNew(p, l.Brokers[id]) {
				continue
			}
			l.explained["a running reassignment"] = true
			if note := s.Problem(cluster.KeyReassignment); note == nil || !note.Observed {
				l.violate("no note on a reassignment", "%s-0 is moving to broker %d", name, id)
			}
			_, row, _ := strings.Cut(l.evenkeel.get("/clusters/prod/topics/"+name), "<tr><td>0</td>")
			row, _, _ = strings.Cut(row, "</tr>")
			if !strings.Contains(row, fmt.Sprintf("broker %d is being added", id)) {
				l.violate("a new replica is not shown as that", "%s-0 is moving to broker %d: %s", name, id, row)
			}
		}
	}
}
