package cluster

import (
	"encoding/json"
	"fmt"
	"strings"
)

// IsOlderThan reports whether a broker is known to have an older release than MAJOR.MINOR.
func (s *Snapshot) IsOlderThan(release string) bool {
	return s.Release != "" && OlderRelease(s.Release, release)
}

// ToolAddress returns the option of one of Kafka's tools that names the cluster. Before the release since, the tool
// needs ZooKeeper.
func (s *Snapshot) ToolAddress(since string) string {
	if s.IsOlderThan(since) {
		if s.Ensemble == nil {
			return "--zookeeper ZOOKEEPER_SERVER"
		}
		var servers []string
		for _, server := range s.Ensemble.Servers {
			servers = append(servers, server.Name)
		}
		return "--zookeeper " + strings.Join(servers, ",") + s.Ensemble.Chroot
	}
	for i := range s.Brokers {
		if b := &s.Brokers[i]; b.Status() == BrokerAlive {
			return "--bootstrap-server " + b.Address
		}
	}
	return "--bootstrap-server BOOTSTRAP_SERVER"
}

// ConfigCommand returns the command that changes a setting of a topic.
func (s *Snapshot) ConfigCommand(topic, key string, value int64) string {
	return s.AlterTopicCommand(topic, fmt.Sprintf("--add-config %s=%d", key, value))
}

// AlterTopicCommand returns the command that changes the settings of a topic as an option says.
func (s *Snapshot) AlterTopicCommand(topic, option string) string {
	return fmt.Sprintf("kafka-configs.sh %s --alter --entity-type topics --entity-name %s %s", s.ToolAddress("2.6"), topic, option)
}

// Move is a partition in the file of a reassignment.
type Move struct {
	PartitionName
	Replicas []int32 `json:"replicas"`
}

// ReassignCommand returns the commands that give partitions other replicas.
func (s *Snapshot) ReassignCommand(moves []Move) string { return s.reassignCommand(moves, "--execute") }

// CancelCommand returns the commands that cancel reassignments, from Kafka 2.6 on. Other moves keep their throttle.
func (s *Snapshot) CancelCommand(moves []Move) string {
	return s.reassignCommand(moves, "--cancel --preserve-throttles")
}

func (s *Snapshot) reassignCommand(moves []Move, action string) string {
	// Strings and numbers can always be encoded.
	file, _ := json.Marshal(map[string]any{"version": 1, "partitions": moves})
	return fmt.Sprintf("echo '%s' > evenkeel-move.json && kafka-reassign-partitions.sh %s --reassignment-json-file evenkeel-move.json %s",
		file, s.ToolAddress("2.6"), action)
}
