package testbed

import (
	"context"
	"errors"
	"os"
	"path/filepath"
)

// Recreate kills all servers, deletes their data, and starts an empty cluster with a new ID at the same addresses.
// The cluster must have one broker with one log directory, and no separate controllers.
func (c *Cluster) Recreate(ctx context.Context) error { return c.recreate(ctx, newClusterID()) }

// RecreateWithIDOf is like Recreate, but gives a KRaft cluster the ID of another one.
func (c *Cluster) RecreateWithIDOf(ctx context.Context, other *Cluster) error {
	return c.recreate(ctx, other.nodes.clusterID)
}

func (c *Cluster) recreate(ctx context.Context, kraftID string) error {
	if len(c.brokers) != 1 || len(c.controllers) > 0 || len(c.brokers[0].disks) != 1 {
		return errors.New("testbed: only a cluster with a single node and log directory can be recreated")
	}
	broker := c.brokers[0]
	if err := errors.Join(broker.Kill(), os.RemoveAll(broker.MetadataDir()), os.RemoveAll(broker.LogDirs()[0])); err != nil {
		return err
	}
	var err error
	if c.release.kraft() {
		c.nodes.clusterID = kraftID
		err = formatKRaft(broker.MetadataDir(), c.nodes.formatted, c.nodes.clusterID, broker.id)
	} else {
		err = c.recreateZooKeeper(ctx)
	}
	if err != nil {
		return err
	}
	return broker.Start(ctx)
}

func (c *Cluster) recreateZooKeeper(ctx context.Context) error {
	if len(c.ZooKeepers()) != 1 {
		return errors.New("testbed: only a single ZooKeeper server can be recreated")
	}
	server := c.ZooKeeper(0)
	if err := server.Kill(); err != nil {
		return err
	}
	c.CloseZK()
	if err := os.RemoveAll(filepath.Join(filepath.Dir(server.PropertiesFile()), "data", "version-2")); err != nil {
		return err
	}
	return server.Start(ctx)
}
