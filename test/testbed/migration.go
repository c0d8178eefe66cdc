package testbed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strconv"
)

// Migration moves a cluster from ZooKeeper to KRaft in the steps of Kafka's documentation. Call the
// methods in their order, and no others at the same time. It supports 3.9.2.
type Migration struct {
	c      *Cluster
	quorum map[string]string // settings of brokers that register with the KRaft controller
}

// StartMigration starts a KRaft controller in migration mode. It waits for the brokers to register.
func (c *Cluster) StartMigration(ctx context.Context) (*Migration, error) {
	return c.StartMigrationWith(ctx, 1)
}

// StartMigrationWith is StartMigration with a quorum of several controllers; see Cluster.Controllers.
func (c *Cluster) StartMigrationWith(ctx context.Context, controllers int) (*Migration, error) {
	if err := c.addMigrationControllers(ctx, controllers); err != nil {
		return nil, fmt.Errorf("testbed: migrate to KRaft: %w", err)
	}
	m := &Migration{c: c, quorum: map[string]string{
		"controller.quorum.voters":       quorumVoters(c.spec, c.nodes.ports),
		"controller.listener.names":      "CONTROLLER",
		"listener.security.protocol.map": c.migrationProtocols(),
	}}
	return m, launch(ctx, c.controllers)
}

// migrationProtocols returns listener.security.protocol.map for all nodes.
func (c *Cluster) migrationProtocols() string {
	protocols := "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"
	for _, l := range c.spec.Listeners {
		protocols += "," + l.Name + ":" + l.Protocol
	}
	return protocols
}

// addMigrationControllers creates the controllers without starting them.
func (c *Cluster) addMigrationControllers(ctx context.Context, count int) error {
	data, err := c.znode(ctx, "/cluster/id")
	if err != nil {
		return err
	}
	var cluster struct{ ID string }
	if err := json.Unmarshal(data, &cluster); err != nil {
		return err
	}
	c.spec.Controllers = count
	c.nodes.clusterID = cluster.ID
	for range count {
		c.nodes.ports = append(c.nodes.ports, brokerPorts{controller: c.ports.next()})
	}
	c.nodes.formatted, err = c.formattedData(ctx)
	if err != nil {
		return err
	}
	if err := c.addControllers(c.java); err != nil {
		return err
	}
	properties := c.spec.authorizerProperties(c.release)
	if c.spec.Authorizer {
		properties["authorizer.class.name"] = kraftAuthorizer
	}
	properties["zookeeper.metadata.migration.enable"] = "true"
	properties["zookeeper.connect"] = c.ZooKeeperConnect()
	properties["inter.broker.listener.name"] = "PLAINTEXT"
	properties["listener.security.protocol.map"] = c.migrationProtocols()
	for _, s := range c.controllers {
		if err := s.reconfigure(c.kafkaClasspath, properties); err != nil {
			return err
		}
	}
	return nil
}

// Join restarts a broker in migration mode. When all brokers have joined, the KRaft controller
// takes over, copies the metadata, and writes changes to ZooKeeper as well; see AwaitDualWrite.
func (m *Migration) Join(ctx context.Context, brokerID int) error {
	return m.restart(ctx, brokerID, map[string]string{
		"zookeeper.metadata.migration.enable": "true",
		"inter.broker.protocol.version":       "3.9",
	})
}

// AwaitDualWrite returns when the KRaft controller has copied the metadata.
func (m *Migration) AwaitDualWrite(ctx context.Context) error {
	return m.c.waitFor(ctx, "copy the metadata to KRaft", func() error {
		if countInLogs(m.c.controllers, "DUAL_WRITE") == 0 {
			return errors.New("the controller does not write to ZooKeeper yet")
		}
		return nil
	})
}

// Move restarts a broker in KRaft mode. It does not support Spec.Authorizer.
func (m *Migration) Move(ctx context.Context, brokerID int) error {
	m.c.registry = kraftRegistry{m.c}
	return m.restart(ctx, brokerID, map[string]string{
		"process.roles":                       "broker",
		"node.id":                             strconv.Itoa(brokerID),
		"zookeeper.metadata.migration.enable": "false",
	})
}

// Finalize restarts one controller after the other without ZooKeeper, which is no longer needed.
func (m *Migration) Finalize(ctx context.Context) error {
	for _, controller := range m.c.controllers {
		if err := controller.Terminate(ctx); err != nil {
			return err
		}
		if err := controller.reconfigure(m.c.kafkaClasspath, map[string]string{"zookeeper.metadata.migration.enable": "false"}); err != nil {
			return err
		}
		if err := controller.Start(ctx); err != nil {
			return err
		}
	}
	return nil
}

// StopZooKeeper kills all ZooKeeper servers.
func (m *Migration) StopZooKeeper() error {
	for _, s := range m.c.zookeepers {
		if s.Running() { // they may share a JVM
			if err := s.Kill(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *Migration) restart(ctx context.Context, brokerID int, properties map[string]string) error {
	s := m.c.brokers[brokerID]
	if err := s.Terminate(ctx); err != nil {
		return err
	}
	maps.Copy(properties, m.quorum)
	if err := s.reconfigure(m.c.kafkaClasspath, properties); err != nil {
		return err
	}
	return s.Start(ctx)
}
