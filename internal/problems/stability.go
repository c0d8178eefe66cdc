package problems

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

// slowPeriod is how long requests wait in a ZooKeeper server until it is slow.
const slowPeriod = 2 * time.Minute

// warmUp is how long a restarted broker may still fall behind after it was first in sync.
const warmUp = time.Minute

func (d *detector) checkDataLoss() {
	loss := d.snapshot.History.DataLoss
	if d.snapshot.Finished.Sub(loss.At) >= cluster.DataLossPeriod {
		return
	}
	lost := cluster.FirstNames(loss.Topics)
	text := "Messages were lost"
	if loss.Messages > 0 {
		text = "At least " + cluster.Plural(int(loss.Messages), "message was", "messages were") + " lost"
	}
	p := d.add(cluster.Problem{
		Since:   loss.At,
		Text:    text,
		Reason:  "a replica that was not in sync became the leader, or a log was truncated",
		Effects: []cluster.Effect{lost.Effect("%s affected", cluster.Plural(lost.Count, "topic is", "topics are"))},
		Advice:  advice.Join(advice.Do("notify owners", "Notify the owners of the affected topics."), d.preventLoss(loss.Topics)),
	})
	p.Culprits = []lifecycle.Observation{{Culprit: lifecycle.Culprit{Name: "lost messages", Fault: fmt.Sprint(loss.At.Unix())}}}
	var latest cluster.Names
	for _, l := range d.snapshot.History.Losses {
		latest.AddPartition(cluster.PartitionName{Topic: l.Topic, Partition: l.Partition})
	}
	if latest.Count > 0 {
		p.Culprits[0].Effect = latest.Effect("%s lost messages", cluster.Partitions(latest.Count, "has", "have"))
	}
}

// preventLoss returns the step that fits the unclean.leader.election.enable of the topics that lost messages.
func (d *detector) preventLoss(topics []string) advice.Advice {
	suspects := cluster.FirstNames(slices.DeleteFunc(slices.Clone(topics), func(name string) bool {
		t := d.metadata.Topic(name)
		return t != nil && t.UncleanElection != nil && !*t.UncleanElection
	}))
	if suspects.Count == 0 {
		return advice.Do("find cause of loss", "Automatic unclean elections are off, so look for a power failure, a replaced disk or a manual unclean election.")
	}
	return advice.Do("prevent unclean election", "Check whether unclean.leader.election.enable is true for %s. "+
		"If so, set it to false, unless the owners prefer a loss to downtime.", suspects.Of("topic"))
}

func (d *detector) checkRegistrations(b *cluster.Broker) {
	s := d.snapshot
	if f := countFlapping(s, b.ID, s.History.Registrations[b.ID], 0); d.exceeds(alert.BrokerFlapping, float64(f.all)) {
		p := cluster.Problem{
			Key:     cluster.KindRegistrations.OfBroker(b.ID),
			Text:    fmt.Sprintf("%s registered %d times within an hour", b.Name(), f.all),
			Steady:  cluster.SteadyTexts{Text: b.Name() + " keeps registering again"},
			Figures: []cluster.Figure{cluster.CountFigure("Registrations within an hour", f.all)},
			Advice: advice.Join(advice.Do("check restarts", "Check whether broker %d keeps restarting, and search its log (server.log) for session timeouts.", b.ID),
				advice.DataLoss("empty disk", "Do NOT wipe the broker's disk, which may hold the only copy of a partition.")),
		}
		d.addFlapping(p, alert.BrokerFlapping, f)
	}
}

func (d *detector) checkISRs(b *cluster.Broker) {
	s := d.snapshot
	f := countFlapping(s, b.ID, s.History.ISRSteps[b.ID], warmUp)
	isFlapping := d.exceeds(alert.ISRFlapping, float64(f.all))
	isStalled := slices.ContainsFunc(s.History.ISREpisodes, func(e cluster.ISREpisode) bool { return e.Broker == b.ID && isEndlessStall(e) })
	if !isFlapping && !isStalled {
		return
	}
	p := cluster.Problem{
		Key:     cluster.KindISR.OfBroker(b.ID),
		Text:    fmt.Sprintf("%s fell behind or lost its followers %d times within half an hour", b.Name(), f.all),
		Steady:  cluster.SteadyTexts{Text: b.Name() + " keeps falling behind or losing its followers"},
		Figures: []cluster.Figure{cluster.CountFigure("Interruptions within half an hour", f.all)},
		Advice:  advice.Do("check unstable broker", "Check broker %d for slow disks, network problems, long GC pauses and high load.", b.ID),
	}
	if !isFlapping {
		p.Text = b.Name() + " has been holding up replication for several minutes, although no ISR has shrunk"
		p.Steady.Text = ""
		p.Figures = nil
	}
	links := flappingLinks(s, b.ID)
	if len(links) > 0 {
		p.Reason = "replication was interrupted " + cluster.DescribeLinks(links)
	}
	if len(links) == 1 && links[0].Follower == b.ID {
		p.Advice.Add(advice.Do("check link", "Only one leader is affected, so also check broker %d and the network between the two.", links[0].Leader))
	}
	if isStalled {
		d.add(p)
		return
	}
	d.addFlapping(p, alert.ISRFlapping, f)
}

// isEndlessStall reports whether a leader keeps waiting for a follower. No partition is under-replicated then, so no
// other alert would fire.
func isEndlessStall(e cluster.ISREpisode) bool {
	return e.IsOpen && !e.HasShrunk && e.Last.Sub(e.Start) >= cluster.StuckPeriod
}

// flappingLinks returns the sorted links whose last episode counts for a broker.
func flappingLinks(s *cluster.Snapshot, broker int32) (links []cluster.Link) {
	for _, e := range s.History.ISREpisodes {
		if e.Broker == broker && e.Link.Leader != cluster.NoLeader && !cluster.InOrderlyRestart(s, cluster.NodeName(broker), e.Start) {
			links = append(links, e.Link)
		}
	}
	return links
}

func (d *detector) responses() map[int32]cluster.Responses {
	if d.isBuiltIn {
		return cluster.BuiltInResponses(&d.snapshot.History)
	}
	return d.snapshot.History.Responses
}

// isSlow reports whether a broker is repeatedly slower than the others. If most brokers take turns at that, none is.
func (d *detector) isSlow(broker int32) bool {
	all := d.responses()
	if all[broker].Slow < cluster.SlowResponses {
		return false
	}
	similar := 0
	for _, other := range all {
		if 2*other.Slow >= all[broker].Slow {
			similar++
		}
	}
	return 2*similar <= len(all)
}

func (d *detector) checkSlowBroker(b *cluster.Broker) {
	if !b.Probe.Answered() || !d.isSlow(b.ID) {
		return
	}
	r := d.responses()[b.ID]
	d.add(cluster.Problem{
		Key:  cluster.KindSlowBroker.OfBroker(b.ID),
		Text: b.Name() + " is responding slowly",
		Reason: fmt.Sprintf("it was slow in %s polls; its last slow response took %s ms, compared with %s ms for the other brokers",
			cluster.Count(r.Slow), cluster.Count(int(r.Took.Milliseconds())), cluster.Count(max(int(r.Peers.Milliseconds()), 1))),
		Steady:  cluster.SteadyTexts{Reason: "it was much slower than the other brokers in several polls"},
		Figures: []cluster.Figure{cluster.TimeFigure("Last slow response", r.Took), cluster.TimeFigure("Response of the other brokers", r.Peers)},
		Claims:  []cluster.Claim{{ID: cluster.ClaimSlow}},
		Effects: []cluster.Effect{{Text: "requests to this broker are delayed, as are acks=all writes to partitions for which it is a follower"}},
		Advice:  advice.Do("check slow broker", "Check the CPU, garbage collection, disks and request queue of broker %d. Also check the network for packet loss.", b.ID),
	})
}

func seesResponse(_ *detector, b *cluster.Broker) bool { return b.Probe.Answered() || b.IsDown() }

func (d *detector) checkSlowServers() {
	for server, since := range d.snapshot.History.SlowSince {
		isRead := d.servers(func(s *cluster.Server) bool { return s.Name == server && s.Status == cluster.ServerOK }).Count > 0
		if !isRead {
			continue
		}
		p := finding{Problem: cluster.Problem{
			Key:    cluster.ProblemKey{Subject: server},
			Text:   "ZooKeeper server " + server + " is slow",
			Reason: "requests have been queuing on the server for several minutes",
			Advice: advice.Join(advice.Do("check slow server", "Check the server for a slow disk, long GC pauses and high load."),
				advice.DataLoss("move logs", "If you change dataLogDir, move the transaction logs too, or the server will lose data.")),
		}}
		if d.snapshot.Finished.Sub(since) < slowPeriod {
			p.Reason = "requests are queuing on the server"
			if !d.snapshot.IsSinglePoll {
				d.addEarly(p)
				continue
			}
			p.Tolerated = slowPeriod
		}
		d.addFinding(p)
	}
}

func whoKeepsChanging(p *cluster.Problem) string {
	if p.Key.Subject == cluster.ElectedZooKeeper {
		return "the ZooKeeper leader keeps changing"
	}
	return "the active controller keeps changing"
}

// stopsFollowers reports whether some node has stopped more often than it has led. If only leaders stop, they are
// failing under their load.
func stopsFollowers(s *cluster.Snapshot, terms []cluster.Term) bool {
	if len(terms) < 2 {
		return false
	}
	ended := map[string]int{}
	for _, term := range terms[:len(terms)-1] {
		ended[term.Leader]++
	}
	for node, restarts := range s.Restarts {
		stops := 0
		for _, r := range restarts {
			if terms[1].Start.Sub(r.Stopped) < cluster.ShutdownPeriod {
				stops++
			}
		}
		if stops > ended[node] && cluster.RoleOf(s, node) == cluster.RoleOf(s, terms[1].Leader) {
			return true
		}
	}
	return false
}

// checkTerms adds that the active controller or the ZooKeeper leader keeps changing. A term does not count if
// an orderly restart has ended the one before. Nor does the first term of each node, because polls can miss a short restart.
func (d *detector) checkTerms() {
	for role, terms := range d.snapshot.History.Terms {
		var leaders cluster.Names
		hasLed := map[string]bool{}
		var reelections flapping
		isRoll := stopsFollowers(d.snapshot, terms)
		for i, term := range terms {
			switch {
			case !hasLed[term.Leader]:
				leaders.Add(term.Leader)
			case !isRoll, !cluster.InOrderlyRestart(d.snapshot, terms[i-1].Leader, term.Start):
				reelections.add(term.IsAnnounced || cluster.InAnnouncedRestart(d.snapshot, terms[i-1].Leader, term.Start))
			}
			hasLed[term.Leader] = true
		}
		if reelections.all == 0 || !d.exceeds(alert.ControllerFlapping, float64(reelections.all)) {
			continue
		}
		p := cluster.Problem{
			Key:  cluster.ProblemKey{Subject: role},
			Text: "The active controller keeps changing",
			Reason: fmt.Sprintf("there were at least %s in the last %s, won by %s", cluster.Plural(len(terms)-1, "election", "elections"),
				cluster.Duration(d.snapshot.Finished.Sub(terms[1].Start)), leaders.Of("node")),
			Steady:  cluster.SteadyTexts{Reason: "the elections were won by " + leaders.Of("node")},
			Figures: []cluster.Figure{cluster.CountFigure("Recent elections"+atLeast, len(terms)-1)},
			Claims:  []cluster.Claim{{ID: cluster.ClaimElections}},
			Effects: []cluster.Effect{{Text: "during each election, partitions cannot get new leaders and topics cannot be changed"}},
			Advice: advice.Join(advice.Do("check elections", "Check the logs of these nodes for the cause of the elections, such as long GC pauses, a slow disk or packet loss."),
				d.keepHealthyBrokers()),
		}
		if role == cluster.ElectedZooKeeper {
			p.Text = "The ZooKeeper leader keeps changing"
		}
		d.addFlapping(p, alert.ControllerFlapping, reelections)
	}
}
