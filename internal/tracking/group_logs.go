package tracking

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// GroupLogs is what evenkeel has learned about the logs of one topic of a group. Copies share ReachedEnd, so a
// change replaces it.
type GroupLogs struct {
	// ReachedEnd has a bit for each partition in which the group has committed the very end of the log. So it meets no
	// transaction markers there, or commits past them. It is only kept in clusters with transactions.
	ReachedEnd []byte `json:"reached_end,omitempty"`
	// MessageSize is the last known average, if the topic has retention.bytes.
	MessageSize float64 `json:"message_size,omitempty"`
	// LosesBySize is true if the expected loss is due to that setting.
	LosesBySize bool `json:"loses_by_size,omitempty"`
}

func (l *GroupLogs) hasReachedEnd(partition int32) bool {
	i := int(partition / 8)
	return i < len(l.ReachedEnd) && l.ReachedEnd[i]&(1<<(partition%8)) != 0
}

// observeEnd records where the group comes to rest in a partition. That changes if its producers begin to use
// transactions.
func (l *GroupLogs) observeEnd(partition int32, w *window) {
	last := w.last()
	hasChanged := last.committed == last.end
	if l.hasReachedEnd(partition) {
		hasChanged = w.restsBeforeMarker()
	}
	if !hasChanged {
		return
	}
	i := int(partition / 8)
	l.ReachedEnd = slices.Concat(l.ReachedEnd, make([]byte, max(i+1-len(l.ReachedEnd), 0)))
	l.ReachedEnd[i] ^= 1 << (partition % 8)
}

// observeSize updates the size of messages. It is unknown while a broker is down, which must end no forecast.
func (l *GroupLogs) observeSize(topic *cluster.Topic) {
	if topic.Settings.RetentionBytes <= 0 {
		return
	}
	if size, known := topic.MessageSize(); known {
		l.MessageSize = size
	}
}

// maxMessages returns how many messages retention.bytes keeps in a partition, or 0 if no such limit is known.
func (l *GroupLogs) maxMessages(topic *cluster.Topic) float64 {
	if l.MessageSize <= 0 || !topic.Settings.Deletes() {
		return 0
	}
	return float64(max(topic.Settings.RetentionBytes, 0)) / l.MessageSize
}

func (m *GroupMemory) setLogs(topic string, l GroupLogs) {
	if l.ReachedEnd == nil && l.MessageSize == 0 {
		return
	}
	if m.Logs == nil {
		m.Logs = map[string]GroupLogs{}
	}
	m.Logs[topic] = l
}
