package kafka

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// If a topic inherits a config from the broker, TopicConfigs also returns its value under a key with InheritedPrefix.
// That matters most for min.insync.replicas, because each leader enforces its own default.
const (
	InheritedPrefix    = "inherited "
	MinISRKey          = "min.insync.replicas"
	InheritedMinISRKey = InheritedPrefix + MinISRKey
)

// TopicConfigs returns the effective values of some settings for each topic, in one request.
// Settings that the release does not have are missing, and sensitive ones are empty. Topics without any value are in the second
// result. The error is only for a failure of the request. The topics must exist.
func (c *Client) TopicConfigs(ctx context.Context, n Node, topics []string, settings ...string) (map[string]map[string]string, map[string]error, error) {
	if len(topics) == 0 {
		return nil, nil, nil
	}
	return describeTopicConfigs(ctx, c.to(n, describeConfigsVersions), topics, settings)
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

func describeTopicConfigs(ctx context.Context, to *requestor, topics, settings []string) (map[string]map[string]string, map[string]error, error) {
	values, errs, err := describeConfigs(ctx, to, kmsg.ConfigResourceTypeTopic, topics, settings)
	for topic, err := range errs {
		errs[topic] = fmt.Errorf("%s: topic %s: %w", to.node, topic, err)
	}
	return values, errs, err
}

// BrokerConfigs returns some settings of the node. Those that it does not have are missing, and those whose value it
// hides are empty. A throttle rate is also missing if the broker does not apply it.
func (c *Client) BrokerConfigs(ctx context.Context, n Node, settings ...string) (map[string]string, error) {
	return unlessDenied(c, &c.broker(n).configsDenial, maxDenialWait, func() (map[string]string, error) {
		return c.describeBrokerConfigs(ctx, n, settings)
	})
}

func (c *Client) describeBrokerConfigs(ctx context.Context, n Node, settings []string) (map[string]string, error) {
	if c.lacksDescribeConfigs(ctx, n) {
		return nil, fmt.Errorf("%s: %w", n, sarama.ErrClusterAuthorizationFailed)
	}
	id := strconv.Itoa(int(n.ID))
	values, errs, err := describeConfigs(ctx, c.to(n, describeConfigsVersions), kmsg.ConfigResourceTypeBroker, []string{id}, settings)
	if err != nil {
		return nil, err
	}
	if err := errs[id]; err != nil {
		return nil, fmt.Errorf("%s: %w", n, err)
	}
	return values[id], nil
}

var describeConfigsVersions = versionRange{newest: 4}

// describeConfigs requests settings of several resources. Each resource is in one of the two
// results.
func describeConfigs(
	ctx context.Context,
	to *requestor,
	kind kmsg.ConfigResourceType,
	names, settings []string,
) (map[string]map[string]string, map[string]error, error) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	for _, name := range names {
		resource := kmsg.DescribeConfigsRequestResource{ResourceType: kind, ResourceName: name, ConfigNames: settings}
		request.Resources = append(request.Resources, resource)
	}
	response, err := request.RequestWith(ctx, to)
	if err != nil {
		return nil, nil, err
	}
	values := make(map[string]map[string]string, len(names))
	errs := make(map[string]error)
	release := to.client.Identity(to.node).Release
	requested := strings.Join(settings, ", ")
	for _, name := range names {
		errs[name] = fmt.Errorf("%s: %w", requested, errNotInResponse)
	}
	for _, resource := range response.Resources {
		name := resource.ResourceName
		if err := to.codeError(resource.ErrorCode, resource.ErrorMessage); err != nil {
			errs[name] = fmt.Errorf("%s: %w", requested, err)
			continue
		}
		found := make(map[string]string, len(settings))
		for _, config := range resource.Configs {
			switch {
			case !slices.Contains(settings, config.Name):
			case isIgnoredRate(config, release):
			case config.IsSensitive:
				found[config.Name] = ""
			case config.Value != nil:
				found[config.Name] = *config.Value
				if kind == kmsg.ConfigResourceTypeTopic && isInherited(config) {
					found[InheritedPrefix+config.Name] = *config.Value
				}
			}
		}
		// Every topic has the settings, but a broker only has a throttle if somebody has set one.
		if len(found) > 0 || kind == kmsg.ConfigResourceTypeBroker {
			values[name] = found
			delete(errs, name)
		}
	}
	return values, errs, nil
}

// isIgnoredRate reports whether a config is a throttle rate that a broker reports, but does not apply. It ignores a
// rate in server.properties, and before Kafka 3.9 also the default for all brokers (KAFKA-10190).
func isIgnoredRate(config kmsg.DescribeConfigsResponseResourceConfig, release string) bool {
	if config.Name != cluster.LeaderSide.RateKey() && config.Name != cluster.FollowerSide.RateKey() {
		return false
	}
	if config.Source == kmsg.ConfigSourceDynamicDefaultBrokerConfig {
		return cluster.OlderRelease(release, "3.9")
	}
	return config.Source == kmsg.ConfigSourceStaticBrokerConfig
}

// isInherited reports whether a topic does not override a config. Before Kafka 1.1, there is only a flag for that.
func isInherited(config kmsg.DescribeConfigsResponseResourceConfig) bool {
	return config.IsDefault || config.Source > kmsg.ConfigSourceDynamicTopicConfig
}
