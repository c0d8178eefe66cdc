package timeline

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestLogWithFailedLookupKeepsItsMarks(t *testing.T) {
	l := Log{followed: maxMarks}
	for i := range int64(maxMarks) {
		l.marks = append(l.marks, Mark{End: i + 1})
	}
	l.pauseLookups(clustertest.T0)
	l.dropParked()
	clustertest.Equal(t, "marks", len(l.marks), maxMarks)
}

func TestSavedLogsAreLimited(t *testing.T) {
	for _, partitions := range []int{1, 1000, 2 * maxSavedMarks / minSavedMarks} {
		logs := NewLogs(nil)
		var now time.Time
		topic := &topicLog{partitions: make([]Log, partitions)}
		logs.topics["t"] = topic
		var line timeline
		for i := range int64(maxMarks) {
			now = clustertest.T0.Add(time.Duration(i) * interval)
			line.observe(1e9+i*1000, now, now, interval)
		}
		// An unused group waits at the very first end, which is only saved if there is room.
		line.needed = 1e9
		first := int64(1e9 + 5000)
		if partitions == 1 {
			first = line.needed
		}
		for i := range topic.partitions {
			topic.partitions[i] = Log{timeline: line, wanted: 1e9 + 5500}
		}
		saved := logs.Save(now, interval)
		if data, _ := json.Marshal(saved); len(data) > 1500_000 {
			t.Errorf("%d partitions take %d bytes", partitions, len(data))
		}
		ends := saved["t"].Ends[0]
		if ends[0][0] != first || ends[1][0] != first+1000 || ends[len(ends)-1][0] != line.marks[maxMarks-1].End {
			t.Errorf("%d partitions: %v lacks the ends around the committed offset, or the last one", partitions, ends)
		}
	}
}

// Searches add marks to a log even if it does not grow.
func TestIdleLogIsTrimmed(t *testing.T) {
	logs := NewLogs(nil)
	topic := clustertest.Topic("t", clustertest.Part(0, []int32{0}, 0, []int32{0}))
	log := &logs.Partitions(&topic)[0]
	now := clustertest.T0
	poll := func() {
		now = now.Add(interval)
		log.observe(10_000, now, now, interval)
		logs.Release()
		logs.KeepAll([]string{"t"})
		logs.Prune(now, false)
	}
	poll()
	clustertest.Equal(t, "commits kept for a short log", len(log.commits), 0)
	for i := range int64(2 * maxMarks) {
		written := now.Add(-24*time.Hour).UnixMilli() + i
		log.insert(Mark{End: i + 1, First: written, Last: written})
	}
	poll()
	clustertest.Equal(t, "marks", len(log.marks), maxMarks-1)
}
