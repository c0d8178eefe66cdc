package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/IBM/sarama"
	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// DefaultSession is so long that no session expires because the machine is busy. It is no longer, because
	// from Kafka 4.0 on a restarted broker cannot register until the whole timeout has passed.
	DefaultSession = 20 * time.Second
	// ShortSession is for tests that wait until a session expires by itself.
	ShortSession = 3 * time.Second
)

// millis formats a duration for a setting.
func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

// requestTimeout is how long the testbed's clients wait for a server. It exceeds the session timeout, because a
// request may have to wait until the cluster has given up on another server.
func (s Spec) requestTimeout() time.Duration { return s.SessionTimeout + 2*time.Second }

// KillAndExpire calls Kill and ExpireSession.
func (s *Server) KillAndExpire(ctx context.Context) error {
	if err := s.Kill(); err != nil {
		return err
	}
	return s.ExpireSession(ctx)
}

// ExpireSession has the effect of the session timeout on a killed broker, without the wait: the cluster unregisters
// or fences it. It requires a quorum of ZooKeeper servers or controllers. Leaders change soon after it returns.
func (s *Server) ExpireSession(ctx context.Context) error {
	if !s.isBroker() || s.Running() {
		return fmt.Errorf("testbed: expire the session of %s: it is not a killed broker", s.name)
	}
	if err := s.cluster.registry.expire(ctx, s); err != nil {
		return fmt.Errorf("testbed: expire the session of %s: %w", s.name, err)
	}
	return nil
}

// expire deletes the broker's ephemeral znodes. The controller moves first: up to Kafka 2.1, a new controller leaves
// brokers in the ISRs that were unregistered before it took over.
func (r zkRegistry) expire(ctx context.Context, s *Server) error {
	isController := false
	// The testbed's client may still have to reconnect after a fault of ZooKeeper.
	err := r.waitFor(ctx, "find the controller", func() error {
		id, err := r.controllerID(ctx)
		if errors.Is(err, zk.ErrNoNode) {
			return nil
		}
		isController = id == s.id
		return err
	})
	if err != nil {
		return err
	}
	if isController {
		if err := r.moveController(ctx); err != nil {
			return err
		}
	}
	return r.deleteZnode(ctx, brokerZnode(s.id))
}

// moveController deletes the controller's znode, and waits until a responsive broker has taken over, if there is one.
func (r zkRegistry) moveController(ctx context.Context) error {
	const line = "eady to serve as the new controller" // The case of the first letter depends on the release.
	successors := r.responsive()
	before := countInLogs(successors, line)
	if err := r.deleteZnode(ctx, "/controller"); err != nil {
		return err
	}
	return r.waitFor(ctx, "wait for the next controller", func() error {
		if len(successors) > 0 && countInLogs(successors, line) == before {
			return errors.New("no broker has taken over")
		}
		return nil
	})
}

func (r zkRegistry) expiryLine(ctx context.Context, s *Server) (logLine, error) {
	stat, err := onZnode(ctx, r.Cluster, brokerZnode(s.id), func(conn *zk.Conn, path string) (*zk.Stat, error) {
		_, stat, err := conn.Get(path)
		return stat, err
	})
	if err != nil {
		return logLine{}, err
	}
	return logLine{text: fmt.Sprintf("Expiring session 0x%x,", uint64(stat.EphemeralOwner)), servers: r.zookeepers}, nil
}

var brokerEpochLine = regexp.MustCompile(`Successfully registered broker \d+ with broker epoch (\d+)`)

// expire sends a heartbeat in the broker's name that asks the controller to fence it.
func (r kraftRegistry) expire(ctx context.Context, s *Server) error {
	log, err := os.ReadFile(s.log)
	if err != nil {
		return err
	}
	match := brokerEpochLine.FindSubmatch(log[s.logStart():])
	if match == nil {
		return fmt.Errorf("%s has no broker epoch", s.log)
	}
	request := kmsg.NewPtrBrokerHeartbeatRequest()
	request.BrokerID = int32(s.id)
	request.WantFence = true
	request.BrokerEpoch, err = strconv.ParseInt(string(match[1]), 10, 64)
	if err != nil {
		return err
	}
	return r.waitFor(ctx, "fence it", func() error {
		leader, err := r.quorumLeader(ctx)
		if err != nil {
			return err
		}
		response := kmsg.NewPtrBrokerHeartbeatResponse()
		if err := r.askController(leader, request, response); err != nil {
			return err
		}
		if response.ErrorCode != 0 {
			return sarama.KError(response.ErrorCode)
		}
		return nil
	})
}

func (r kraftRegistry) expiryLine(_ context.Context, s *Server) (logLine, error) {
	return logLine{text: fmt.Sprintf("Fencing broker %d ", s.id), servers: slices.Clone(r.quorum())}, nil
}
