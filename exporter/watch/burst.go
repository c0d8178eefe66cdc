package watch

import (
	"context"
	"log/slog"

	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

// maxSimilarLines limits how many lines of one kind a poll logs. In an outage, thousands of groups may begin to lag at
// once, and their lines would push all others out of the log's buffer.
const maxSimilarLines = 100

// lineKind is what similar lines have in common, and describes the line that counts the omitted ones.
type lineKind struct {
	level   slog.Level
	message string
	alert   string
}

// burst counts the similar lines of one poll.
type burst struct {
	counts map[lineKind]int
	// exceeded has the kinds with omitted lines, in the order in which they reached the limit.
	exceeded []lineKind
}

// admit counts a line, and reports whether to log it.
func (b *burst) admit(kind lineKind) bool {
	b.counts = lazymap.Put(b.counts, kind, b.counts[kind]+1)
	if b.counts[kind] == maxSimilarLines+1 {
		b.exceeded = append(b.exceeded, kind)
	}
	return b.counts[kind] <= maxSimilarLines
}

// summarize logs how many lines of each kind were omitted.
func (b *burst) summarize(log *slog.Logger) {
	for _, kind := range b.exceeded {
		log.Log(context.Background(), kind.level, kind.message, "alert", kind.alert, "count", b.counts[kind]-maxSimilarLines)
	}
}
