package problems

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Saved are the problems of a cluster in the state file.
type Saved struct {
	// At is the end of the last poll.
	At time.Time `json:"at"`
	// Problems have another name than those of earlier releases, which could not read them.
	Problems []cluster.Problem `json:"current"`
	Episodes []episode         `json:"episodes,omitempty"`
}

// earlierProblem is a problem as earlier releases stored it.
type earlierProblem struct {
	cluster.Problem
	Key      string `json:"key"`
	Severity int    `json:"severity"`
}

var earlierSeverities = map[int]cluster.Severity{1: cluster.SeverityCritical, 2: cluster.SeverityWarning, 3: cluster.SeverityInfo}

// UnmarshalJSON also reads the problems of earlier releases.
func (s *Saved) UnmarshalJSON(data []byte) error {
	type current Saved
	var both struct {
		current
		Earlier []earlierProblem `json:"problems"`
	}
	if err := json.Unmarshal(data, &both); err != nil {
		return err
	}
	*s = Saved(both.current)
	for _, earlier := range both.Earlier {
		p := earlier.Problem
		p.Key = earlierKey(earlier.Key)
		p.Severity = cmp.Or(earlierSeverities[earlier.Severity], cluster.SeverityWarning)
		s.Problems = append(s.Problems, p)
	}
	return nil
}

// earlierKey parses a key that earlier releases stored as text: the kind, then the subject, then the item.
func earlierKey(text string) cluster.ProblemKey {
	key := cluster.ProblemKey{Kind: cluster.ProblemKind(text)}
	for i := range kinds {
		kind := kinds[i].name
		if text == string(kind) {
			return cluster.ProblemKey{Kind: kind}
		}
		if subject, found := strings.CutPrefix(text, string(kind)+" "); found {
			key = cluster.ProblemKey{Kind: kind, Subject: subject}
		}
	}
	if key.Kind == cluster.KindDisk || key.Kind == cluster.KindFault {
		key.Subject, key.Item, _ = strings.Cut(key.Subject, " ")
	}
	return key
}

// earlierAlerts returns the alert of a problem that an earlier release stored without its alerts.
func earlierAlerts(p *cluster.Problem) []cluster.AlertState {
	a, known := alert.Defaults()[p.Alert]
	if !known {
		return nil
	}
	state := cluster.AlertState{Name: a.Name, Severity: a.Severity, Start: p.Since, Active: true, Fires: p.Since.Add(a.After)}
	if a.Label != "" {
		state.Subject = p.Key.Subject
	}
	return []cluster.AlertState{state}
}
