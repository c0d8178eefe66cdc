package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// NamedController returns the controller that a broker's metadata names, or -1. It opens the connection of
// [Client.ReadZooKeeper], so that a broker that cannot be reached is not mistaken for one that is waiting.
func (c *Client) NamedController(ctx context.Context, n Node) (int32, error) {
	request := &kmsg.MetadataRequest{Topics: noTopics}
	response, err := request.RequestWith(ctx, c.toZooKeeperConn(n, versionRange{newest: maxMetadataVersion}))
	if err != nil {
		return -1, err
	}
	return response.ControllerID, nil
}

// ReadZooKeeper makes a broker in ZooKeeper mode read a znode, by requesting a config of a topic that exists. Without
// ZooKeeper, one of the broker's threads waits until it returns, even if the connection is closed. The request has a
// connection of its own, so that other requests to the broker do not wait with it.
func (c *Client) ReadZooKeeper(ctx context.Context, n Node, topic string) error {
	to := c.toZooKeeperConn(n, describeConfigsVersions)
	_, errs, err := describeConfigs(ctx, to, kmsg.ConfigResourceTypeTopic, []string{topic}, []string{MinISRKey})
	if errs[topic] != nil {
		return fmt.Errorf("%s: topic %s: %w", n, topic, errs[topic])
	}
	return err
}

func (c *Client) toZooKeeperConn(n Node, versions versionRange) *requestor {
	to := c.to(n, versions)
	to.conn = c.broker(n).zooKeeperConn
	return to
}
