package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// Upgrade terminates a broker, if it is running, and starts it with another release, the same port
// and data, and additional settings. With the current release, it only changes settings. It returns
// when the broker is ready; see Server.Start. In the first round of a rolling upgrade, set the
// protocol of the old release, and before 3.0 also its message format:
//
//	{"inter.broker.protocol.version": "0.9.0.1", "log.message.format.version": "0.9.0.1"}
//
// The cluster stays in its mode. While the releases are mixed, the testbed's clients are configured for the
// oldest one.
func (c *Cluster) Upgrade(ctx context.Context, brokerID int, release string, properties map[string]string) error {
	s := c.brokers[brokerID]
	rel, err := findKafka(release)
	if err != nil {
		return err
	}
	jars, err := Fetch(ctx, rel.jars(), c.spec.Log)
	if err != nil {
		return err
	}
	if s.Running() {
		if err := s.Terminate(ctx); err != nil {
			return err
		}
	}
	if err := s.reconfigure(filepath.Join(jars, "*"), properties); err != nil {
		return fmt.Errorf("testbed: upgrade %s to Kafka %s: %w", s.name, release, err)
	}
	c.mu.Lock()
	if c.upgraded == nil {
		c.upgraded = make(map[int]kafkaRelease)
	}
	c.upgraded[brokerID] = rel
	c.mu.Unlock()
	return s.Start(ctx)
}

// oldest returns the oldest release among the brokers, which determines the client configuration.
func (c *Cluster) oldest() kafkaRelease {
	c.mu.Lock()
	defer c.mu.Unlock()
	oldest := c.release
	for id := range c.brokers {
		rel, ok := c.upgraded[id]
		if !ok {
			rel = c.release
		}
		if id == 0 || !rel.protocol.IsAtLeast(oldest.protocol) {
			oldest = rel
		}
	}
	return oldest
}

// clientJars returns the oldest release among the brokers and the class path of its tools and
// clients.
func (c *Cluster) clientJars(ctx context.Context) (kafkaRelease, string, error) {
	rel := c.oldest()
	jars, err := Fetch(ctx, rel.jars(), c.spec.Log)
	return rel, filepath.Join(jars, "*"), err
}

// reconfigure changes the class path and settings of a stopped broker.
func (p *process) reconfigure(classpath string, properties map[string]string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.startable(); err != nil {
		return err
	}
	argv := slices.Clone(p.argv)
	i := slices.Index(argv, "-cp")
	if i < 0 {
		return fmt.Errorf("no class path among %q", argv)
	}
	argv[i+1] = classpath
	p.argv = argv
	p.archive = classArchive(argv)
	// The last argument is the properties file. The last value of a key wins.
	f, err := os.OpenFile(argv[len(argv)-1], os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(formatProperties(properties))
	return errors.Join(err, f.Close())
}
