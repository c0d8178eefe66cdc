package cluster

import (
	"math/bits"
	"time"
)

// Symptom is a way in which a broker is bad. The values are bits, and a higher one is worse.
type Symptom uint8

// The values are stored in the state file.
const (
	SymptomLagging Symptom = 1 << iota
	SymptomSlow
	SymptomSilent
	SymptomDown
)

// minSpellFailures keeps a single failure, with its stages and its recovery, from counting as a changing one.
const minSpellFailures = 3

// BadSpell is a period in which a broker has not been free of symptoms for long.
type BadSpell struct {
	Since time.Time `json:"since"`
	// Last is the last poll with a symptom other than lag, and Changed the last one whose symptom differed from that of the poll before.
	Last    time.Time `json:"last"`
	Changed time.Time `json:"changed"`
	// Current is the worst symptom in the last poll, and Seen has those of all polls.
	Current Symptom `json:"current,omitempty"`
	Seen    Symptom `json:"seen"`
	// Failures counts how often the broker has gone silent or down.
	Failures int `json:"failures,omitempty"`
}

// IsChanging reports whether the broker keeps failing, and not always in the same way.
func (b BadSpell) IsChanging() bool {
	return b.Failures >= minSpellFailures && bits.OnesCount8(uint8(b.Seen)) > 1
}
