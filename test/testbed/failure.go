package testbed

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"
)

// ErrServerFailed means that a server failed although the test did not make it fail.
var ErrServerFailed = errors.New("a server of the test cluster failed by itself")

// failureInterval limits how often Cluster.Failure reads the logs.
const failureInterval = time.Second

// Failure returns ErrServerFailed, with the server and the cause, if a server has exited or a broker has lost its
// session without a call that brings this about. The result may be a second old.
func (c *Cluster) Failure() error {
	c.failure.Lock()
	defer c.failure.Unlock()
	if c.failure.err == nil && time.Since(c.failure.checked) > failureInterval {
		c.failure.err = c.findFailure()
		c.failure.checked = time.Now()
	}
	return c.failure.err
}

func (c *Cluster) findFailure() error {
	for _, s := range slices.Concat(c.zookeepers, c.controllers, c.brokers) {
		if err := s.failure(); err != nil {
			return fmt.Errorf("%w: %w", ErrServerFailed, err)
		}
	}
	return nil
}

// failure returns what has happened to an undisturbed server.
func (s *Server) failure() error {
	err := s.ended()
	if expiry := s.expiry.Load(); err == nil && expiry != nil && expiry.appeared() {
		err = fmt.Errorf("%s lost its session, probably because the machine stalled; see %s", s.name, s.log)
	}
	// This comes last, because another goroutine may have killed the server meanwhile.
	if !s.undisturbed.Load() {
		return nil
	}
	return err
}

// watchSession makes Failure notice when a broker loses its session, unless the spec provides for that.
func (c *Cluster) watchSession(ctx context.Context, s *Server) error {
	if c.spec.SessionTimeout != DefaultSession || c.spec.ZooKeeperProxies || c.spec.MovableClocks {
		return nil
	}
	line, err := c.registry.expiryLine(ctx, s)
	if err != nil {
		return err
	}
	line.before = countInLogs(line.servers, line.text)
	s.expiry.Store(&line)
	return nil
}

// waitFor is the function waitFor, but gives up when a server fails by itself.
func (c *Cluster) waitFor(ctx context.Context, what string, try func() error) error {
	return waitFor(ctx, what, func() error {
		err := try()
		if err == nil {
			return nil
		}
		if failure := c.Failure(); failure != nil {
			return permanent{failure}
		}
		return err
	})
}

// logLine is a text that one of several servers may log.
type logLine struct {
	text    string
	servers []*Server
	// before is the number of earlier lines with the text.
	before int
}

func (l *logLine) appeared() bool { return countInLogs(l.servers, l.text) > l.before }

func countInLogs(servers []*Server, text string) int {
	count := 0
	for _, s := range servers {
		log, _ := os.ReadFile(s.log) // A server that was never started has no log.
		count += bytes.Count(log, []byte(text))
	}
	return count
}
