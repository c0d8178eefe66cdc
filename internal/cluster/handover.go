package cluster

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
)

const quorumUnknown = "the controller quorum could not be read"

// EpochOutdated is why no leader can move while the snapshot has a StaleEpoch.
const EpochOutdated = "the controller's epoch is outdated, so it cannot move leaders"

// ControllerDoubt returns "" only if the snapshot shows that a controller can move leaders, and otherwise the reason.
// Restarts, predictions, repair plans and elections all depend on it. Stopping are the nodes that are about to stop.
func ControllerDoubt(s *Snapshot, stopping ...int32) string {
	controller, isRead := s.Controller.Get()
	objection := handoverObjection(s, stopping)
	switch {
	case s.ZooKeeperCheck != nil && s.ZooKeeperCheck.IsLost:
		return zooKeeperDoubt(s.ZooKeeperCheck)
	case errors.Is(s.Registrations.Err(), ErrNoController):
		return "no active controller answers"
	case ControllerDenial(s) != nil:
		return "evenkeel may not check that a controller is active: it needs DESCRIBE permission on the cluster"
	case s.Unconfirmed:
		return "these brokers cannot confirm that a controller is active: if they use ZooKeeper, set zookeeper.servers"
	case !isRead:
		return "evenkeel could not confirm that a controller is active"
	case !controller.Exists:
		return "no controller is active"
	case zooKeeperDoubt(s.ZooKeeperCheck) != "":
		return zooKeeperDoubt(s.ZooKeeperCheck)
	case objection != "":
		return objection
	case s.MetadataDoubt() != "":
		return s.MetadataDoubt()
	case s.LeaderUnchecked:
		return "the controller quorum could not be checked: during a migration, evenkeel needs ALTER permission on the cluster"
	case s.HasKRaftController():
		return quorumDoubt(s)
	case s.StaleEpoch != nil:
		return EpochOutdated
	}
	if s.Ensemble != nil {
		if quorum, known := s.Ensemble.HasQuorum(); known && !quorum {
			return "ZooKeeper has no quorum"
		}
	}
	// Another broker takes over from a controller that stops.
	if b := s.Broker(controller.ID); controller.Named && b != nil && !b.Probe.Answered() && !slices.Contains(stopping, b.ID) {
		return fmt.Sprintf("broker %d, the controller, is not responding", b.ID)
	}
	return ""
}

func quorumDoubt(s *Snapshot) string {
	q, isRead := s.Quorum.Get()
	if isRead && !q.hasMajorityWithin(FetchTimeout) {
		return "too few controllers are following the quorum leader"
	}
	// In later releases, a leader without a majority resigns.
	if !isRead && s.Mode == ModeKRaft && s.IsOlderThan("3.7") {
		return quorumUnknown
	}
	return ""
}

// StaleEpoch describes a controller in ZooKeeper mode that cannot change partition states.
type StaleEpoch struct {
	// Current and Version are the content and the version of the /controller_epoch znode.
	Current int32
	Version int32
	// Needed is the controller epoch in the state of Partition. If it is not above Current, the znode has been
	// changed since the controller was elected.
	Needed    int32
	Partition PartitionName
}

// ElectionOutlook says why preferred leaders have not been elected, and what to do about it.
type ElectionOutlook struct {
	Reason    string
	Advice    advice.Advice
	IsBlocked bool
}

// unfitSuccessor returns why a broker must not take over from another one, or "". One that still serves clients may
// take over from a broker that is no better off. Otherwise nobody could restart brokers whose disks are all filling.
func unfitSuccessor(s *Snapshot, from, to int32) string {
	return WhyForbidden(s, ForbidLeading, to, func(o *Objection) bool {
		if o.IsFlapping && hasSettled(s, to) {
			return true
		}
		isAsBad := func(own Objection) bool {
			return own.Node == from && own.Forbids&ForbidLeading != 0 && own.Severity <= o.Severity
		}
		return o.StillServes && slices.ContainsFunc(s.objections, isAsBad)
	})
}

// longLag is the total lag that makes a recurring KafkaUnderReplicated. Without interruptions, it is no less harmful.
const longLag = 30 * time.Minute

// checkUnreliable notes the restarts that would make a partition depend on a broker that keeps failing, or that has long
// been lagging. Idle replicas stay in sync even on a broker that cannot keep up.
func (s *Snapshot) checkUnreliable(topics []Topic, sets [][]int32, impacts []*RestartImpact) {
	unreliable := unreliableBrokers(s)
	for id, c := range s.History.CatchUps {
		if _, isFound := unreliable[id]; !isFound && s.Finished.Sub(c.Since) >= longLag && !HasCaughtUp(s, id) {
			reason := fmt.Sprintf("broker %d has had out-of-sync replicas since %s", id, InUTC(c.Since))
			unreliable[id] = Objection{Unreliability: lagsForLong, Reason: reason}
		}
	}
	// Stopping a broker that counts as failed seems harmless, so it must first count as working beside the worse ones.
	failed := map[int32]string{}
	for level := range lagsForLong + 1 {
		before := len(failed)
		for id, o := range unreliable {
			if o.Unreliability == level {
				failed[id] = o.Reason
			}
		}
		if len(failed) > before {
			checkWithout(s, failed, topics, sets, impacts)
		}
	}
}

// checkWithout predicts the restarts again, as if the brokers in reasons and those in maintenance had already failed.
func checkWithout(s *Snapshot, reasons map[int32]string, topics []Topic, sets [][]int32, impacts []*RestartImpact) {
	unreliable := slices.Sorted(maps.Keys(reasons))
	predicted := newPrediction(s, sets, AsItIs)
	for _, id := range unreliable {
		delete(predicted.serving, id)
	}
	for _, id := range otherAnnouncedNodes(s, slices.Concat(sets...)) {
		delete(predicted.serving, id)
	}
	note := func(h Harm) bool {
		i := slices.IndexFunc(unreliable, h.Partition.InISR)
		if impact := impacts[h.Set]; i >= 0 && impact.UnfitLeader == "" {
			impact.UnfitLeader = fmt.Sprintf("%s, and %s would depend on it", reasons[unreliable[i]], h.Name())
		}
		return true
	}
	for t, p := range (&TopicMetadata{Topics: topics}).Partitions() {
		if !t.Deleting {
			predicted.visit(t, p, note)
		}
	}
}

// checkSuccessors checks the brokers that would take over leadership from each set of brokers. Brokers in maintenance
// can stop at any moment, so whoever is next after one of them may have to lead, too.
func (s *Snapshot) checkSuccessors(topics []Topic, sets [][]int32, impacts []*RestartImpact) {
	predicted := newPrediction(s, sets, AsItIs)
	announced := otherAnnouncedNodes(s, nil)
	isChecked := map[Link]bool{}
	check := func(t *Topic, p *Partition, set int, leader, next int32) {
		reason := ""
		if link := (Link{leader, next}); !isChecked[link] {
			isChecked[link] = true
			s.noteSuccessor(impacts[set], next)
			reason = unfitSuccessor(s, leader, next)
		}
		if reason == "" && s.wouldLoseFollowers(t, p, next, sets[set], announced) {
			reason = fmt.Sprintf("broker %d has lost followers of the partitions that it already leads", next)
		}
		if reason != "" {
			impacts[set].UnfitLeader = fmt.Sprintf("%s, and would take over %s", reason, PartitionName{t.Name, p.ID})
		}
	}
	var line []int32
	for t, p := range (&TopicMetadata{Topics: topics}).Partitions() {
		if t.Deleting || !predicted.serves(p, p.Leader) {
			continue
		}
		line = predicted.appendSuccession(line[:0], p)
		for i, leader := range untilCertain(line, announced, nil) {
			set, stops := predicted.setOf[leader]
			isInSet := func(id int32) bool { return slices.Contains(sets[set], id) }
			if !stops || slices.ContainsFunc(line[:i], isInSet) {
				continue
			}
			for _, next := range untilCertain(line[i+1:], announced, sets[set]) {
				if !isInSet(next) && impacts[set].UnfitLeader == "" {
					check(t, p, set, leader, next)
				}
			}
		}
	}
}

// appendSuccession appends the leader of a partition, and the other brokers in the order in which Kafka would elect them.
func (p *prediction) appendSuccession(line []int32, partition *Partition) []int32 {
	line = append(line, partition.Leader)
	for _, candidates := range [][]int32{partition.ISR, partition.ELR} {
		for _, id := range partition.Replicas {
			if slices.Contains(candidates, id) && !slices.Contains(line, id) && p.serves(partition, id) {
				line = append(line, id)
			}
		}
	}
	return line
}

// untilCertain cuts a line of succession after the first broker that is neither in maintenance nor stopping.
func untilCertain(line, announced, stopping []int32) []int32 {
	for i, id := range line {
		if !slices.Contains(announced, id) && !slices.Contains(stopping, id) {
			return line[:i+1]
		}
	}
	return line
}

// noteSuccessor adds to an impact what is not known about a broker that would take over leadership.
func (s *Snapshot) noteSuccessor(impact *RestartImpact, next int32) {
	if s.History.Unproven[next] && !slices.Contains(impact.Unproven, next) {
		impact.Unproven = append(impact.Unproven, next)
	}
	if s.Broker(next).MinISRUnknown && impact.Unknown == "" {
		impact.Unknown = fmt.Sprintf("min.insync.replicas of broker %d could not be read", next)
	}
}

// wouldLoseFollowers reports whether a partition would depend on followers that are out of sync with its next leader
// in other partitions. They may be unable to reach it, unless the link is known to work.
func (s *Snapshot) wouldLoseFollowers(t *Topic, p *Partition, next int32, stopping, announced []int32) bool {
	kept := 0
	lost := 0
	for _, id := range p.ISR {
		switch {
		case slices.Contains(stopping, id):
		case s.Summary.LaggingLinks[Link{next, id}] > 0 && !isLinkWorking(s, Link{next, id}):
			lost++
		case id == next, !slices.Contains(announced, id):
			kept++
		}
	}
	return lost > 0 && kept < max(t.minISRAt(p, next), 2)
}
