package activity

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// stableTerm is how long a leader must stay until its predecessors are forgotten.
const stableTerm = 10 * time.Minute

// followTerms follows the active controller and the ZooKeeper leader.
func followTerms(before map[string][]cluster.Term, next *cluster.Snapshot) map[string][]cluster.Term {
	all := map[string][]cluster.Term{}
	for role, current := range map[string]cluster.Term{
		cluster.ElectedController: controllerTerm(&next.Observed),
		cluster.ElectedZooKeeper:  zooKeeperTerm(next.Ensemble),
	} {
		if terms := addTerm(before[role], current, next); len(terms) > 0 {
			all[role] = terms
		}
	}
	return all
}

// addTerm returns the terms that have ended within cluster.TermsPeriod, and the current one. A term without a leader is unknown.
func addTerm(terms []cluster.Term, current cluster.Term, s *cluster.Snapshot) []cluster.Term {
	now := s.Finished
	for len(terms) > 1 && now.Sub(terms[1].Start).Abs() >= cluster.TermsPeriod {
		terms = terms[1:]
	}
	if current.Leader == "" {
		return terms
	}
	current.Start = now
	if len(terms) == 0 {
		return []cluster.Term{current}
	}
	last := terms[len(terms)-1]
	// Not every source reports epochs.
	isReelected := last.Epoch != 0 && current.Epoch != 0 && last.Epoch != current.Epoch
	switch {
	case isReelected || last.Leader != current.Leader:
		current.IsAnnounced = cluster.InMaintenance(s, last.Leader)
		return append(slices.Clip(terms), current)
	case now.Sub(last.Start).Abs() >= stableTerm:
		terms = terms[len(terms)-1:]
	}
	if last.Epoch == 0 {
		terms = slices.Clone(terms)
		terms[len(terms)-1].Epoch = current.Epoch
	}
	return terms
}

// activeController prefers the leader of the KRaft quorum, because brokers do not name that controller.
func activeController(s *cluster.Observed) cluster.Controller {
	if quorum, known := s.Quorum.Get(); known {
		return cluster.Controller{ID: quorum.Leader, Exists: quorum.Leader >= 0, Named: true, Election: int64(quorum.Epoch)}
	}
	active, _ := s.Controller.Get()
	return active
}

func controllerTerm(s *cluster.Observed) cluster.Term {
	active := activeController(s)
	if !active.Exists || !active.Named {
		return cluster.Term{}
	}
	return cluster.Term{Leader: fmt.Sprint(active.ID), Epoch: active.Election}
}

// zooKeeperTerm is unknown if there are several leaders, which is a problem of its own.
func zooKeeperTerm(e *cluster.Ensemble) (term cluster.Term) {
	if e == nil || e.Optional {
		return term
	}
	if n, _ := e.Leaders(); n > 1 {
		return term
	}
	for i := range e.Servers {
		if s := &e.Servers[i]; s.Mode == cluster.ModeLeader {
			return cluster.Term{Leader: s.Name, Epoch: s.Epoch()}
		}
	}
	return term
}
