package activity

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/replication"
)

// maxSteadySymptom is how long a symptom can stay the same within a bad spell. After that, its own alert reports it.
const maxSteadySymptom = 5 * time.Minute

// followBadSpells adds a poll to the bad spells of the brokers. Responses must include that poll.
func followBadSpells(before map[int32]cluster.BadSpell, s *cluster.Snapshot, responses map[int32]cluster.Responses) map[int32]cluster.BadSpell {
	lagging := replication.FindSuspects(s).Followers
	all := map[int32]cluster.BadSpell{}
	for i := range s.Brokers {
		b := &s.Brokers[i]
		if s.IsDecommissioned(b) || cluster.InOrderlyRestart(s, cluster.NodeName(b.ID), s.Finished) {
			continue
		}
		// The process has ended, or the address is gone. Restarts have their own count.
		if b.Probe.LeadsNowhere() && !b.Probe.Hangs() {
			continue
		}
		isSlow := responses[b.ID].At.Equal(s.Finished)
		symptom := symptomOf(s, b, isSlow, slices.Contains(lagging, b.ID))
		if spell, goesOn := continueSpell(before[b.ID], symptom, s.Finished); goesOn {
			all[b.ID] = spell
		}
	}
	return all
}

// symptomOf returns the worst symptom of a broker, or 0.
func symptomOf(s *cluster.Snapshot, b *cluster.Broker, isSlow, isLagging bool) cluster.Symptom {
	switch {
	case b.IsDown():
		return cluster.SymptomDown
	// The fault may be evenkeel's own.
	case s.BrokersResponding == 0, b.Probe.WasStalled:
		return 0
	case b.Probe.Hangs():
		return cluster.SymptomSilent
	case isSlow:
		return cluster.SymptomSlow
	case isLagging:
		return cluster.SymptomLagging
	default:
		return 0
	}
}

func continueSpell(spell cluster.BadSpell, symptom cluster.Symptom, now time.Time) (_ cluster.BadSpell, goesOn bool) {
	if now.Sub(spell.Last).Abs() >= slowMemory || now.Sub(spell.Changed) >= maxSteadySymptom {
		if symptom <= cluster.SymptomLagging {
			return spell, false
		}
		spell = cluster.BadSpell{Since: now, Changed: now}
	}
	// A broker that hangs is silent first and then down, which is one failure.
	if symptom >= cluster.SymptomSilent && spell.Current < cluster.SymptomSilent {
		spell.Failures++
	}
	if symptom != spell.Current {
		spell.Changed = now
	}
	// A broker that is only catching up has recovered.
	if symptom > cluster.SymptomLagging {
		spell.Last = now
	}
	spell.Current = symptom
	spell.Seen |= symptom
	return spell, true
}
