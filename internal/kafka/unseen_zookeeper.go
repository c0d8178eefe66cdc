package kafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// NamedController returns the controller that a broker's metadata names, or -1.
func (c *Client) NamedController(ctx context.Context, n Node) (int32, error) {
	request := &kmsg.MetadataRequest{Topics: noTopics}
	response, err := request.RequestWith(ctx, c.to(n, versionRange{newest: maxMetadataVersion}))
	if err != nil {
		return -1, err
	}
	return response.ControllerID, nil
}

// AwaitTopicConfigs is like [Client.TopicConfigs] for a broker that may have to wait for ZooKeeper. The request has a
// connection of its own, so that others do not wait with it. OnSend is called right before it is written.
func (c *Client) AwaitTopicConfigs(
	ctx context.Context,
	n Node,
	onSend func(),
	topics []string,
	settings ...string,
) (map[string]map[string]string, map[string]error, error) {
	to := c.to(n, describeConfigsVersions)
	to.conn = c.broker(n).zooKeeperConn
	to.confirm = func() error {
		onSend()
		return nil
	}
	return describeTopicConfigs(ctx, to, topics, settings)
}
