package cluster

import (
	"encoding/json"
	"fmt"
	"strings"
)

// ToolAddress returns the option of one of Kafka's tools that names the cluster. Before the release since, the tool
// needs ZooKeeper.
func (s *Snapshot) ToolAddress(since string) string {
	if s.Release != "" && OlderRelease(s.Release, since) {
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
	return fmt.Sprintf("kafka-configs.sh %s --alter --entity-type topics --entity-name %s --add-config %s=%d", s.ToolAddress("2.6"), topic, key, value)
}

// Move is a partition in the file of a reassignment.
type Move struct {
	PartitionName
	Replicas []int32 `json:"replicas"`
}

// ReassignCommand returns the commands that give partitions other replicas.
func (s *Snapshot) ReassignCommand(moves []Move) string {
	// Strings and numbers can always be encoded.
	file, _ := json.Marshal(map[string]any{"version": 1, "partitions": moves})
	return fmt.Sprintf("echo '%s' > evenkeel-move.json; kafka-reassign-partitions.sh %s --reassignment-json-file evenkeel-move.json --execute",
		file, s.ToolAddress("2.6"))
}
