// Command preview writes the metrics of three simulated clusters over 36 minutes, in the
// OpenMetrics format. preview.mjs draws the dashboards from them.
package main

import (
	"bufio"
	"fmt"
	"log/slog"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/metrics"
	"github.com/evenkeel/evenkeel/internal/problems"
	"github.com/evenkeel/evenkeel/internal/tracking"
)

const (
	interval = 30 * time.Second
	length   = 36 * time.Minute
)

var start = time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)

// simulation is a cluster whose state depends only on the time.
type simulation struct {
	name               string
	kraft              bool
	brokers            int32
	topics, groups     []string
	partitions         int32
	brokerDown         span // broker 2
	leadersMisplaced   span // until a preferred leader election
	zooKeeperDown      span // the first server, which leads
	stalled, noMembers int  // groups
}

type span struct{ from, to time.Duration }

func (s span) has(at time.Duration) bool { return at >= s.from && at < s.to }

func numbered(name string, n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprintf("%s-%03d", name, i+1))
	}
	return names
}

var simulations = []simulation{
	{
		name: "payments", brokers: 3, partitions: 6, topics: []string{"emails", "invoices", "orders", "payments", "refunds"},
		groups:     []string{"audit", "billing", "fraud-detection", "mailer", "nightly-report", "search-indexer", "warehouse"},
		brokerDown: span{13 * time.Minute, 18 * time.Minute}, leadersMisplaced: span{13 * time.Minute, 24 * time.Minute},
		zooKeeperDown: span{27 * time.Minute, 31 * time.Minute}, stalled: 5, noMembers: 4,
	},
	{
		name:       "logs",
		kraft:      true,
		brokers:    4,
		partitions: 8,
		topics:     []string{"access", "application", "syslog"},
		groups:     []string{"archive", "siem"},
		stalled:    -1,
		noMembers:  -1,
	},
	{
		name: "events", brokers: 30, partitions: 10, topics: numbered("stream", 60), groups: numbered("consumer", 300),
		brokerDown: span{32 * time.Minute, length + 1}, leadersMisplaced: span{32 * time.Minute, length + 1}, stalled: 41, noMembers: 107,
	},
}

func main() {
	out := bufio.NewWriter(os.Stdout)
	fmt.Fprintf(out, "# TYPE evenkeel_build gauge\n")
	for at := time.Duration(0); at <= length; at += interval {
		fmt.Fprintf(out, "evenkeel_build_info{job=\"evenkeel\"} 1 %d\n", start.Add(at).Unix())
	}
	for _, s := range simulations {
		if err := s.write(out); err != nil {
			fmt.Fprintln(os.Stderr, "preview:", err)
			os.Exit(1)
		}
	}
	fmt.Fprintln(out, "# EOF")
	if err := out.Flush(); err != nil {
		fmt.Fprintln(os.Stderr, "preview:", err)
		os.Exit(1)
	}
}

// write polls the cluster from start to end, as evenkeel does.
func (s *simulation) write(out *bufio.Writer) error {
	cfg, err := config.Parse(
		"preview",
		fmt.Appendf(
			nil,
			"clusters: [{name: %s, kafka: {brokers: ['b:9092']}, poll: {interval: %s, timeout: 10s}, groups: {objectives: [{match: '.', max_lag: 10m}]}}]",
			s.name,
			interval,
		),
	)
	if err != nil {
		return err
	}
	exposition := collectors.NewExposition(cfg.Clusters[0], metrics.NewEncoder(), slog.New(slog.DiscardHandler))
	counters := tracking.NewCounters()
	progress := tracking.NewProgress(interval)
	risks := problems.NewRiskTracker(problems.DefaultAlerts(), config.Risks{}, problems.Saved{}, time.Now())
	var previous *cluster.Snapshot
	for at := time.Duration(0); at <= length; at += interval {
		next := s.snapshot(at)
		metadata, _ := next.Metadata.Get()
		next.Summary = cluster.Summarize(metadata, next.Brokers)
		next.History = counters.Observe(next, tracking.Compare(previous, next))
		progress.Observe(next, nil)
		next.Risks, _, _ = risks.Update(next)
		encoded, err := exposition.Encode(next, func(string) bool { return true })
		if err != nil {
			return err
		}
		for _, sample := range encoded.Samples {
			labels := []string{`job="evenkeel"`, fmt.Sprintf("kafka_cluster=%q", s.name)}
			for i, name := range sample.Family.Labels {
				labels = append(labels, fmt.Sprintf("%s=%q", name, sample.Labels[i]))
			}
			fmt.Fprintf(out, "%s{%s} %g %d\n", sample.Family.Name, strings.Join(labels, ","), sample.Value, next.Finished.Unix())
		}
		previous = next
	}
	return nil
}

func (s *simulation) snapshot(at time.Duration) *cluster.Snapshot {
	now := start.Add(at)
	next := &cluster.Snapshot{
		Cluster: s.name, Trigger: cluster.TriggerInterval, Started: now, Finished: now, Release: "3.9", Mode: cluster.ModeZooKeeper,
		Controller: cluster.NewResult(cluster.Controller{ID: 1, Exists: true, Named: true}),
		Groups:     cluster.NewResult(s.consumerGroups(at)), Outcomes: map[cluster.Source]cluster.Outcome{},
		Requests: []cluster.RequestCount{
			{API: "Metadata", Sent: int(at / interval)},
			{API: "ListOffsets", Sent: int(at/interval) * int(s.brokers)},
		},
	}
	for _, source := range cluster.Sources {
		next.Outcomes[source] = cluster.Outcome{Started: now, Finished: now}
	}
	registrations := map[int32]*cluster.Registration{}
	for id := int32(1); id <= s.brokers; id++ {
		b := cluster.Broker{
			ID:           id,
			Address:      fmt.Sprintf("kafka-%d:9092", id),
			Rack:         string('a' + (id-1)%3),
			RegistryRead: true,
			Probe:        cluster.Probe{Status: cluster.BrokerRefused},
		}
		if id != 2 || !s.brokerDown.has(at) {
			r := &cluster.Registration{ID: id, Rack: b.Rack, Session: 1, Registered: start.Add(-time.Duration(id) * 50 * time.Hour)}
			if id == 2 && s.brokerDown.to > 0 && at >= s.brokerDown.to {
				r.Session = 2
				r.Registered = start.Add(s.brokerDown.to)
			}
			registrations[id] = r
			b.Registration = r
			b.Probe = cluster.Probe{Status: cluster.BrokerAlive, Took: time.Duration(1000+300*math.Sin(float64(id)+at.Minutes())) * time.Microsecond}
			next.BrokersResponding++
		}
		next.Brokers = append(next.Brokers, b)
		next.BrokersProbed++
	}
	next.Registrations = cluster.NewResult(registrations)
	metadata := &cluster.TopicMetadata{OfflineReplicasKnown: true}
	for i, name := range s.topics {
		topic := cluster.Topic{Name: name, Created: 1, MinISR: 2}
		for id := range s.partitions {
			topic.Partitions = append(topic.Partitions, s.partition(i, id, at))
		}
		metadata.Topics = append(metadata.Topics, topic)
	}
	next.Metadata = cluster.NewResult(metadata)
	if s.kraft {
		s.addQuorum(next, at)
	} else {
		s.addEnsemble(next, at)
	}
	return next
}

func (s *simulation) partition(topic int, id int32, at time.Duration) cluster.Partition {
	p := cluster.Partition{
		ID: id, State: cluster.StateRecorded, LeaderEpoch: 1, Version: 1,
		Start: cluster.OffsetAt(offset(topic, -24*time.Hour)), End: cluster.OffsetAt(offset(topic, at)),
	}
	for i := range int32(3) {
		p.Replicas = append(p.Replicas, (id+int32(topic)+i)%s.brokers+1)
	}
	p.ISR = slices.Clone(p.Replicas)
	p.Leader = p.Replicas[0]
	if s.brokerDown.has(at) {
		p.ISR = slices.DeleteFunc(p.ISR, func(id int32) bool { return id == 2 })
	}
	if p.Leader == 2 && s.leadersMisplaced.has(at) {
		p.Leader = p.Replicas[1]
		p.LeaderEpoch = 2
	}
	return p
}

// offset returns the end of the partitions of a topic. Traffic rises and falls by a fifth.
func offset(topic int, at time.Duration) int64 {
	return int64(float64(topic*topic%17+3) * (1e6 + at.Seconds() + 60*math.Sin(at.Seconds()/300)))
}

func (s *simulation) consumerGroups(at time.Duration) *cluster.Groups {
	groups := &cluster.Groups{}
	for i, name := range s.groups {
		g := cluster.Group{Name: name, Coordinator: 1, State: cluster.GroupStable, Members: 2}
		committed := at - 2*time.Second
		if i == s.stalled {
			committed = min(committed, 14*time.Minute)
		}
		if i == s.noMembers && at > 13*time.Minute {
			committed = min(committed, 13*time.Minute)
			g.Members = 0
			g.State = cluster.GroupEmpty
		}
		topic := i % len(s.topics)
		offsets := cluster.GroupOffsets{Topic: s.topics[topic]}
		for id := range s.partitions {
			offsets.Commits = append(offsets.Commits, cluster.Commit{Partition: id, Offset: cluster.OffsetAt(offset(topic, committed))})
		}
		g.Topics = []cluster.GroupOffsets{offsets}
		groups.Groups = append(groups.Groups, g)
	}
	return groups
}

func (s *simulation) addEnsemble(next *cluster.Snapshot, at time.Duration) {
	next.Ensemble = &cluster.Ensemble{}
	down := s.zooKeeperDown.has(at)
	for i := range 3 {
		name := fmt.Sprintf("zookeeper-%d:2181", i+1)
		server := cluster.Server{
			Name:    name,
			Address: name,
			Mode:    cluster.ModeFollower,
			Status:  cluster.ServerOK,
			Version: "3.8.4",
			Stats: map[string]float64{
				"zk_outstanding_requests": 0, "zk_avg_latency": 0.4, "zk_num_alive_connections": float64(s.brokers), "zk_quorum_size": 3,
			},
		}
		switch {
		case i == 0 && down:
			server = cluster.Server{Name: name, Mode: cluster.ModeUnreachable, Status: cluster.ServerRefused}
		case i == 0 || i == 1 && down:
			server.Mode = cluster.ModeLeader
		}
		next.Ensemble.Servers = append(next.Ensemble.Servers, server)
	}
}

func (s *simulation) addQuorum(next *cluster.Snapshot, at time.Duration) {
	end := int64(at.Seconds()) * 2
	q := &cluster.Quorum{Leader: 100, Epoch: 7, HighWatermark: end}
	for id := range int32(3) {
		q.Voters = append(q.Voters, cluster.QuorumReplica{ID: 100 + id, LogEnd: cluster.OffsetAt(end)})
	}
	for id := range s.brokers {
		q.Observers = append(q.Observers, cluster.QuorumReplica{ID: id + 1, LogEnd: cluster.OffsetAt(end)})
	}
	next.Mode = cluster.ModeKRaft
	next.Quorum = cluster.NewResult(q)
	next.Controller = cluster.NewResult(cluster.Controller{ID: 100, Exists: true, Named: true})
}
