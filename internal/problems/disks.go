package problems

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// diskWarningTime is how long before a disk is full somebody has to know.
	diskWarningTime = 36 * time.Hour
	// diskResolvedTime is how much time must be left again, because sizes go up and down.
	diskResolvedTime = 2 * diskWarningTime
	// diskCriticalTime is how long before it nobody can wait any more.
	diskCriticalTime = 2 * time.Hour
	// maxNamedTopics limits the topics in a command.
	maxNamedTopics = 3
)

// checkDisks adds the log directories that will soon be full.
func (d *detector) checkDisks() {
	for i := range d.snapshot.Brokers {
		b := &d.snapshot.Brokers[i]
		if b.LogDirs == nil {
			d.unchecked.add(cluster.KindDisk.OfBroker(b.ID))
		}
		for j := range b.LogDirs {
			dir := &b.LogDirs[j]
			left := dir.Full.Sub(d.snapshot.Finished)
			if !dir.Full.IsZero() && left < diskResolvedTime {
				d.addFillingDisk(b, dir, max(left, 0))
			}
		}
	}
}

func (d *detector) addFillingDisk(b *cluster.Broker, dir *cluster.LogDir, left time.Duration) {
	key := cluster.KindDisk.OfBroker(b.ID)
	key.Item = dir.Path
	p := finding{objectiveSeverity: "warning", onlyOngoing: left >= diskWarningTime, Problem: cluster.Problem{
		Key: key, Alert: "KafkaDiskFilling", Subject: fmt.Sprint(b.ID),
		Text:    fmt.Sprintf("%s has a disk that will be full at %s", b.Name(), inUTC(dir.Full)),
		Reason:  dir.Path + " has " + cluster.Size(dir.Usable) + " left; " + growth(dir.Growing),
		Effects: []cluster.Effect{{Text: "the broker then stops, or takes the log directory offline"}},
		Action:  d.howToFree(dir),
	}}
	if left < diskCriticalTime {
		p.objectiveSeverity = "critical"
	}
	d.addFinding(p)
}

// growth names the topics that grow most.
func growth(growing []cluster.GrowingTopic) string {
	var texts []string
	for _, g := range growing[:min(len(growing), maxNamedTopics)] {
		name := "topic " + g.Topic
		if g.Topic == "" {
			name = "small topics"
		}
		texts = append(texts, fmt.Sprintf("%s: %s an hour", name, cluster.Size(int64(g.Rate*3600))))
	}
	return "it grows by " + strings.Join(texts, ", ")
}

// howToFree returns commands that delete half of the topics that grow most.
func (d *detector) howToFree(dir *cluster.LogDir) string {
	metadata, _ := d.snapshot.Metadata.Get()
	var commands []string
	for _, g := range dir.Growing[:min(len(dir.Growing), maxNamedTopics)] {
		if metadata == nil || g.Topic == "" {
			continue
		}
		t := metadata.Topic(g.Topic)
		if t == nil || !t.Settings.Deletes() {
			continue
		}
		kept := "for ever"
		stored := time.Duration(float64(dir.Logs[g.Topic].Bytes) / g.Rate * float64(time.Second)) // if it has grown all the time
		if limit := t.Settings.RetentionTime; limit > 0 {
			stored = min(stored, limit)
			kept = cluster.Duration(limit)
		}
		half := max(stored/2, time.Minute).Truncate(time.Minute)
		commands = append(commands, fmt.Sprintf("kafka-configs.sh %s --alter --entity-type topics --entity-name %s --add-config retention.ms=%d (%s instead of %s)",
			d.toolAddress(), g.Topic, half.Milliseconds(), cluster.Duration(half), kept))
	}
	if len(commands) == 0 {
		return "Add disk space, or move replicas to other brokers."
	}
	return "Add disk space, move replicas to other brokers, or delete old messages earlier: " + strings.Join(slices.Compact(commands), "; ")
}
