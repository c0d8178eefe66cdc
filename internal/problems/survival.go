package problems

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Survival says whether all topics would stay usable after a loss. Unlike risks, it starts from the current ISRs. An
// answer is nil if the cluster has fewer than two brokers or racks.
type Survival struct {
	Broker *Answer `json:"broker,omitempty"`
	Rack   *Answer `json:"rack,omitempty"`
}

// Answer is the answer for one kind of loss.
type Answer struct {
	// Verdict is yes, no or unknown.
	Verdict string `json:"verdict"`
	// Topics counts the topics that would not be usable, apart from the Accepted ones.
	Topics      int  `json:"topics"`
	Accepted    int  `json:"accepted,omitempty"`
	LosesQuorum bool `json:"loses_quorum,omitempty"`
	// IsTemporary is true if the verdict is no only until all replicas and controllers are in sync.
	IsTemporary bool `json:"temporary,omitempty"`
	// Reason is why the verdict is unknown.
	Reason string `json:"reason,omitempty"`
}

// Survive answers for the loss of any broker, and of any rack. It reads all partitions.
func Survive(s *cluster.Snapshot) (survival Survival) {
	byKind := map[cluster.RiskKind]cluster.Risk{}
	for _, risk := range s.Risks {
		byKind[risk.Kind] = risk
	}
	ofBroker := byKind[cluster.RiskBrokerLoss]
	if brokers := brokerDomains(s); len(brokers.sets) > 1 {
		survival.Broker = answer(s, brokers, ofBroker)
	}
	racks := rackDomains(s)
	if len(racks.sets) < 2 {
		return survival
	}
	survival.Rack = answer(s, racks, ofBroker, byKind[cluster.RiskRackLoss])
	if b := brokerWithoutRack(s); b != nil && survival.Rack.Verdict == "yes" {
		survival.Rack = &Answer{Verdict: "unknown", Reason: rackUnknown(b)}
	}
	return survival
}

// answer answers for the loss of any one domain. The risks are those that such a loss would come true with.
func answer(s *cluster.Snapshot, d domains, risks ...cluster.Risk) *Answer {
	a := &Answer{Verdict: "yes"}
	if s.HiddenTopics {
		a = &Answer{Verdict: "unknown", Reason: topicsHidden}
	}
	unusable := unusableTopics(s)
	for _, impact := range s.RestartImpacts(d.sets) {
		for _, name := range slices.Concat(impact.Offline, impact.UnderMinISR, impact.Unreplicated) {
			unusable[name.Topic] = true
		}
		a.LosesQuorum = a.LosesQuorum || impact.LosesQuorum
		if impact.Unknown != "" {
			a.Verdict = "unknown"
			a.Reason = impact.Unknown
		}
	}
	accepted := acceptedTopics(risks)
	for topic := range unusable {
		if accepted[topic] {
			a.Accepted++
		} else {
			a.Topics++
		}
	}
	if a.Topics > 0 || a.LosesQuorum {
		a.Verdict = "no"
		a.Reason = ""
		a.IsTemporary = isTemporary(s, d, risks)
	}
	return a
}

// unusableTopics returns the topics with a partition that is already offline or below its minimum ISR.
func unusableTopics(s *cluster.Snapshot) map[string]bool {
	unusable := map[string]bool{}
	metadata, ok := s.Metadata.Get()
	if !ok || s.Summary == nil || s.Summary.Offline+s.Summary.UnderMinISR == 0 {
		return unusable
	}
	registered := s.RegisteredBrokers()
	for t, p := range metadata.Partitions() {
		if !t.Deleting && p.Health(t.MinISROf(p), registered) <= cluster.PartitionUnderMinISR {
			unusable[t.Name] = true
		}
	}
	return unusable
}

// acceptedTopics returns the topics that have one of the risks, if all that they have are accepted.
func acceptedTopics(risks []cluster.Risk) map[string]bool {
	accepted := map[string]bool{}
	for _, risk := range risks {
		for _, topic := range risk.Accepted {
			accepted[topic] = true
		}
	}
	for _, risk := range risks {
		for _, topic := range risk.Topics {
			delete(accepted, topic)
		}
	}
	return accepted
}

func isTemporary(s *cluster.Snapshot, d domains, risks []cluster.Risk) bool {
	hasTopics := slices.ContainsFunc(risks, func(r cluster.Risk) bool { return len(r.Topics) > 0 })
	return !hasTopics && !slices.ContainsFunc(d.sets, func(set []int32) bool { return s.LosesQuorum(set, cluster.AllInSync) })
}

// String returns the answer in a few words, such as "no, 1 topic".
func (a *Answer) String() string {
	text := a.Verdict
	if a.IsTemporary {
		text = "not now"
	}
	switch {
	case a.LosesQuorum:
		return text + ", the controllers would lose their quorum"
	case a.Topics > 0:
		return text + ", " + cluster.Plural(a.Topics, "topic", "topics")
	case a.Accepted > 0 && a.Verdict == "yes":
		return text + ", except for " + cluster.Plural(a.Accepted, "accepted topic", "accepted topics")
	default:
		return text
	}
}

// String returns both answers in a line, or "" if there are none.
func (s Survival) String() string {
	if s.Broker == nil {
		return ""
	}
	text := "Survives the loss of any broker: " + s.Broker.String()
	if s.Broker.Reason != "" {
		text += " (" + s.Broker.Reason + ")"
	}
	if s.Rack == nil {
		return text
	}
	text += ". Of any rack: " + s.Rack.String()
	if s.Rack.Reason != "" && s.Rack.Reason != s.Broker.Reason {
		text += " (" + s.Rack.Reason + ")"
	}
	return text
}
