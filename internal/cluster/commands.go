package cluster

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// clientConfigFile is not the file that evenkeel may have been given, because evenkeel's user should only read.
const clientConfigFile = "admin.properties"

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

// Command returns a command for a shell, with each word quoted if it needs that. It returns "" if a word is an illegal
// [TopicName], or has characters that cannot be pasted.
func Command(words ...any) string {
	quoted := make([]string, 0, len(words))
	for _, word := range words {
		if topic, isTopic := word.(TopicName); isTopic && !topic.IsLegal() {
			return ""
		}
		text := fmt.Sprint(word)
		if Printable(text) != text {
			return ""
		}
		if !plainWord.MatchString(text) {
			text = "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
		}
		quoted = append(quoted, text)
	}
	return strings.Join(quoted, " ")
}

// IsOlderThan reports whether a broker is known to have an older release than MAJOR.MINOR.
func (s *Snapshot) IsOlderThan(release string) bool {
	return s.Release != "" && OlderRelease(s.Release, release)
}

// needsZooKeeperBefore contains the release from which a tool works without ZooKeeper.
var needsZooKeeperBefore = map[string]string{
	"kafka-topics.sh":              "2.2",
	"kafka-configs.sh":             "2.6",
	"kafka-reassign-partitions.sh": "2.6",
}

// ToolCommand returns the [Command] that runs one of Kafka's tools on the cluster.
func (s *Snapshot) ToolCommand(tool string, args ...any) string {
	words := []any{tool, "--bootstrap-server", s.BootstrapServer()}
	if option, file := s.ClientConfig(tool); option != "" {
		words = append(words, option, file)
	}
	if release, found := needsZooKeeperBefore[tool]; found && s.IsOlderThan(release) {
		words = []any{tool, "--zookeeper", s.zooKeeperConnect()}
	}
	return Command(slices.Concat(words, args)...)
}

// ClientConfig returns the option and the file that give a tool its settings for TLS and the login. Both are empty if
// the brokers need none.
func (s *Snapshot) ClientConfig(tool string) (option, file string) {
	switch {
	case !s.IsSecured:
		return "", ""
	case tool == "kafka-leader-election.sh" && s.IsOlderThan("4.2"):
		return "--admin.config", clientConfigFile
	default:
		return "--command-config", clientConfigFile
	}
}

// BootstrapServer returns the address of a running broker, or a placeholder.
func (s *Snapshot) BootstrapServer() string {
	for i := range s.Brokers {
		if b := &s.Brokers[i]; b.Status() == BrokerAlive {
			return b.Address
		}
	}
	return "BOOTSTRAP_SERVER"
}

// ZooKeeperCommand returns the [Command] that runs zookeeper-shell.sh in the cluster's chroot.
func ZooKeeperCommand(s *Snapshot, args ...any) string {
	return Command(slices.Concat([]any{"zookeeper-shell.sh", s.zooKeeperConnect()}, args)...)
}

func (s *Snapshot) zooKeeperConnect() string {
	if s.Ensemble == nil {
		return "ZOOKEEPER_SERVER"
	}
	var servers []string
	for _, server := range s.Ensemble.Servers {
		servers = append(servers, server.Name)
	}
	return strings.Join(servers, ",") + s.Ensemble.Chroot
}

// ConfigCommand returns the command that changes a setting of a topic.
func (s *Snapshot) ConfigCommand(topic, key string, value int64) string {
	return s.TopicConfigsCommand(topic, "--add-config", fmt.Sprintf("%s=%d", key, value))
}

// TopicConfigsCommand returns the command that changes the settings of a topic as the options say.
func (s *Snapshot) TopicConfigsCommand(topic string, options ...any) string {
	alter := []any{"--alter", "--entity-type", "topics", "--entity-name", TopicName(topic)}
	return s.ToolCommand("kafka-configs.sh", slices.Concat(alter, options)...)
}

const moveFile = "evenkeel-move.json"

// Move is a partition in the file of a reassignment.
type Move struct {
	PartitionName
	Replicas []int32 `json:"replicas"`
}

// WhyNoReassignment returns a sentence on why no reassignment can start now, or "" if one can.
func (s *Snapshot) WhyNoReassignment() string {
	if doubt := ControllerDoubt(s); doubt != "" {
		return "evenkeel cannot suggest a command right now, because " + doubt + "."
	}
	isMoved := s.Summary != nil && s.Summary.Reassigning > 0
	if !isMoved && !s.ProbeTopic.IsBeingMoved() {
		return ""
	}
	return "Wait for the current reassignment to finish, because the reassignment tool will not start a second one. " +
		"evenkeel will then suggest a command."
}

// ReassignSteps returns the steps that give partitions other replicas. The text says what that does and costs.
func (s *Snapshot) ReassignSteps(text string, moves []Move) Steps {
	if s.Summary == nil || !s.Summary.ReassignmentsKnown {
		text += " The command fails if another reassignment is in progress. evenkeel cannot check for this in advance."
	}
	return Steps{
		{"Save the new replica assignment to a file.", saveCommand(moveFile, moves)},
		{text, s.ToolCommand("kafka-reassign-partitions.sh", "--reassignment-json-file", moveFile, "--execute")},
	}
}

// AwaitReassignmentsCommand returns the command that ends when no partition is being moved, from Kafka 2.6 on.
func (s *Snapshot) AwaitReassignmentsCommand() string {
	return "until " + s.ToolCommand("kafka-reassign-partitions.sh", "--list") + " | grep 'No partition reassignments'; do sleep 10; done"
}

// CancelSteps returns the steps that cancel reassignments, from Kafka 2.6 on. Other moves keep their throttle.
func (s *Snapshot) CancelSteps(moves []Move) Steps {
	return Steps{
		{"To cancel the reassignment instead, first save the list of partitions to a file.", saveCommand(moveFile, moves)},
		{
			fmt.Sprintf("Cancel the reassignment for %s. This discards the data copied so far. "+
				"Cancel only while the old replicas are in sync; otherwise, messages can be lost.", Partitions(len(moves), "", "")),
			s.ToolCommand("kafka-reassign-partitions.sh", "--reassignment-json-file", moveFile, "--cancel", "--preserve-throttles"),
		},
	}
}

// UncleanElectionSteps returns the steps that let replicas lead which lack messages. Kafka elects the first online
// replica, so the steps are only for partitions that have no other candidate.
func (s *Snapshot) UncleanElectionSteps(partitions []PartitionName) Steps {
	const file = "evenkeel-elect.json"
	text := fmt.Sprintf("Force an unclean leader election for %s only if the data cannot be recovered. "+
		"You will LOSE all messages that the new leader does not have, including acknowledged ones.", Partitions(len(partitions), "", ""))
	if s.IsOlderThan("2.4") {
		return Steps{{Text: text + " See the KafkaOfflinePartitions runbook for instructions."}}
	}
	return Steps{
		{"Continue only if the data cannot be recovered. Save the list of partitions to a file.", saveCommand(file, partitions)},
		{text, s.ToolCommand("kafka-leader-election.sh", "--election-type", "UNCLEAN", "--path-to-json-file", file)},
	}
}

// saveCommand returns the command that writes partitions to a file for Kafka's tools.
func saveCommand[P Move | PartitionName](file string, partitions []P) string {
	// Strings and numbers can always be encoded.
	content, _ := json.Marshal(map[string]any{"version": 1, "partitions": partitions})
	return Command("echo", string(content)) + " > " + file
}
