package problems

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func (a *assessment) checkUncleanElection() {
	const key = "unclean.leader.election.enable"
	var all exposures
	for t := range a.topicsWithSettings {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			// Without another replica, there is nobody to elect.
			if len(p.Replicas) < 2 {
				continue
			}
			if t.UncleanElection == nil {
				a.doubt(t, "the brokers do not report "+key+", which is on by default before Kafka 0.11")
			}
			if t.UncleanElection == nil || !*t.UncleanElection {
				break
			}
			all.add(t, p)
		}
	}
	all = a.rank(all)
	if len(all) == 0 {
		return
	}
	var commands []string
	for _, e := range all.worst() {
		commands = append(commands, a.snapshot.AlterTopicCommand(e.topic.Name, "--add-config "+key+"=false"))
	}
	topics := all.names()
	a.Finding = &cluster.Problem{
		Text:    "An unclean election can lose acknowledged messages of " + all.subject(),
		Reason:  key + " is true, for the topic or as the default of the brokers",
		Effects: []cluster.Effect{topics.effect("if the last in-sync replica fails, one that lacks messages becomes the leader")},
		Action:  "Turn the setting off. A partition then stays offline until an in-sync replica returns." + all.coverage(),
		Command: joinCommands(commands),
	}
}

func (a *assessment) checkThrottles() {
	s := a.snapshot
	if !s.Summary.ReassignmentsKnown {
		a.doubtAll(reassignmentsUnknown)
		return
	}
	var all exposures
	for t := range a.topicsWithSettings {
		if len(t.ThrottleLists) == 0 || isBeingMoved(t) {
			continue
		}
		for i := range t.Partitions {
			if _, isThrottled := a.findThrottle(t, &t.Partitions[i]); isThrottled {
				all.add(t, &t.Partitions[i])
			}
		}
	}
	all = a.rank(all)
	if len(all) == 0 {
		return
	}
	reason, _ := a.findThrottle(all[0].topic, all[0].partitions[0])
	topics := all.names()
	a.Finding = &cluster.Problem{
		Text:    "A replication throttle was left on " + all.subject(),
		Reason:  reason + ", although the topic is not being moved",
		Effects: []cluster.Effect{topics.effect("a replica that falls out of sync, as in a restart, catches up slowly or never")},
		Action:  unthrottleAction + all.coverage(),
		Command: unthrottleCommand(s, all),
	}
}

func isBeingMoved(t *cluster.Topic) bool {
	return slices.ContainsFunc(t.Partitions, func(p cluster.Partition) bool { return p.Reassigning })
}

// findThrottle describes a throttle on a replica of a partition. Any replica may become the leader or a follower.
func (a *assessment) findThrottle(t *cluster.Topic, p *cluster.Partition) (description string, isThrottled bool) {
	if len(p.Replicas) < 2 {
		return "", false
	}
	for _, id := range p.Replicas {
		for _, side := range cluster.ThrottleSides {
			if rate, isThrottled := a.snapshot.Throttle(t, p.ID, id, side); isThrottled {
				return fmt.Sprintf("broker %d limits the replication of %s%s", id, partitionName(t, p), toRate(rate)), true
			}
			if t.ThrottleLists[side].Has(p.ID, id) && a.snapshot.ThrottleRates[id] == nil {
				a.doubt(t, fmt.Sprintf(
					"topic %s lists throttled replicas, but the rate of broker %d could not be read, which takes Kafka 1.1 and DESCRIBE_CONFIGS on the cluster",
					t.Name, id))
			}
		}
	}
	return "", false
}

// toRate returns the end of a sentence on a limit, or "" if the broker hides the rate.
func toRate(bytesPerSecond int64) string {
	if bytesPerSecond <= 0 {
		return ""
	}
	return " to " + cluster.Size(bytesPerSecond) + "/s"
}

const unthrottleAction = "Remove the lists of throttled replicas. Replicas then catch up at full speed."

// unthrottleCommand leaves the rates of the brokers alone, since the reassignments of other topics may need them.
func unthrottleCommand(s *cluster.Snapshot, all exposures) string {
	var commands []string
	for _, e := range all.worst() {
		var keys []string
		for _, side := range cluster.ThrottleSides {
			if e.topic.ThrottleLists[side] != nil {
				keys = append(keys, side.ListKey())
			}
		}
		commands = append(commands, s.AlterTopicCommand(e.topic.Name, "--delete-config "+strings.Join(keys, ",")))
	}
	return joinCommands(commands)
}

// explainThrottle names the throttle that holds back replicas which are out of sync, if there is one.
func (d *detector) explainThrottle(problem *finding) {
	s := d.snapshot
	metadata, _ := s.Metadata.Get()
	var all exposures
	limit := ""
	for t, p := range metadata.Partitions() {
		if len(t.ThrottleLists) == 0 || p.State != cluster.StateRecorded {
			continue
		}
		for _, id := range p.MissingReplicas() {
			rate, isThrottled := s.ThrottleOfCopy(t, p, id)
			if !isThrottled || s.IsUnregistered(id) {
				continue
			}
			if limit == "" {
				limit = fmt.Sprintf("%s to broker %d%s", partitionName(t, p), id, toRate(rate))
			}
			all.add(t, p)
		}
	}
	if limit == "" {
		return
	}
	problem.Reason = "a replication throttle limits the copying of " + limit
	all = slices.DeleteFunc(all, func(e exposure) bool { return isBeingMoved(e.topic) })
	problem.Action = "Raise the throttle of the reassignment, or wait until it is complete."
	if len(all) > 0 {
		problem.Action = unthrottleAction + " Run: " + unthrottleCommand(s, all)
	}
}
