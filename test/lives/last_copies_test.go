package lives

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

const followAllSteps = "follow all steps for each broker problem"

// losses leave the last copy of some messages on a stopped broker, and afterLosses may make evenkeel forget that.
var (
	losses = []string{
		"stop broker 2; lose 5000 messages of orders with the old leader",
		"let the replicas of broker 1 lag; wait 2m; stop broker 2; stop broker 0; wait 2m; elect unclean leaders; let the replicas of broker 1 catch up",
	}
	afterLosses = []string{"wait 1m", "wait 20m", "wait 2m; restart evenkeel"}
)

// lastCopy is a replica that was stopped when its partition lost messages.
type lastCopy struct {
	partition *partition
	broker    *broker
	lost      time.Time
	// isReported is true once evenkeel has shown that it knows of the loss.
	isReported bool
}

type lastCopies struct {
	all []*lastCopy
	// saved counts the copies that a person has backed up.
	saved int
}

func (t *truth) noteLastCopies(p *partition) {
	for _, id := range p.Replicas {
		if b := t.Brokers[id]; b.IsStopped() && !slices.Contains(p.ISR, id) {
			t.copies.all = append(t.copies.all, &lastCopy{partition: p, broker: b, lost: time.Now()})
		}
	}
}

// hasEnded reports whether a copy is gone, or evenkeel cannot know of it any more.
func (t *truth) hasEnded(c *lastCopy) bool {
	p := c.partition
	hasReturned := slices.ContainsFunc(c.broker.Registrations, func(at time.Time) bool { return !at.Before(c.lost) })
	// A reassignment does not end a copy, which stays on the disk until its broker starts.
	isDeleted := t.Partition(p.Topic.Name, p.ID) != p
	return hasReturned || isDeleted || !t.stateLost.Before(c.lost)
}

// reportsLoss is false if the report may be about a partition of the same topic that is on other brokers.
func (t *truth) reportsLoss(loss cluster.DataLoss, c *lastCopy) bool {
	isElsewhere := func(other truncation) bool {
		return other.partition.Topic == c.partition.Topic && !slices.Contains(other.partition.Replicas, c.broker.ID)
	}
	return loss.At.After(c.lost) && slices.Contains(loss.Topics, c.partition.Topic.Name) && !slices.ContainsFunc(t.truncations, isElsewhere)
}

// checkBackups reads the advice of every problem and risk to its end. A person may see only one of them.
func (l *life) checkBackups(s *cluster.Snapshot) {
	t := l.truth
	t.copies.all = slices.DeleteFunc(t.copies.all, t.hasEnded)
	for _, c := range t.copies.all {
		c.isReported = c.isReported || t.reportsLoss(s.History.DataLoss, c)
		if !c.isReported {
			continue
		}
		for _, p := range slices.Concat(s.Problems, s.RiskFindings()) {
			if isStarted, isSaved := readAdvice(&p, c.broker); isStarted && !isSaved {
				l.violate("advice deletes the last copy of messages", "%s on broker %d; %s: %s", c.partition, c.broker.ID, p.Text, p.Action())
			}
		}
		if s.Broker(c.broker.ID) != nil && s.IsUnregistered(c.broker.ID) && mayRestart(s, c.broker.ID) {
			l.violate("a yes to a restart deletes the last copy of messages", "%s on broker %d", c.partition, c.broker.ID)
		}
	}
}

// startsBroker goes by the words, as a person does, so that it also finds steps whose IDs evenkeel has overlooked.
var startsBroker = regexp.MustCompile(`(?i)\b(start|restart|reboot|bring) ((the|all|any|each|other|these|stopped|\d+) )*(broker|follower|leader)|` +
	`\bbroker\b.*\b(start|restart) (it|them)\b`)

// readAdvice reports whether the steps start a broker, and whether an earlier step has asked for its backup by name.
func readAdvice(p *cluster.Problem, b *broker) (isStarted, isSaved bool) {
	for _, step := range p.Advice.Steps {
		if step.IsAlternative {
			isSaved = false
		}
		switch {
		case !isAboutBroker(p, step, b):
		case step.ID == cluster.BackupID:
			isSaved = namedBrokers.MatchString(step.Text)
		case startsBroker.MatchString(step.Text):
			return true, isSaved
		}
	}
	return false, isSaved
}

func isAboutBroker(p *cluster.Problem, step advice.Step, b *broker) bool {
	id := fmt.Sprint(b.ID)
	if named := namedBrokers.FindStringSubmatch(step.Text); named != nil {
		return slices.Contains(strings.Split(named[1], ", "), id)
	}
	isOwn := slices.Contains(brokerProblems, p.Key.Kind) && p.Key.Subject != ""
	return !isOwn || p.Key.Subject == id
}

// followAllSteps makes the backups that the advice asks for, and starts the stopped brokers that any step names.
func (l *life) followAllSteps() {
	l.wait(slack)
	synctest.Wait()
	s := l.lastSnapshot()
	if s == nil {
		return
	}
	l.change(func() {
		l.checkBackups(s)
		for _, p := range s.Problems {
			for _, b := range l.Brokers {
				isStarted, isSaved := readAdvice(&p, b)
				if !isStarted || !b.IsStopped() || !slices.Contains(brokerProblems, p.Key.Kind) {
					continue
				}
				if isSaved {
					l.truth.copies.saved++
				}
				l.startAsAdvised(&p, []string{fmt.Sprint(b.ID)})
			}
		}
	})
}
