package cluster

import (
	"strings"
	"time"
)

// ZooKeeperCheck is what the brokers show about ZooKeeper if zookeeper.servers is not set. A controller
// that has lost ZooKeeper keeps answering from memory, so only a request that makes a broker read a znode confirms it.
type ZooKeeperCheck struct {
	// Works is true if a broker has read ZooKeeper in this poll.
	Works bool
	// OtherController is the controller that this broker names, if the metadata has come from another one.
	OtherController *int32
	// Err says why the brokers cannot show whether ZooKeeper works. It is nil while a request is waiting.
	Err error

	// Waiting contains the brokers that have not answered a request, the first of which was sent at WaitingSince.
	Waiting      []int32
	WaitingSince time.Time
	// IsLost is true if neither a slow broker nor a ZooKeeper election explains the wait, or if a found ensemble has no
	// quorum.
	IsLost bool
	// NextRequest is when evenkeel asks again. It is zero unless no answer to these requests can arrive anymore.
	NextRequest time.Time
	// HasGivenUp is true if no answer can arrive, and no broker may get a further request.
	HasGivenUp bool

	// Connect is the brokers' zookeeper.connect, or empty if it is unknown.
	Connect string
	// HidesNote is true if the user cannot set zookeeper.servers, or does not want to be reminded.
	HidesNote bool
}

// FoundZooKeeper is what evenkeel has learned from a broker's zookeeper.connect.
type FoundZooKeeper struct {
	// Broker is the one whose config was read. Others may name other servers, such as the one on their own host.
	Broker int32  `json:"broker"`
	Chroot string `json:"chroot,omitempty"`
	// Servers contains those that have shown the ID of the cluster.
	Servers []string `json:"servers,omitempty"`
	// Unconfirmed contains the others.
	Unconfirmed []string `json:"unconfirmed,omitempty"`
}

// Connect returns the confirmed servers in the format of zookeeper.connect.
func (f FoundZooKeeper) Connect() string { return strings.Join(f.Servers, ",") + f.Chroot }

// HasConfiguredZooKeeper reports whether zookeeper.servers is set. evenkeel reads Kafka's znodes only then.
func HasConfiguredZooKeeper(s *Snapshot) bool { return s.Ensemble != nil && !s.Ensemble.IsFound }

// zooKeeperDoubt returns why the check does not confirm the controller, or "".
func zooKeeperDoubt(c *ZooKeeperCheck) string {
	switch {
	case c == nil:
		return ""
	case c.IsLost:
		return "the brokers cannot reach ZooKeeper"
	case c.Err != nil:
		return "evenkeel cannot confirm that the brokers can reach ZooKeeper: set zookeeper.servers"
	case !c.Works:
		return "no broker has confirmed that it can reach ZooKeeper"
	case c.OtherController != nil:
		return "the brokers disagree about the controller"
	default:
		return ""
	}
}

// CannotConfirm reports whether evenkeel has no way to confirm the controller, so that its loss would go unnoticed.
func CannotConfirm(s *Snapshot) bool {
	if c := s.ZooKeeperCheck; c != nil && c.Err != nil {
		return true
	}
	return s.Unconfirmed
}
