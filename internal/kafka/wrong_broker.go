package kafka

import (
	"time"

	"github.com/IBM/sarama"
)

// A connection that is opened while DNS is stale may lead to another broker, as when pods swap IP addresses. That
// broker answers every request, so no connection error would ever replace the connection.
const (
	// maxNotLeader is how many requests in a row a broker may deny before it gets new connections.
	maxNotLeader = 2
	// minConnAge limits reconnects if DNS returns another IP address each time, as for some load balancers.
	minConnAge = time.Minute
)

// isNotLeader reports whether a broker says that it does not lead a partition.
func isNotLeader(err error) bool {
	return hasCode(err, sarama.ErrNotLeaderForPartition, sarama.ErrUnknownTopicOrPartition)
}

// countNotLeader records whether a broker has denied all partitions of a request. If it keeps doing so, the next calls
// reconnect.
func (c *Client) countNotLeader(n Node, denied bool) {
	b := c.broker(n)
	if !denied {
		b.notLeaderCount.Store(0)
		return
	}
	count := b.notLeaderCount.Add(1)
	if count%maxNotLeader == 0 {
		b.probeConn.mustReconnect.Store(true)
		b.requestConn.mustReconnect.Store(true)
		b.diskConn.mustReconnect.Store(true)
	}
}

// dropWrongConn closes a connection that may lead to another broker. The caller must hold the semaphore.
func (p *persistentConn) dropWrongConn() {
	mustReconnect := p.mustReconnect.Swap(false)
	if mustReconnect || p.hasMoved() {
		p.dropConn()
	}
}

func (p *persistentConn) hasMoved() bool {
	if p.conn == nil || p.cfg.HasMoved == nil || time.Since(*p.opened.Load()) < minConnAge {
		return false
	}
	return p.cfg.HasMoved(p.cfg.addr, p.conn.socket.RemoteAddr())
}
