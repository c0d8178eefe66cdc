package zookeeper

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const topicConfigsPath = "/config/topics"

// TopicConfigs returns the topics' own settings. It leaves out topics whose znode cannot be read,
// which have a fault.
//
// It reads one znode for each topic. Use it only for releases without DescribeConfigs (before
// Kafka 0.11).
func (s *Session) TopicConfigs(ctx context.Context, topics []string) (map[string]map[string]string, []cluster.Fault, error) {
	var f faults
	read := make([]map[string]string, len(topics))
	err := each(len(topics), func(i int) (err error) {
		read[i], err = s.readTopicConfig(ctx, topics[i], &f)
		return err
	})
	if err != nil {
		return nil, f.all(), err
	}
	values := make(map[string]map[string]string, len(topics))
	for i, own := range read {
		if own != nil {
			values[topics[i]] = own
		}
	}
	return values, f.all(), nil
}

// readTopicConfig returns nil if the settings are unreadable.
func (s *Session) readTopicConfig(ctx context.Context, topic string, f *faults) (map[string]string, error) {
	path := topicConfigsPath + "/" + topic
	node, err := s.get(ctx, path)
	if errors.Is(err, zk.ErrNoNode) {
		return map[string]string{}, nil
	}
	if err != nil {
		return nil, s.ignoreZnodeError(path, err, f)
	}
	own, err := parseConfig(node.data)
	if err != nil {
		f.add(s.target(path), s.damaged(path, err))
	}
	return own, nil
}

// parseConfig parses the settings of a topic. It returns nil in case of an error.
func parseConfig(data []byte) (map[string]string, error) {
	var raw struct {
		Config map[string]string `json:"config"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return nil, err
	}
	if raw.Config == nil {
		return map[string]string{}, nil
	}
	return raw.Config, nil
}
