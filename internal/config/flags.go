package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Flag is a flag that sets a key of a single cluster.
type Flag struct {
	Name string // such as cluster.name
	Key  string // such as name
	Text string // as it was typed; "" keeps the default
}

func (f Flag) given() bool { return strings.TrimSpace(f.Text) != "" }

// NamesServers reports whether the flag may say where the cluster is.
func (f Flag) NamesServers() bool {
	return slices.Contains([]string{"kafka.brokers", "kafka.command_config", "zookeeper.servers"}, f.Key)
}

// FromFlags returns the configuration of a single cluster. Flags without a value name keys in errors,
// which begin with the flag.
func FromFlags(flags ...Flag) (*Config, error) {
	cluster := &yaml.Node{Kind: yaml.MappingNode}
	set(cluster, "name", DefaultClusterName)
	reachable := false
	for _, f := range flags {
		if f.given() {
			set(cluster, f.Key, f.Text)
			reachable = reachable || f.NamesServers()
		}
	}
	if !reachable {
		return nil, errors.New("--kafka.brokers or --zookeeper.servers: one of them is required: brokers as HOST:PORT,..., or ZooKeeper servers as HOST:PORT,...[/chroot]; or --config.file for a file")
	}
	root := &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{
		textNode("clusters"),
		{Kind: yaml.SequenceNode, Content: []*yaml.Node{cluster}},
	}}
	return newSource("").config(root, func(err error) error { return atFlag(flags, err) })
}

func textNode(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
}

// set sets a key such as kafka.brokers in a mapping.
func set(mapping *yaml.Node, path, text string) {
	key, rest, nested := strings.Cut(path, ".")
	value := valueOf(mapping, key)
	if value == nil {
		value = &yaml.Node{Kind: yaml.MappingNode}
		mapping.Content = append(mapping.Content, textNode(key), value)
	}
	if nested {
		set(value, rest, text)
		return
	}
	*value = *textNode(text)
}

// atFlag replaces the key in an error by its flag, or by one for a key beside it.
func atFlag(flags []Flag, err error) error {
	var e *keyError
	if !errors.As(err, &e) {
		return err
	}
	path := strings.TrimPrefix(e.path, "clusters[0].")
	for path != "" {
		var fitting []Flag
		for _, f := range flags {
			if strings.HasPrefix(path, f.Key) || strings.HasPrefix(f.Key, path) {
				fitting = append(fitting, f)
			}
		}
		if len(fitting) > 0 {
			i := max(slices.IndexFunc(fitting, Flag.given), 0)
			return fmt.Errorf("--%s: %w", fitting[i].Name, e.err)
		}
		path = path[:max(strings.LastIndex(path, "."), 0)]
	}
	return err
}
