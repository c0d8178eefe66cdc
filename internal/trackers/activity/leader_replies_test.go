package activity

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestLeaderReplies(t *testing.T) {
	// Each letter is a poll, 20 s after the one before. The leader denies (d), answers (a) or does not reply (n). It
	// also denies in a new epoch (e), or while another broker leads (o), the metadata may be outdated (u), the topic is
	// being deleted (x), or two brokers share an address (s).
	for polls, keepsDenying := range map[string]bool{
		"dddd": true, "ddnd": true, "dudd": true,
		"ddd": false, "dnnd": false, "ddde": false, "dadddn": false, "ddadd": false, "dddo": false, "uuuu": false, "dddu": false, "xxxx": false, "ssss": false,
	} {
		c := NewCounters()
		var p *cluster.Partition
		for i, letter := range polls {
			metadata := clustertest.Partitions(clustertest.Part(0, []int32{1, 2}, 1, []int32{1, 2}))
			s := clustertest.NewSnapshot(time.Duration(i)*20*time.Second, metadata, clustertest.Alive(1), clustertest.Alive(2))
			read, _ := s.Metadata.Get()
			p = &read.Topics[0].Partitions[0]
			p.Reply = cluster.Denies
			for j := range s.Brokers {
				s.Brokers[j].Address = fmt.Sprint("kafka", j)
			}
			switch letter {
			case 'a':
				p.Reply = cluster.Answers
			case 'n':
				p.Reply = cluster.NoReply
			case 'o':
				p.Leader = 2
			case 'u':
				s.OutdatedBroker = new(int32(2))
			case 'e':
				p.LeaderEpoch++
			case 'x':
				read.Topics[0].Deleting = true
			case 's':
				s.Brokers[1].Address = s.Brokers[0].Address
			}
			var h cluster.Activity
			c.observeLeaderReplies(&h, s)
			c.before = h
		}
		if got := p.Reply == cluster.KeepsDenying; got != keepsDenying {
			t.Errorf("%s: got %t", polls, got)
		}
	}
}
