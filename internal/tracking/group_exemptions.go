package tracking

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// generatedName matches a UUID, a number of at least five digits, a hexadecimal hash, or the hash of a Kubernetes pod.
var generatedName = regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{8,10}-[bcdfghjklmnpqrstvwxz2456789]{5}$|` +
	`(?i:[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{8,})|[0-9]{5,}`)

// isExpected reports whether somebody needs to know if the group does not consume.
func (e *groupEvaluator) isExpected() bool { return e.whyNotExpected() == "" }

// isDeclared reports whether the configuration says that the group matters. What evenkeel has not seen is then no excuse.
func (e *groupEvaluator) isDeclared() bool { return e.group.Critical || e.group.IsWatched }

// observeDormancy decides whether a group that was never seen to consume had been retired before evenkeel first saw it.
func (e *groupEvaluator) observeDormancy() {
	m := e.memory
	if m.Expected || m.Dormant {
		return
	}
	inactive := day
	if e.history.pattern != "" {
		inactive = time.Hour
	}
	sinceFirstSight := e.now.Sub(m.Known)
	wasFarBehind := max(e.oldest.age.Duration(), e.oldest.lowerBound)-sinceFirstSight >= inactive
	// Retention that overtakes a group later on is a loss.
	wasOvertaken := sinceFirstSight < e.windowLength() && m.LateSince.IsZero() && e.isOvertaken()
	hadStopped := !e.group.LastCommit.IsZero() && m.Known.Sub(e.group.LastCommit) >= inactive
	m.Dormant = hadStopped || wasFarBehind || wasOvertaken
}

// isOvertaken reports whether the committed offset is before the log start in every partition with unread messages.
func (e *groupEvaluator) isOvertaken() (isOvertaken bool) {
	for _, offsets := range e.group.Topics {
		topic := monitoredTopic(e.metadata, offsets.Topic)
		if topic == nil {
			continue
		}
		for _, c := range offsets.Commits {
			lag, known := offsets.Lag(c, topic)
			p := topic.Partition(c.Partition)
			switch {
			case !known, p == nil:
				return false
			case c.Offset.Before(p.Start):
				// In an idle partition, retention may only have deleted transaction markers.
				isOvertaken = isOvertaken || lag > maxMarkers || p.Start.Before(p.End)
			case lag > 0:
				return false
			}
		}
	}
	return isOvertaken
}

// whyNotExpected returns the evidence that nobody expects the group to consume, or "" if there is none.
func (e *groupEvaluator) whyNotExpected() string {
	m := e.memory
	switch {
	case e.members > 0:
		return ""
	case e.isDeclared() && !m.Expected:
		return ""
	case m.Dormant:
		return "it had long been inactive when evenkeel first saw it, and has not consumed since"
	case e.isCopied:
		return "it has never had members here, and MirrorMaker copies all of its topics from another cluster"
	case e.isReplaced():
		return "group " + cluster.Printable(m.ReplacedBy) + " has taken over its topics"
	case e.history.pattern != "" && !m.Established && !e.group.IsWatched:
		return "its name looks generated, and it was used for less than a day after it was created"
	case e.wasUsedBriefly():
		return usedBriefly
	default:
		return ""
	}
}

const (
	briefUse    = 15 * time.Minute
	usedBriefly = "it had members only in the first minutes after it was created"
)

// wasUsedBriefly reports whether a group without members looks like a single run of a console consumer. Its protocol
// shows that it had members, even if no poll saw them.
func (e *groupEvaluator) wasUsedBriefly() bool {
	g := e.group
	if e.isDeclared() || e.memory.Established || !e.memory.IsBrief {
		return false
	}
	hadMembers := g.Protocol != "" || !e.memory.MembersSeen.IsZero()
	return hadMembers && cluster.ConsumesTopics(g.Protocol)
}

// observeGap clears IsBrief if the members may have gone on while evenkeel could not see them.
func (m *GroupMemory) observeGap(now time.Time) {
	if m.IsBrief && m.MembersSeen.Equal(m.Seen) {
		m.IsBrief = now.Sub(m.Known) < briefUse
	}
}

// explainExemption sets why a group for which messages wait does not alert, unless judge has done so.
func (e *groupEvaluator) explainExemption() {
	g := e.group
	reason := e.whyNotExpected()
	g.Abandoned = reason != ""
	g.WasUsedBriefly = reason == usedBriefly
	switch {
	case g.Quiet && e.hasLag:
		g.Exemption = "it is listed in groups.quiet"
	case g.Abandoned && e.hasLag:
		g.Exemption = reason
	case g.Exemption == "" && e.memory.LateSince.IsZero() && e.abandonedLag != "":
		g.Exemption = "messages are waiting in topic " + e.abandonedLag + ", but evenkeel has only seen the group consume other topics"
	}
}

// mirrorPrefixes returns the prefixes of the topics that MirrorMaker copies from other clusters along with the
// offsets of their groups. It stores these offsets in a topic for each cluster.
func mirrorPrefixes(metadata *cluster.TopicMetadata) (prefixes []string) {
	for i := range metadata.Topics {
		if source, found := strings.CutSuffix(metadata.Topics[i].Name, ".checkpoints.internal"); found {
			prefixes = append(prefixes, source+".")
		}
	}
	return prefixes
}

// hasCopiedOffsets reports whether the group consumes in another cluster, from which MirrorMaker copies its offsets.
func (e *groupEvaluator) hasCopiedOffsets() bool {
	if len(e.mirrors) == 0 || !e.memory.MembersSeen.IsZero() || e.isDeclared() {
		return false
	}
	for _, offsets := range e.group.Topics {
		if !slices.ContainsFunc(e.mirrors, func(prefix string) bool { return strings.HasPrefix(offsets.Topic, prefix) }) {
			return false
		}
	}
	return len(e.group.Topics) > 0
}
