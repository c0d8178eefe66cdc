// Package frameworks knows how Spring Kafka, Kafka Connect and MirrorMaker name their topics and groups by default.
// No other package has such knowledge.
package frameworks

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Convention is a fixed prefix and suffix around a name that the user has chosen.
type Convention struct{ prefix, suffix string }

var (
	// SinkGroup is the consumer group of a sink connector.
	SinkGroup = Convention{prefix: "connect-"}
	// MirrorWorkers is the group of the MirrorMaker processes that copy from a source cluster.
	MirrorWorkers = Convention{suffix: "-mm2"}
	// MirrorHeartbeats is the topic to which MirrorMaker copies the heartbeats of a source cluster.
	MirrorHeartbeats = Convention{suffix: ".heartbeats"}
	// MirrorCheckpoints is the topic in which MirrorMaker stores the group offsets of a source cluster.
	MirrorCheckpoints = Convention{suffix: ".checkpoints.internal"}

	mirrorState = Convention{suffix: ".internal"}
	ownTopics   = []string{"heartbeats", "connect-offsets", "connect-status", "connect-configs"}
)

const (
	// retryInfix comes before the delay in the name of a Spring retry topic, which is in milliseconds.
	retryInfix = "-retry-"
	// Only a round number up to a limit is a delay, so that an index, a date or a timestamp is not.
	retryDelayStep = 100 * time.Millisecond
	maxRetryDelay  = 24 * time.Hour
)

// Match returns the part of a name that the user has chosen, or "" if the name does not follow the convention.
func (c Convention) Match(name string) string {
	name, hasPrefix := strings.CutPrefix(name, c.prefix)
	name, hasSuffix := strings.CutSuffix(name, c.suffix)
	if !hasPrefix || !hasSuffix {
		return ""
	}
	return name
}

// Name is the inverse of Match.
func (c Convention) Name(chosen string) string { return c.prefix + chosen + c.suffix }

// MirroredFrom is the convention for the topics that MirrorMaker copies from a source cluster.
func MirroredFrom(source string) Convention { return Convention{prefix: source + "."} }

// IsOwnTopic reports whether Kafka Connect or MirrorMaker uses a topic for itself.
func IsOwnTopic(topic string) bool {
	return slices.Contains(ownTopics, topic) || MirrorHeartbeats.Match(topic) != "" || mirrorState.Match(topic) != ""
}

// RetryDelay returns how long Spring Kafka leaves the messages of a retry topic unread, or 0 for other topics.
func RetryDelay(topic string) time.Duration {
	_, suffix, found := strings.CutLast(topic, retryInfix)
	if !found {
		return 0
	}
	// Topics with the same delay end with an index.
	number, index, hasIndex := strings.Cut(suffix, "-")
	if _, err := strconv.ParseUint(index, 10, 16); hasIndex && err != nil {
		return 0
	}
	millis, err := strconv.ParseUint(number, 10, 32)
	delay := time.Duration(millis) * time.Millisecond
	if err != nil || delay > maxRetryDelay || delay%retryDelayStep != 0 {
		return 0
	}
	return delay
}
