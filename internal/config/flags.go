package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// ExternalURLKey is the only key of a flag that does not belong to a cluster.
const ExternalURLKey = "web.external_url"

// onlyCluster is the path of the cluster that flags describe.
const onlyCluster = "clusters[0]"

// Flag is a flag that sets a key of a single cluster, or ExternalURLKey.
type Flag struct {
	Name string // such as cluster.name
	Key  string // such as name
	Text string // as it was typed; "" keeps the default
	// IsFallback is true if the configuration file takes precedence, because Text is not from the command line.
	IsFallback bool
}

func (f Flag) given() bool { return strings.TrimSpace(f.Text) != "" }

// NamesServers reports whether the flag may say where the cluster is.
func (f Flag) NamesServers() bool {
	return slices.Contains([]string{"kafka.brokers", "kafka.command_config", "zookeeper.servers"}, f.Key)
}

// FromFlags returns the configuration of a single cluster. Flags without a value name keys in errors,
// which begin with the flag.
func FromFlags(flags ...Flag) (*Config, error) {
	if !slices.ContainsFunc(flags, func(f Flag) bool { return f.given() && f.NamesServers() }) {
		return nil, NoClusterError{error: errors.New("--kafka.brokers or --zookeeper.servers: one of them is required: " +
			"brokers as HOST:PORT,..., or ZooKeeper servers as HOST:PORT,...[/chroot]; or --config.file for a file")}
	}
	s := newSource("", flags...)
	return s.config(&yaml.Node{Kind: yaml.MappingNode}, func(err error) error { return atFlag(flags, err) })
}

// applyFlags sets the keys of the flags. It changes the decoded configuration, because anchors let several keys share
// a YAML node.
func (s *source) applyFlags(cfg *Config) error {
	var clusterFlags []Flag
	for _, f := range s.flags {
		switch {
		case !f.given():
		case f.Key != ExternalURLKey:
			clusterFlags = append(clusterFlags, f)
		case !f.IsFallback || cfg.Web.ExternalURL == "":
			cfg.Web.ExternalURL = f.Text
			s.setByFlag[f.Key] = true
		}
	}
	if len(clusterFlags) == 0 || len(cfg.Clusters) > 1 {
		return nil
	}
	if len(cfg.Clusters) == 0 {
		cfg.Clusters = []Cluster{defaultCluster()}
	}
	return s.applyClusterFlags(&cfg.Clusters[0], clusterFlags)
}

func (s *source) applyClusterFlags(c *Cluster, flags []Flag) error {
	c.Name = cmp.Or(c.Name, DefaultClusterName)
	flags = slices.DeleteFunc(flags, func(f Flag) bool {
		keys := replacedBy(f.Key)
		if strings.HasPrefix(f.Key, "kafka.") {
			keys = append(keys, "kafka.command_config")
		}
		return f.IsFallback && len(given(*c, keys...)) > 0
	})
	mapping := &yaml.Node{Kind: yaml.MappingNode}
	for _, f := range flags {
		s.unset(c, replacedBy(f.Key)...)
		if f.Key == "zookeeper.servers" && hasChroot(f.Text) {
			s.unset(c, "zookeeper.chroot")
			s.setByFlag[onlyCluster+".zookeeper.chroot"] = true
		}
		set(mapping, f.Key, f.Text)
	}
	commandLine := newSource("")
	if err := commandLine.read(mapping, reflect.ValueOf(c).Elem(), "", onlyCluster); err != nil {
		return atFlag(s.flags, err)
	}
	maps.Copy(s.keysWithValue, commandLine.keysWithValue)
	for path := range commandLine.lines {
		if _, isInFile := s.lines[path]; !isInFile {
			s.setByFlag[path] = true
		}
	}
	return nil
}

// alternatives are the sets of keys of which a cluster can have only one.
var alternatives = [][]string{
	{"kafka.tls.ca", "kafka.tls.ca_file"},
	{"kafka.tls.cert", "kafka.tls.cert_file"},
	{"kafka.tls.key", "kafka.tls.key_file"},
	{"kafka.tls.ca_password", "kafka.tls.ca_password_file"},
	{"kafka.tls.cert_password", "kafka.tls.cert_password_file"},
	{"kafka.tls.key_password", "kafka.tls.key_password_file"},
	{"kafka.sasl.password", "kafka.sasl.password_file", "kafka.sasl.kerberos.keytab_file"},
	{"kafka.sasl.oauth.token_file", "kafka.sasl.oauth.token_url"},
	{"kafka.sasl.oauth.token_file", "kafka.sasl.oauth.client_id"},
	{"kafka.sasl.oauth.token_file", "kafka.sasl.oauth.client_secret", "kafka.sasl.oauth.client_secret_file"},
	{"kafka.sasl.oauth.token_file", "kafka.sasl.oauth.scopes"},
	{"kafka.sasl.oauth.token_file", "kafka.sasl.oauth.ca_file"},
}

// replacedBy returns the keys of the file that give way to a flag: its own key, and the alternatives to it.
func replacedBy(key string) []string {
	keys := []string{key}
	for _, group := range alternatives {
		if slices.Contains(group, key) {
			keys = append(keys, group...)
		}
	}
	return keys
}

// isReplacedByFlag reports whether a flag has set a key or an alternative to it.
func (s *source) isReplacedByFlag(key string) bool {
	return slices.ContainsFunc(replacedBy(key), func(other string) bool { return s.setByFlag[onlyCluster+"."+other] })
}

// unset removes keys from the only cluster, unless a flag has set them.
func (s *source) unset(c *Cluster, keys ...string) {
	for _, key := range keys {
		path := onlyCluster + "." + key
		if s.setByFlag[path] {
			continue
		}
		// The entries of maps are overwritten instead.
		if v := field(c, key); v.IsValid() {
			v.SetZero()
		}
		delete(s.keysWithValue, path)
		maps.DeleteFunc(s.lines, func(at string, _ int) bool { return lastIndex.ReplaceAllString(at, "") == path })
	}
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
	path := strings.TrimPrefix(e.path, onlyCluster+".")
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
