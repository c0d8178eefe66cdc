package poll_test

import (
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/collectors/analysis"
	"github.com/evenkeel/evenkeel/collectors/poll"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

// turns is a cluster with a running instance. Each topic has one group that keeps up and one that was retired long ago.
// There are so many topics that each poll is the turn of some.
type turns struct {
	*simulation.Cluster
	t        *testing.T
	reader   *poll.Reader
	analysis *analysis.Analysis
	last     *cluster.Snapshot
	// isCommand polls as a command does.
	isCommand bool
	onRequest func()
}

const turnTopics = 24

// turnTopic is a topic of [turns], with its only partition and its groups.
type turnTopic struct {
	name          string
	log           *simulation.Partition
	live, retired *simulation.Group
}

func playTurns(t *testing.T, test func(c *turns)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &turns{Cluster: simulation.New(simulation.Releases["4.4"]), t: t, onRequest: func() {}}
		for i := range turnTopics {
			name := fmt.Sprint("t", i)
			c.CreateTopic(name, 1, 3).Rate = 10
			c.AddGroup("live-"+name, name)
			c.AddGroup("retired-"+name, name)
		}
		time.Sleep(time.Hour)
		c.Advance()
		c.each(func(x turnTopic) { x.retired.Run(0, 0) })
		time.Sleep(2 * day)
		c.Advance()
		cfg, err := config.Parse("evenkeel.yml", fmt.Appendf(nil, "clusters: [{name: prod, %s}]", c.Addresses()))
		if err != nil {
			t.Fatal(err)
		}
		c.reader, err = poll.NewReader(cfg.Clusters[0], analysis.Memory{}, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		defer c.reader.Close()
		c.reader.UseConnector(c.Connector(func() { c.onRequest() }))
		c.analysis = analysis.New(cfg.Clusters[0], alert.Defaults())
		c.polls(20)
		test(c)
	})
}

func (c *turns) each(f func(turnTopic)) {
	for i := range turnTopics {
		name := fmt.Sprint("t", i)
		f(turnTopic{name: name, log: c.Partition(name, 0), live: c.Groups["live-"+name], retired: c.Groups["retired-"+name]})
	}
}

func (c *turns) count(is func(turnTopic) bool) (n int) {
	c.each(func(x turnTopic) {
		if is(x) {
			n++
		}
	})
	return n
}

func (c *turns) polls(n int) {
	for range n {
		c.advance()
		c.read()
	}
}

func (c *turns) advance() {
	time.Sleep(15 * time.Second)
	c.Advance()
}

func (c *turns) read() {
	lookups := c.analysis.Lookups()
	if !c.isCommand {
		lookups.HasNextPoll = true
	}
	c.last = c.analysis.Update(c.reader.Read(c.t.Context(), cluster.TriggerInterval, lookups)).Snapshot
	c.reader.Observe(c.last)
}

func (c *turns) topic(x turnTopic) *cluster.Topic {
	metadata, _ := c.last.Metadata.Get()
	return metadata.Topic(x.name)
}

func (c *turns) hasTrueStart(x turnTopic) bool {
	return c.topic(x).Partition(0).Start == cluster.OffsetAt(x.log.Start)
}

func (c *turns) hasTrueRetiredCommit(x turnTopic) bool {
	return cluster.JudgedGroup(c.last, x.retired.Name).Topics[0].Commits[0].Offset == cluster.OffsetAt(x.retired.Commits[x.name][0])
}

func (c *turns) lost(g *simulation.Group, x turnTopic) int {
	return cluster.JudgedGroup(c.last, g.Name).Lost[x.name]
}

// expectInTurns checks that each of the next four polls finds a change in further topics, and the last one in all.
func (c *turns) expectInTurns(isFound func(turnTopic) bool) {
	c.t.Helper()
	found := 0
	for i := range 4 {
		c.polls(1)
		n := c.count(isFound)
		if n <= found {
			c.t.Errorf("poll %d has found the change in %d topics, and the one before in %d", i, n, found)
		}
		found = n
	}
	clustertest.Equal(c.t, "topics after a minute", found, turnTopics)
}

func (c *turns) expectAtOnce(isFound func(turnTopic) bool) {
	c.t.Helper()
	c.polls(1)
	clustertest.Equal(c.t, "topics after one poll", c.count(isFound), turnTopics)
}

func deleteSome(x turnTopic) { x.log.Start += 100 }

func TestStartsAreReadInTurns(t *testing.T) {
	playTurns(t, func(c *turns) {
		c.each(deleteSome)
		c.expectInTurns(c.hasTrueStart)
		clustertest.Equal(t, "false losses", c.count(func(x turnTopic) bool { return c.lost(x.live, x) > 0 }), 0)
	})
}

func TestStartsThatAreReadAtOnce(t *testing.T) {
	for name, prepare := range map[string]func(c *turns){
		"command":     func(c *turns) { c.isCommand = true },
		"after a gap": func(*turns) { time.Sleep(time.Minute) },
		"group is behind": func(c *turns) {
			c.each(func(x turnTopic) { x.live.Run(1, 0) })
			c.polls(1)
		},
		"unused group has members": func(c *turns) { c.each(func(x turnTopic) { x.retired.Run(1, 0) }) },
		"group is new": func(c *turns) {
			c.each(func(x turnTopic) { c.AddGroup("new-"+x.name, x.name).Commit(x.log, x.log.End) })
		},
		"start has moved": func(c *turns) {
			c.each(deleteSome)
			c.polls(4)
		},
		"log is shorter": func(c *turns) {
			c.each(func(x turnTopic) {
				x.log.Topic.Rate = 0
				x.log.End--
				x.live.Run(1, 0)
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			playTurns(t, func(c *turns) {
				prepare(c)
				c.each(deleteSome)
				c.expectAtOnce(c.hasTrueStart)
			})
		})
	}
}

func TestStartsAreAbsentAfterAFailure(t *testing.T) {
	playTurns(t, func(c *turns) {
		c.Failures[simulation.ListOffsets] = simulation.Failure{Err: simulation.ErrHangs}
		c.expectAtOnce(func(x turnTopic) bool { return !c.topic(x).Partition(0).Start.Known() })
		clear(c.Failures)
		c.expectAtOnce(c.hasTrueStart)
	})
}

// The first messages after a quiet time are deleted before a poll has seen them, and the group skips them before the next.
func TestLossInAQuietTopic(t *testing.T) {
	for _, isCommand := range []bool{false, true} {
		playTurns(t, func(c *turns) {
			c.isCommand = isCommand
			c.each(func(x turnTopic) {
				x.log.Topic.Rate = 0
				x.log.Topic.Retention = 7 * day
			})
			// The configs are read every five minutes.
			c.polls(24)
			c.each(func(x turnTopic) {
				x.live.Run(1, 0)
				x.log.Topic.Rate = 10
			})
			c.advance()
			c.each(func(x turnTopic) { x.log.Start = x.live.Commits[x.name][0] + 100 })
			c.read()
			c.each(func(x turnTopic) {
				x.log.Topic.Rate = 0
				x.live.Commit(x.log, x.log.End)
			})
			c.polls(6)
			losses := c.count(func(x turnTopic) bool { return c.lost(x.live, x) == 100 })
			clustertest.Equal(t, fmt.Sprint("losses with all starts read: ", isCommand), losses, turnTopics)
		})
	}
}

// The group pauses for two polls, and DeleteRecords overtakes it before the first, which takes it for keeping up.
func TestLossBetweenTurns(t *testing.T) {
	playTurns(t, func(c *turns) {
		c.each(func(x turnTopic) { x.live.Run(1, 0) })
		c.advance()
		c.each(func(x turnTopic) { x.live.Commit(x.log, x.live.Commits[x.name][0]+1) })
		c.each(func(x turnTopic) { x.log.Start = x.live.Commits[x.name][0] + 100 })
		c.read()
		c.polls(1)
		c.each(func(x turnTopic) { x.live.Commit(x.log, x.log.End) })
		c.polls(3)
		clustertest.Equal(t, "losses", c.count(func(x turnTopic) bool { return c.lost(x.live, x) == 100 }), turnTopics)
	})
}

func TestNoLossIfTheConsumerDeletesDuringThePoll(t *testing.T) {
	playTurns(t, func(c *turns) {
		c.each(func(x turnTopic) { x.live.Run(1, 0) })
		c.polls(1)
		c.advance()
		c.Sent = map[simulation.Request][]string{}
		c.onRequest = func() {
			if len(c.Sent[simulation.ListOffsets]) == 0 {
				return
			}
			c.each(func(x turnTopic) {
				x.live.Commit(x.log, x.log.End)
				x.log.Start = x.log.End
			})
		}
		c.read()
		clustertest.Equal(t, "deletions", c.count(func(x turnTopic) bool { return x.log.Start > 0 && c.hasTrueStart(x) }), turnTopics)
		c.polls(2)
		clustertest.Equal(t, "losses", c.count(func(x turnTopic) bool { return c.lost(x.live, x) > 0 }), 0)
	})
}

func TestMessageSizeNeedsTheCurrentStart(t *testing.T) {
	playTurns(t, func(c *turns) {
		// The deletions fall into each of the eight polls between two reads of the sizes.
		for range 8 {
			c.each(deleteSome)
			for range 9 {
				c.expectAtOnce(func(x turnTopic) bool {
					size, _ := c.topic(x).MessageSize()
					return size == simulation.MessageSize
				})
			}
		}
	})
}

func commitOneMore(x turnTopic) { x.retired.Commit(x.log, x.retired.Commits[x.name][0]+1) }

func TestUnusedGroupsAreReadInTurns(t *testing.T) {
	playTurns(t, func(c *turns) {
		c.each(commitOneMore)
		c.expectInTurns(c.hasTrueRetiredCommit)
		c.each(commitOneMore)
		c.expectAtOnce(c.hasTrueRetiredCommit)
	})
}

func TestUnusedGroupsThatAreReadAtOnce(t *testing.T) {
	playTurns(t, func(c *turns) {
		c.each(func(x turnTopic) { x.retired.Run(1, 0) })
		c.each(commitOneMore)
		c.expectAtOnce(c.hasTrueRetiredCommit)
	})
	playTurns(t, func(c *turns) {
		c.isCommand = true
		c.each(commitOneMore)
		c.expectAtOnce(c.hasTrueRetiredCommit)
	})
}

// The group resumes without members, and is overtaken before its turn.
func TestLossOfAGroupThatResumesBetweenTurns(t *testing.T) {
	playTurns(t, func(c *turns) {
		c.each(commitOneMore)
		c.each(func(x turnTopic) { x.log.Start = x.retired.Commits[x.name][0] + 100 })
		c.polls(6)
		clustertest.Equal(t, "losses", c.count(func(x turnTopic) bool { return c.lost(x.retired, x) == 100 }), turnTopics)
	})
}

func TestNoLossOfAGroupThatResumesAfterADeletion(t *testing.T) {
	playTurns(t, func(c *turns) {
		c.each(func(x turnTopic) { x.log.Start = x.retired.Commits[x.name][0] + 100 })
		c.polls(1)
		c.each(func(x turnTopic) { x.retired.Run(1, 0) })
		c.polls(6)
		clustertest.Equal(t, "losses", c.count(func(x turnTopic) bool { return c.lost(x.retired, x) > 0 }), 0)
	})
}
