// Package usage decides whether anybody expects a group to consume.
package usage

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/frameworks"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/age"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// generatedName matches a UUID, a number of at least five digits, a hexadecimal hash, or the hash of a Kubernetes pod.
var generatedName = regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{8,10}-[bcdfghjklmnpqrstvwxz2456789]{5}$|` +
	`(?i:[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{8,})|[0-9]{5,}`)

// IsGenerated reports whether the name of a group looks generated.
func IsGenerated(name string) bool { return generatedName.MatchString(name) }

const day = 24 * time.Hour

// Input is what it takes to tell whether a group is used.
type Input struct {
	*commits.Group
	// Mirrors is the result of [MirrorPrefixes], and HasGeneratedName that of [IsGenerated].
	Mirrors          []string
	HasGeneratedName bool
	// IsSuccessorActive is true if the group in ReplacedBy has lately had members or new commits.
	IsSuccessorActive bool
	KnowsTopics       bool
	// These are from the previous poll.
	IsLagging, WasInZooKeeper bool
}

// Usage is the evidence on whether anybody still uses a group.
type Usage struct {
	// Dormant is true if the group had long been inactive when it was first found, and has not been active since.
	Dormant bool `json:"dormant,omitempty"`
	// Established is true if it was used for a day, or may have been before evenkeel looked.
	Established bool `json:"established,omitempty"`
	// IsBrief is true if evenkeel saw it being created, and it was not used after its first minutes.
	IsBrief bool `json:"brief,omitempty"`
	// Successors started with its topics when it last stopped. ReplacedBy is the one that does its work.
	Successors []string `json:"successors,omitempty"`
	ReplacedBy string   `json:"replaced_by,omitempty"`
}

// IsUsed reports whether somebody expects the group to consume, by the evidence so far.
func (u *Usage) IsUsed(g *Input) bool { return u.disuse(g) == inUse }

// Observe adds the evidence of a poll, and sets whether the group is unused. It returns why, or "" if it is in use.
func (u *Usage) Observe(g *Input, a age.Age) (whyUnused string) {
	sinceFirstSight := g.Now.Sub(g.Known)
	if g.IsActive() {
		u.ReplacedBy = ""
		u.Established = u.Established || sinceFirstSight >= day
	}
	// Members of the previous poll may have gone on while evenkeel could not see them.
	if g.IsActive() || g.Activity.MembersSeen.Equal(g.Seen) {
		u.IsBrief = u.IsBrief && sinceFirstSight < briefUse
	}
	// The alert of a new group must not resolve when its members die.
	if g.IsLagging {
		u.IsBrief = false
		u.Established = u.Established || g.Critical
	}
	// Offsets that have moved from ZooKeeper to Kafka are new evidence.
	if g.Activity.Expected || g.WasInZooKeeper != g.InZooKeeper {
		u.Dormant = false
	}
	u.Dormant = u.Dormant || g.wasRetired(a)
	evidence := u.disuse(g)
	g.Abandoned = evidence != inUse
	g.MayBeUnused = evidence == inUse && g.mayProveRetired(a)
	g.WasUsedBriefly = evidence == disuseBrief
	g.MayBeCopied = len(g.Mirrors) > 0 && g.Protocol == "" && g.Activity.MembersSeen.IsZero() && !g.InZooKeeper
	return u.describe(evidence)
}

// wasRetired reports whether a group that was never seen to consume had been retired before evenkeel first saw it.
func (g *Input) wasRetired(a age.Age) bool {
	if g.Activity.Expected {
		return false
	}
	inactive := g.retiredAfter()
	sinceFirstSight := g.Now.Sub(g.Known)
	// After a restart, timestamps may yet prove to be wrong, so they must not resolve an alert.
	mayBeMisdated := g.IsLagging && g.Elapsed < g.WindowLength()
	wasFarBehind := a.Hint-sinceFirstSight >= inactive && !mayBeMisdated
	// Retention that overtakes a group later on is a loss.
	wasOvertaken := sinceFirstSight < g.WindowLength() && !g.IsLagging && g.isOvertaken()
	hadStopped := !g.LastCommit.IsZero() && g.Known.Sub(g.LastCommit) >= inactive
	return hadStopped || wasFarBehind || wasOvertaken
}

// retiredAfter returns how long a group must have been inactive before evenkeel first saw it, to count as retired.
func (g *Input) retiredAfter() time.Duration {
	if g.HasGeneratedName {
		return time.Hour
	}
	return day
}

// mayProveRetired reports whether the next polls may show that a group has long stopped consuming a topic, or all of
// them. Logs without timestamps never show that, so the time is limited.
func (g *Input) mayProveRetired(a age.Age) bool {
	sinceFirstSight := g.Now.Sub(g.Known)
	if g.KnowsTopics || g.IsDeclared() || sinceFirstSight >= 2*g.WindowLength() {
		return false
	}
	hasLag := slices.ContainsFunc(g.Tracked, func(t commits.Topic) bool { return t.HasLag })
	return hasLag && a.Most-sinceFirstSight >= g.retiredAfter()
}

// isOvertaken reports whether the committed offset is before the log start in every partition with unread messages.
func (g *Input) isOvertaken() (isOvertaken bool) {
	for _, t := range g.Tracked {
		for _, c := range t.Offsets.Commits {
			lag, known := t.Offsets.Lag(c, t.Topic)
			p := t.Partition(c.Partition)
			switch {
			case !known, p == nil:
				return false
			case c.Offset.Before(p.Start):
				// In an idle partition, retention may only have deleted transaction markers.
				isOvertaken = isOvertaken || lag > window.MaxMarkers || p.Start.Before(p.End)
			case lag > 0:
				return false
			}
		}
	}
	return isOvertaken
}

// disuse is the evidence that nobody expects a group to consume.
type disuse uint8

const (
	inUse disuse = iota
	disuseDormant
	disuseCopied
	disuseReplaced
	disuseGenerated
	disuseBrief
)

func (u *Usage) disuse(g *Input) disuse {
	switch {
	case g.AllMembers > 0, g.Strict:
		return inUse
	case g.IsDeclared() && !g.Activity.Expected:
		return inUse
	case u.Dormant:
		return disuseDormant
	case g.hasCopiedOffsets():
		return disuseCopied
	case u.isReplaced(g):
		return disuseReplaced
	case frameworks.SinkGroup.Match(g.Name) != "":
		// A task that fails leaves its group, however new the connector is.
		return inUse
	case g.HasGeneratedName && !u.Established && !g.IsWatched:
		return disuseGenerated
	case u.wasUsedBriefly(g):
		return disuseBrief
	default:
		return inUse
	}
}

// describe returns why a group is unused, or "" if it is in use.
func (u *Usage) describe(evidence disuse) string {
	switch evidence {
	case disuseDormant:
		return "it had long been inactive when evenkeel first saw it, and has not consumed since"
	case disuseCopied:
		return "it has never had members here, and MirrorMaker copies all of its topics from another cluster"
	case disuseReplaced:
		return "group " + humanize.Printable(u.ReplacedBy) + " has taken over its topics"
	case disuseGenerated:
		return "its name looks generated, and it was used for less than a day after it was created"
	case disuseBrief:
		return "it had members only in the first minutes after it was created"
	default:
		return ""
	}
}

const briefUse = 15 * time.Minute

// wasUsedBriefly reports whether a group without members looks like a single run of a console consumer. Its protocol
// shows that it had members, even if no poll saw them.
func (u *Usage) wasUsedBriefly(g *Input) bool {
	if g.IsDeclared() || u.Established || !u.IsBrief {
		return false
	}
	hadMembers := g.Protocol != "" || !g.Activity.MembersSeen.IsZero()
	return hadMembers && cluster.ConsumesTopics(g.Protocol)
}

// MirrorPrefixes returns the prefixes of the topics that MirrorMaker copies from other clusters along with the
// offsets of their groups. It stores these offsets in a topic for each cluster.
func MirrorPrefixes(metadata *cluster.TopicMetadata) (prefixes []string) {
	for i := range metadata.Topics {
		if source := frameworks.MirrorCheckpoints.Match(metadata.Topics[i].Name); source != "" {
			prefixes = append(prefixes, source+".")
		}
	}
	return prefixes
}

// hasCopiedOffsets reports whether the group consumes in another cluster, from which MirrorMaker copies its offsets.
func (g *Input) hasCopiedOffsets() bool {
	if len(g.Mirrors) == 0 || !g.Activity.MembersSeen.IsZero() || g.IsDeclared() {
		return false
	}
	for _, offsets := range g.Topics {
		if !slices.ContainsFunc(g.Mirrors, func(prefix string) bool { return strings.HasPrefix(offsets.Topic, prefix) }) {
			return false
		}
	}
	return len(g.Topics) > 0
}

// isReplaced reports whether another group does the work of this one.
func (u *Usage) isReplaced(g *Input) bool {
	if u.ReplacedBy == "" {
		return false
	}
	// Nobody uses a generated name again.
	return g.IsSuccessorActive || haveSameGeneratedName(g.Name, u.ReplacedBy)
}

// haveSameGeneratedName reports whether two names differ only in their generated parts.
func haveSameGeneratedName(a, b string) bool {
	areGenerated := generatedName.MatchString(a) && generatedName.MatchString(b)
	return areGenerated && generatedName.ReplaceAllString(a, "*") == generatedName.ReplaceAllString(b, "*")
}
