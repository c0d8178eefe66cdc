package incidents

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

const (
	pending     = "no alert yet: the delay of KafkaBrokerDown has not passed"
	endedInTime = "no alert: it ended before the delay of KafkaBrokerDown had passed"
)

func (s *scene) count() int { return len(s.List(Filter{}).Incidents) }

func (s *scene) timeline() (texts []string) {
	for _, e := range s.newest().Timeline {
		texts = append(texts, e.At.Format("15:04 ")+e.Text)
	}
	return texts
}

func TestNearnessInTimeIsNoLink(t *testing.T) {
	s := newScene(t)
	s.polls(time.Minute)
	s.polls(2*time.Minute, s.down(2, alert.BrokerDown))
	s.polls(time.Minute)
	first := s.down(1, alert.BrokerDown)
	s.polls(time.Minute, first)
	s.polls(2*time.Minute, first, s.down(3, alert.BrokerDown))
	s.want(Filter{},
		"Broker 3 is down, 60 s so far: "+pending,
		"Broker 1 is down, 2 min so far: "+pending,
		"Broker 2 is down, 2 min: "+endedInTime)
	clustertest.Equal(t, "at the same time", fmt.Sprint(s.newest().AtTheSameTime), fmt.Sprint([]Overlap{{s.List(Filter{}).Incidents[1].ID, "Broker 1 is down"}}))
}

func TestLinksMakeOneIncident(t *testing.T) {
	for name, link := range map[string]func(a, b *cluster.Problem){
		"outage": func(a, b *cluster.Problem) {
			a.OutageStarts = []time.Time{a.Since}
			b.OutageStarts = a.OutageStarts
		},
		"part": func(a, b *cluster.Problem) {
			b.Part = true
			b.PartOf = a.Key
		},
		"alert": func(a, b *cluster.Problem) { b.Alerts = a.Alerts },
		"node":  func(_, b *cluster.Problem) { b.Nodes = []string{"1"} },
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			a := s.down(1, alert.BrokerDown)
			s.polls(time.Minute, a)
			b := s.down(2, alert.BrokerDown)
			s.polls(time.Minute, a, b)
			former := s.newest().ID
			link(&a, &b)
			s.polls(time.Minute, a, b)
			s.restart(0)
			s.polls(time.Minute, b)
			s.want(Filter{}, "Broker 2 is down (and 1 more problem), 2 min so far: "+pending)
			s.polls(time.Hour)
			s.want(Filter{}, "Broker 1 is down (and 1 more problem), at least 2 min: "+endedInTime)
			clustertest.Equal(t, "the former ID leads to", s.Find(former).ID, s.newest().ID)
		})
	}
}

func TestImbalanceLinksNoLaterFault(t *testing.T) {
	for name, c := range map[string]struct {
		followsFault bool
		imbalanced   time.Duration
		want         int
	}{
		"no earlier fault":             {imbalanced: 5 * time.Minute, want: 2},
		"the broker comes back":        {followsFault: true, imbalanced: maxPause - 5*time.Minute, want: 2},
		"the earlier fault is too old": {followsFault: true, imbalanced: maxPause + 5*time.Minute, want: 3},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			if c.followsFault {
				s.polls(2*time.Minute, s.down(1, alert.BrokerDown))
				s.polls(time.Minute)
			}
			imbalance := s.problem(cluster.KeyImbalance, alert.LeadershipImbalanced, "Leadership is imbalanced")
			imbalance.Nodes = []string{"1"}
			s.polls(c.imbalanced, imbalance)
			s.polls(2*time.Minute, imbalance, s.down(1, alert.BrokerUnreachable))
			clustertest.Equal(t, "incidents", s.count(), c.want)
		})
	}
}

func TestOnlyRecentFaultComesBack(t *testing.T) {
	for name, c := range map[string]struct {
		key      cluster.ProblemKey
		alert    *alert.Alert
		severity cluster.Severity
	}{
		"a controller":           {cluster.KeyVoters, alert.QuorumAtRisk, cluster.SeverityWarning},
		"replicas that catch up": {cluster.KeyReplicasLag, alert.UnderReplicated, cluster.SeverityInfo},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			first := s.down(1, alert.BrokerDown)
			standing := s.down(2, alert.BrokerDown)
			standing.Alerts = first.Alerts
			s.polls(2*time.Minute, first, standing)
			id := s.newest().ID
			s.polls(maxPause+5*time.Minute, standing)
			later := s.problem(c.key, c.alert, "Node 1 has another problem")
			later.Severity = c.severity
			later.Nodes = []string{"1"}
			s.polls(time.Minute, standing, later)
			clustertest.Equal(t, "problems of the first incident", len(s.Find(id).Problems), 2)
		})
	}
}

func TestBrokerContinuesOnlyItsOwnFault(t *testing.T) {
	for name, c := range map[string]struct {
		key     cluster.ProblemKey
		brokers []int32
		pause   time.Duration
		want    int
	}{
		"it was a suspect":        {key: cluster.KeyReplicasLag, pause: 10 * time.Minute, want: 2},
		"it was blamed":           {key: cluster.KeyReplicasLag, brokers: []int32{1}, pause: 10 * time.Minute, want: 1},
		"its problem takes over":  {key: cluster.KeyReplicasLag, want: 1},
		"it was down with others": {key: cluster.KeyBrokersDown, pause: 10 * time.Minute, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			first := s.problem(c.key, alert.UnderReplicated, "The cluster has a problem")
			first.Nodes = []string{"1"}
			first.Brokers = c.brokers
			s.polls(2*time.Minute, first)
			s.polls(c.pause)
			s.polls(time.Minute, s.down(1, alert.BrokerDown))
			clustertest.Equal(t, "incidents", s.count(), c.want)
		})
	}
}

func TestLostSightLinksNoOlderFault(t *testing.T) {
	s := newScene(t)
	old := s.down(1, alert.BrokerDown)
	s.polls(3*time.Minute, old)
	blind := s.problem(cluster.KeyUnreachable, alert.ClusterUnreachable, "evenkeel cannot reach any broker")
	hidden := s.down(2, alert.BrokerUnreachable)
	for _, p := range []*cluster.Problem{&old, &hidden} {
		p.Part = true
		p.PartOf = blind.Key
	}
	s.polls(time.Minute, blind, old, hidden)
	clustertest.Equal(t, "incidents", s.count(), 2)
	// Broker 2 had no fault of its own, so it does not come back.
	s.polls(3 * time.Minute)
	s.polls(time.Minute, s.down(2, alert.BrokerDown))
	clustertest.Equal(t, "incidents", s.count(), 3)
}

func TestHeadlineIsAboutOneProblem(t *testing.T) {
	s := newScene(t)
	paged := s.down(1, alert.Offline)
	paged.Nodes = []string{"2"}
	s.polls(time.Minute, paged)
	open := s.down(2, alert.BrokerDown)
	s.polls(2*time.Minute, paged, open)
	s.polls(4*time.Minute, open)
	s.want(Filter{}, "Broker 1 is down (and 1 more problem; recovery not complete), 3 min: KafkaOfflinePartitions fired")
	s.want(Filter{Broker: new(int32(1))}, "Broker 1 is down, 3 min: KafkaOfflinePartitions fired")
	s.want(Filter{Broker: new(int32(2))}, "Broker 2 is down, 5 min so far: "+pending)
	s.want(Filter{Broker: new(int32(2)), HasAlerted: true})
	s.want(Filter{Owner: "any"}, "Broker 1 is down (and 1 more problem; recovery not complete), 3 min: KafkaOfflinePartitions fired")
}

func TestGroupsShareAnIncidentOnlyWithACauseOrAsACrowd(t *testing.T) {
	s := newScene(t)
	few := s.lagging(minUnrelatedCrowd - 1)
	s.polls(time.Minute, few...)
	clustertest.Equal(t, "a few groups", s.count(), len(few))
	shared := &cluster.SharedOutage{}
	for i := range 3 {
		few[i].Outage = shared
	}
	s.polls(time.Minute, few...)
	clustertest.Equal(t, "three have stopped together", s.count(), len(few)-2)
	many := slices.Concat(few, s.lagging(minUnrelatedCrowd)[len(few):])
	s.polls(time.Minute, many...)
	s.polls(time.Minute, many[:2]...)
	const lagPending = "no alert yet: the delay of KafkaConsumerGroupLagging has not passed"
	s.want(Filter{}, "10 consumer groups stopped or fell behind together (2 have not recovered), 3 min so far: "+lagPending)
	last := many[len(few)]
	s.want(Filter{Group: last.Key.Subject}, last.Text+", 60 s: no alert: it ended before the delay of KafkaConsumerGroupLagging had passed")
}

func TestLagBelongsToTheOutageInWhichItBegan(t *testing.T) {
	s := newScene(t)
	s.Configure(Settings{PollInterval: 15 * time.Second})
	s.groups = []cluster.Group{{Name: "other"}, {Name: "payments", Protocol: "consumer"}}
	payments := &s.groups[1]
	s.polls(time.Minute)
	outage := s.down(3, alert.Offline)
	outage.WaitingGroups = []string{"payments"}
	began := s.now()
	s.polls(3*time.Minute, outage)
	late := s.problem(cluster.GroupKey("payments"), alert.Lagging, "payments is lagging")
	payments.LagTime = cluster.AgeOf(s.now().Sub(began))
	s.groups[0].LagTime = payments.LagTime
	s.polls(2*time.Minute, late, s.problem(cluster.GroupKey("other"), alert.Lagging, "other is lagging"))
	payments.Verdict.Status = cluster.StatusStopped
	payments.CommitsChanged = s.now()
	s.polls(2*time.Minute, late)
	payments.Verdict.Status = cluster.StatusOK
	s.polls(time.Minute)
	const lagInTime = "no alert: it ended before the delay of KafkaConsumerGroupLagging had passed"
	s.want(Filter{Group: "payments"},
		"payments is lagging, 2 min: "+lagInTime,
		"Consumer group payments depends on unavailable partitions (began in an outage: Broker 3 is down), 3 min: covered by KafkaOfflinePartitions")
	all := s.List(Filter{}).Incidents
	clustertest.Equal(t, "incidents", len(all), 3)
	problems := s.Find(all[2].ID).Problems
	clustertest.Equal(t, "the outage of the lag", problems[len(problems)-1].Outage, "Broker 3 is down")
	clustertest.Equal(t, "its key", problems[len(problems)-1].Key, late.Key)
}

func TestStagesHaveTheirOwnTimesAndTexts(t *testing.T) {
	s := newScene(t)
	s.groups = []cluster.Group{{Name: "g", Protocol: "consumer", Verdict: cluster.GroupVerdict{Status: cluster.StatusSlow}}}
	g := &s.groups[0]
	s.polls(2 * time.Minute)
	late := s.problem(cluster.GroupKey("g"), alert.Lagging, "g is lagging")
	late.Since = clustertest.T0
	s.polls(time.Minute, late)
	g.Verdict.Status = cluster.StatusStalled
	s.polls(time.Minute, late)
	g.Verdict.Status = cluster.StatusSlow
	s.polls(time.Minute)
	g.Verdict.Status = cluster.StatusOK
	s.polls(time.Minute)
	at := func(minutes time.Duration) string { return clustertest.T0.Add(minutes * time.Minute).Format("15:04 ") }
	want := []string{
		at(2) + "g is lagging; began at " + clustertest.T0.UTC().Format(time.DateTime) + " UTC",
		at(3) + "g is lagging (status stalled)",
		at(4) + "Consumer group g has not caught up yet",
		at(5) + "Ended: Consumer group g has not caught up yet",
	}
	if got := s.timeline(); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	s.want(Filter{}, "g is lagging, 4 min: no alert: it ended before the delay of KafkaConsumerGroupLagging had passed")
}

func TestTimelineCountsTheGroupsThatItDoesNotFollow(t *testing.T) {
	s := newScene(t)
	s.polls(time.Minute, s.lagging(30)...)
	s.polls(time.Minute)
	timeline := s.newest().Timeline
	clustertest.Equal(t, "entries", len(timeline), 2*maxFollowed+1)
	clustertest.Equal(t, "left out", timeline[maxFollowed].Omitted, 2*(30-maxFollowed))
}

func TestReassignmentsShareAnIncidentOnlyWithATopic(t *testing.T) {
	s := newScene(t)
	move := func(topics ...string) {
		p := cluster.Problem{Key: cluster.KeyReassignment, Severity: cluster.SeverityInfo, Since: s.now(), Observed: true}
		p.Text = "Moving " + strings.Join(topics, " and ")
		p.Decision.Rule = cluster.RuleInformation
		snapshot := s.snapshot([]cluster.Problem{p})
		for _, topic := range topics {
			snapshot.Reassignments = append(snapshot.Reassignments, cluster.Reassignment{Topic: topic})
		}
		s.Observe(snapshot, true)
		s.at += 2 * time.Minute
	}
	move("a")
	s.polls(time.Minute)
	move("b")
	move("b", "c")
	move("d")
	s.polls(time.Minute)
	const outcome = ": no alert: for information only"
	s.want(Filter{}, "Moving d, 2 min"+outcome, "Reassignment of topics b, c, 4 min"+outcome, "Moving a, 2 min"+outcome)
	s.want(Filter{Topic: "c"}, "Topic c is being reassigned, 2 min"+outcome)
}

func TestPartitionsCountForTheirLastCause(t *testing.T) {
	s := newScene(t)
	observe := func(states string, problems ...cluster.Problem) {
		snapshot := clustertest.OnePartition(s.at, states)
		snapshot.Problems = problems
		s.Observe(snapshot, true)
		s.at += time.Minute
	}
	down := s.down(1, alert.BrokerDown)
	observe("up fenced up", down)
	observe("up fenced up", down, s.problem(cluster.KindDisk.OfBroker(1), alert.DiskFilling, "A disk is filling"))
	all := s.List(Filter{}).Incidents
	clustertest.Equal(t, "peaks of the disk", all[0].Peaks, Peaks{})
	clustertest.Equal(t, "peaks of the broker", all[1].Peaks, Peaks{UnderReplicatedPartitions: 1})
	s.at += 2 * time.Hour
	observe("up fenced fenced", down, s.down(2, alert.Offline))
	clustertest.Equal(t, "offline for the later broker", s.newest().Peaks.OfflinePartitions, 1)
	clustertest.Equal(t, "offline for the earlier one", s.Find(all[1].ID).Peaks.OfflinePartitions, 0)
	clustertest.Equal(t, "problems, with that of the topic", len(s.newest().Problems), 2)
}

// The file is from 0.10.0, which merged two brokers that failed a minute apart, and named the first for both.
func TestOldIncidentGetsTheNewHeadline(t *testing.T) {
	data, err := os.ReadFile("testdata/0.10.0.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	s := newScene(t)
	if s.Record, err = Decode(data, time.Time{}); err != nil {
		t.Fatal(err)
	}
	s.want(Filter{},
		"Broker 1 is down (and 1 more problem), 60 s so far: "+pending,
		"Broker 1 is down (and 1 more problem), 5 min: "+endedInTime)
	s.want(Filter{Broker: new(int32(2))}, "Broker 2 is down, 3 min: "+endedInTime, "Broker 2 is down, 3 min: "+endedInTime)
	open := s.down(1, alert.BrokerDown)
	open.Since = s.newest().Headline.Start
	s.at = s.LastPoll.Sub(clustertest.T0) + time.Minute
	s.polls(time.Minute, open)
	clustertest.Equal(t, "problems after the upgrade", len(s.newest().Problems), 2)
	clustertest.Equal(t, "incidents after the upgrade", s.count(), 2)
}

func TestGroupThatIsTooSlowLeavesTheOutage(t *testing.T) {
	for lastAge, want := range map[time.Duration]int{3 * time.Minute: 1, 5 * time.Minute: 2} {
		s := newScene(t)
		s.groups = []cluster.Group{{Name: "g", LagTime: cluster.AgeOf(3 * time.Minute)}}
		outage := s.down(3, alert.Offline)
		outage.WaitingGroups = []string{"g"}
		s.polls(4*time.Minute, outage)
		late := s.problem(cluster.GroupKey("g"), alert.Lagging, "g is lagging")
		s.polls(6*time.Minute, late)
		s.groups[0].LagTime = cluster.AgeOf(lastAge)
		s.polls(2*time.Minute, late)
		clustertest.Equal(t, fmt.Sprint("incidents if the lag is ", lastAge), s.count(), want)
	}
}

func TestGroupThatLeavesAnOutageKeepsItsStart(t *testing.T) {
	s := newScene(t)
	s.Configure(Settings{PollInterval: 15 * time.Second})
	s.groups = []cluster.Group{{Name: "g", Protocol: "consumer", LagTime: cluster.AgeOf(3 * time.Minute)}}
	outage := s.down(3, alert.Offline)
	outage.WaitingGroups = []string{"g"}
	s.polls(4*time.Minute, outage)
	late := s.problem(cluster.GroupKey("g"), alert.Lagging, "g is lagging")
	s.polls(4*time.Minute, late)
	stopped := s.now().Add(-2 * time.Minute)
	s.groups[0].Verdict.Status = cluster.StatusStopped
	s.groups[0].CommitsChanged = stopped
	s.polls(time.Minute, late)
	clustertest.Equal(t, "incidents", s.count(), 2)
	clustertest.Equal(t, "start", s.newest().Start, stopped)
}

func TestIncidentsOfAGroupDoNotOverlap(t *testing.T) {
	for name, isSameLag := range map[string]bool{"the lag was hidden": true, "the lag began later": false} {
		s := newScene(t)
		late := s.lagging(1)
		s.polls(15*time.Minute, late...)
		want := s.now()
		s.polls(10 * time.Minute)
		if !isSameLag {
			late = s.lagging(1)
			want = s.now()
		}
		s.at += time.Minute
		s.polls(time.Minute, late...)
		clustertest.Equal(t, name+": incidents", s.count(), 2)
		clustertest.Equal(t, name+": start", s.newest().Start, want)
	}
}

func TestLagThatBeginsAsProducersResumeStaysInTheOutage(t *testing.T) {
	s := newScene(t)
	s.groups = []cluster.Group{{Name: "g"}}
	outage := s.down(3, alert.Offline)
	outage.WaitingGroups = []string{"g"}
	s.polls(2*time.Minute, outage)
	oldestUnread := s.now().Add(-30 * time.Second)
	late := s.problem(cluster.GroupKey("g"), alert.Lagging, "g is lagging")
	for range 5 {
		s.groups[0].LagTime = cluster.AgeOf(s.now().Sub(oldestUnread))
		s.polls(time.Minute, late)
	}
	clustertest.Equal(t, "incidents", s.count(), 1)
	clustertest.Equal(t, "returns", s.List(Filter{Group: "g"}).Incidents[0].Headline.Returns, 0)
}

func TestGroupMovesToTheNextOutage(t *testing.T) {
	s := newScene(t)
	s.groups = []cluster.Group{{Name: "g"}}
	late := s.problem(cluster.GroupKey("g"), alert.Lagging, "g is lagging")
	for _, id := range []int32{1, 2} {
		outage := s.down(id, alert.Offline)
		outage.WaitingGroups = []string{"g"}
		s.polls(2*time.Minute, outage, late)
		s.polls(time.Minute, late)
	}
	s.polls(time.Minute)
	s.want(Filter{Group: "g"},
		"g is lagging (began in an outage: Broker 2 is down), 3 min: KafkaConsumerGroupLagging fired",
		"g is lagging (began in an outage: Broker 1 is down), 3 min: no alert: it ended before the delay of KafkaConsumerGroupLagging had passed")
}

func TestTopicCountsForItsLastCause(t *testing.T) {
	s := newScene(t)
	observe := func(problems ...cluster.Problem) {
		snapshot := clustertest.OnePartition(s.at, "up fenced fenced")
		metadata, _ := snapshot.Metadata.Get()
		offline := metadata.Topics[0].Partitions[0]
		metadata.Topics[0].Partitions = nil
		for _, p := range problems {
			offline.Replicas = p.Brokers
			metadata.Topics[0].Partitions = append(metadata.Topics[0].Partitions, offline)
		}
		snapshot.Problems = problems
		s.observe(snapshot)
		s.at += 2 * time.Hour
	}
	old := s.down(1, alert.Offline)
	observe(old)
	observe(old, s.down(2, alert.Offline))
	clustertest.Equal(t, "incidents", s.count(), 2)
	clustertest.Equal(t, "topics of the later outage", len(s.newest().Topics.Names), 1)
}

func TestLostQuorumEndsNoMissingController(t *testing.T) {
	s := newScene(t)
	s.polls(2*time.Minute, s.problem(cluster.KeyVoters, alert.QuorumAtRisk, "Controller 3 is missing"))
	id := s.newest().ID
	s.polls(2*time.Minute, s.problem(cluster.KeyController, alert.NoController, "No controller"))
	clustertest.Equal(t, "is open without a quorum", s.Find(id).End.IsZero(), true)
	s.polls(time.Minute)
	clustertest.Equal(t, "duration", s.Find(id).Headline.Duration(s.LastPoll), "at least 60 s")
}

// An incident with an alert absorbs the other one, even if that is older.
func TestMergedIncidentHasTheEarlierStart(t *testing.T) {
	s := newScene(t)
	s.polls(time.Minute)
	older := s.down(1, alert.BrokerDown)
	older.OrEarlier = true
	s.polls(time.Minute, older)
	paged := s.down(2, alert.Offline)
	s.polls(2*time.Minute, older, paged)
	id := s.newest().ID
	paged.Nodes = []string{"1"}
	s.polls(time.Minute, older, paged)
	clustertest.Equal(t, "incidents", s.count(), 1)
	in := s.newest()
	clustertest.Equal(t, "ID", in.ID, id)
	clustertest.Equal(t, "start", in.Start, older.Since)
	clustertest.Equal(t, "may be older", in.OrEarlier, true)
}

func TestLagOfSomeGroupsIsAddedUp(t *testing.T) {
	lag := func(group string, messages int64) *Problem {
		return &Problem{Key: cluster.GroupKey(group), Peaks: Peaks{LagMessages: messages}}
	}
	own := []*Problem{lag("a", 10), lag("a", 30), lag("b", 5)}
	for whole, want := range map[int64]int64{100: 35, 32: 32} {
		clustertest.Equal(t, fmt.Sprint("lag of ", whole), peaksOf(own, Peaks{LagMessages: whole}).LagMessages, want)
	}
}
