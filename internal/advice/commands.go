package advice

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// clientConfigFile is not the file that evenkeel may have been given, because evenkeel's user should only read.
const clientConfigFile = "admin.properties"

// MaxPartitions limits the partitions in a command. The offsets topic has 50 by default.
const MaxPartitions = 50

var (
	legalTopic = regexp.MustCompile(`^[\w.-]+$`)
	plainWord  = regexp.MustCompile(`^[\w./-][\w./:,=-]*$`)
)

// TopicName is the name of a topic as a word of a command.
type TopicName string

// IsLegal reports whether Kafka accepts the name. A znode can have any.
func (t TopicName) IsLegal() bool {
	const maxLength = 249
	return legalTopic.MatchString(string(t)) && len(t) <= maxLength && t != "." && t != ".."
}

// Command is a command for a shell. Its zero value is no command.
type Command struct {
	Line              string
	needsClientConfig bool
}

// Shell returns a command with each word quoted if it needs that. It returns no command if a word is an illegal
// [TopicName], or has characters that cannot be pasted.
func Shell(words ...any) Command {
	quoted := make([]string, 0, len(words))
	for _, word := range words {
		if topic, isTopic := word.(TopicName); isTopic && !topic.IsLegal() {
			return Command{}
		}
		text := fmt.Sprint(word)
		if !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
			return Command{}
		}
		if !plainWord.MatchString(text) {
			text = "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
		}
		quoted = append(quoted, text)
	}
	return Command{Line: strings.Join(quoted, " ")}
}

// Tools builds the commands that run Kafka's tools on one cluster.
type Tools struct {
	BootstrapServer  string
	ZooKeeperConnect string
	// IsSecured is true if the brokers need TLS or authentication.
	IsSecured bool
	// IsOlderThan reports whether a broker is known to have an older release than MAJOR.MINOR.
	IsOlderThan func(release string) bool
	// SeesReassignments is true if evenkeel knows which partitions are being moved.
	SeesReassignments bool
}

// needsZooKeeperBefore contains the release from which a tool works without ZooKeeper.
var needsZooKeeperBefore = map[string]string{
	"kafka-topics.sh":              "2.2",
	"kafka-configs.sh":             "2.6",
	"kafka-reassign-partitions.sh": "2.6",
}

// Kafka returns the command that runs a tool.
func (t Tools) Kafka(tool string, args ...any) Command {
	if release, found := needsZooKeeperBefore[tool]; found && t.IsOlderThan(release) {
		return Shell(slices.Concat([]any{tool, "--zookeeper", t.ZooKeeperConnect}, args)...)
	}
	words := []any{tool, "--bootstrap-server", t.BootstrapServer}
	if option, file := t.ClientConfig(tool); option != "" {
		words = append(words, option, file)
	}
	command := Shell(slices.Concat(words, args)...)
	command.needsClientConfig = t.IsSecured && command.Line != ""
	return command
}

// ClientConfig returns the option and the file that give a tool its TLS and authentication settings. Both are empty if
// the brokers need none.
func (t Tools) ClientConfig(tool string) (option, file string) {
	switch {
	case !t.IsSecured:
		return "", ""
	case tool == "kafka-leader-election.sh" && t.IsOlderThan("4.2"):
		return "--admin.config", clientConfigFile
	default:
		return "--command-config", clientConfigFile
	}
}

// ZooKeeper returns the command that runs zookeeper-shell.sh in the cluster's chroot.
func (t Tools) ZooKeeper(args ...any) Command {
	return Shell(slices.Concat([]any{"zookeeper-shell.sh", t.ZooKeeperConnect}, args)...)
}

// Resource is what an ACL applies to.
type Resource string

// The resources that evenkeel reads.
const (
	Cluster   Resource = "the cluster"
	AllTopics Resource = "all topics"
	AllGroups Resource = "all groups"
)

var resourceOptions = map[Resource][]any{Cluster: {"--cluster"}, AllTopics: {"--topic", "*"}, AllGroups: {"--group", "*"}}

// ACL is a permission. The operation is spelled as for kafka-acls.sh.
type ACL struct {
	Operation string
	Resource  Resource
}

func (a ACL) String() string { return a.Operation + " on " + string(a.Resource) }

// Principal stands for the principal of evenkeel's user, which evenkeel cannot know: brokers can map a login to any name.
// kafka-acls.sh rejects this word, because it lacks a type such as "User:".
const Principal = "PRINCIPAL"

// Allow returns the command that grants some ACLs to [Principal]. kafka-acls.sh grants each operation on each resource,
// so it runs once per operation.
func (t Tools) Allow(acls ...ACL) Command {
	var operations []string
	resources := map[string][]any{}
	for _, acl := range acls {
		if resources[acl.Operation] == nil {
			operations = append(operations, acl.Operation)
		}
		resources[acl.Operation] = append(resources[acl.Operation], resourceOptions[acl.Resource]...)
	}
	var lines []string
	var command Command
	for _, operation := range operations {
		command = t.acls(slices.Concat([]any{"--add", "--allow-principal", Principal, "--operation", operation}, resources[operation]))
		if command.Line == "" {
			return Command{}
		}
		lines = append(lines, command.Line)
	}
	command.Line = strings.Join(lines, " && ")
	return command
}

func (t Tools) acls(args []any) Command {
	const tool = "kafka-acls.sh"
	if t.IsOlderThan("2.1") {
		return Shell(slices.Concat([]any{tool, "--authorizer-properties", "zookeeper.connect=" + t.ZooKeeperConnect}, args)...)
	}
	return t.Kafka(tool, args...)
}

// SetConfig returns the command that changes a topic config.
func (t Tools) SetConfig(topic, key string, value any) Command {
	return t.AlterConfigs(topic, "--add-config", fmt.Sprintf("%s=%v", key, value))
}

// AlterConfigs returns the command that changes the configs of a topic as the options say.
func (t Tools) AlterConfigs(topic string, options ...any) Command {
	alter := []any{"--alter", "--entity-type", "topics", "--entity-name", TopicName(topic)}
	return t.Kafka("kafka-configs.sh", slices.Concat(alter, options)...)
}

// AwaitReassignments returns the command that ends when no partition is being moved. It needs Kafka 2.6 or later.
func (t Tools) AwaitReassignments() Command {
	command := t.Kafka("kafka-reassign-partitions.sh", "--list")
	command.Line = "until " + command.Line + " | grep 'No partition reassignments'; do sleep 10; done"
	return command
}

// CreateProbePartitions returns the command that adds partitions with some replicas to the probe's topic. It creates
// the topic if that has no partitions yet.
func (t Tools) CreateProbePartitions(topic string, existing, missing [][]int32) Command {
	if len(missing) == 0 {
		return Command{}
	}
	var lists []string
	for _, replicas := range slices.Concat(existing, missing) {
		lists = append(lists, strings.Trim(strings.ReplaceAll(fmt.Sprint(replicas), " ", ":"), "[]"))
	}
	assignment := strings.Join(lists, ",")
	if len(existing) > 0 {
		return t.Kafka("kafka-topics.sh", "--alter", "--topic", TopicName(topic), "--partitions", len(lists), "--replica-assignment", assignment)
	}
	args := []any{
		"--create", "--topic", TopicName(topic), "--replica-assignment", assignment,
		"--config", "retention.ms=3600000", "--config", "segment.ms=600000",
	}
	// The default of the brokers is meant for three replicas.
	if len(missing[0]) < 3 {
		args = append(args, "--config", "min.insync.replicas=1")
	}
	return t.Kafka("kafka-topics.sh", args...)
}

// save returns the command that writes a list of partitions to a file for Kafka's tools.
func save(file string, partitions any) Command {
	// Strings and numbers can always be encoded.
	content, _ := json.Marshal(map[string]any{"version": 1, "partitions": partitions})
	return Command{Line: Shell("echo", string(content)).Line + " > " + file}
}
