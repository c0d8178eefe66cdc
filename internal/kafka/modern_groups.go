package kafka

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func consumerGroup(from kmsg.ConsumerGroupDescribeResponseGroup) DescribedGroup {
	g := DescribedGroup{State: cluster.GroupState(from.State), ProtocolType: cluster.GroupTypeConsumer, Epoch: from.Epoch}
	var clients []cluster.GroupClient
	var topics []string
	for _, m := range from.Members {
		client := newGroupClient(m.MemberID, m.ClientID, m.ClientHost)
		topics = append(topics, m.SubscribedTopics...)
		for _, t := range m.Assignment.TopicPartitions {
			topics = append(topics, t.Topic)
			client.Assigned[t.Topic] = t.Partitions
		}
		for _, t := range m.TargetAssignment.TopicPartitions {
			topics = append(topics, t.Topic)
		}
		clients = append(clients, client)
	}
	g.setMembers(clients, topics, true)
	return g
}

func shareGroup(from kmsg.ShareGroupDescribeResponseGroup) DescribedGroup {
	g := DescribedGroup{State: cluster.GroupState(from.GroupState), ProtocolType: cluster.GroupTypeShare, Epoch: from.GroupEpoch}
	var clients []cluster.GroupClient
	var topics []string
	for _, m := range from.Members {
		client := newGroupClient(m.MemberID, m.ClientID, m.ClientHost)
		topics = append(topics, m.SubscribedTopicNames...)
		for _, t := range m.Assignment.TopicPartitions {
			topics = append(topics, t.Topic)
			client.Assigned[t.Topic] = t.Partitions
		}
		clients = append(clients, client)
	}
	g.setMembers(clients, topics, true)
	return g
}

// streamsGroup converts a group of Kafka Streams. Each active task reads one partition of every source
// topic of its subtopology.
func streamsGroup(from kmsg.StreamsGroupDescribeResponseGroup) DescribedGroup {
	g := DescribedGroup{State: cluster.GroupState(from.State), ProtocolType: cluster.GroupTypeStreams, Epoch: from.Epoch}
	sources := map[string][]string{} // source topics by subtopology
	var topics []string
	if from.Topology != nil { // nil while a source topic is missing, for example
		for _, s := range from.Topology.Subtopologies {
			sources[s.SubtopologyID] = s.SourceTopics
			for _, t := range s.RepartitionSourceTopics {
				sources[s.SubtopologyID] = append(sources[s.SubtopologyID], t.Topic)
			}
			topics = append(topics, sources[s.SubtopologyID]...)
		}
	}
	var clients []cluster.GroupClient
	for _, m := range from.Members {
		client := newGroupClient(m.MemberID, m.ClientID, m.ClientHost)
		client.Tasks = cluster.StreamsTasks{
			Active:  countTasks(m.Assignment.ActiveTasks),
			Standby: countTasks(m.Assignment.StandbyTasks),
			Warmup:  countTasks(m.Assignment.WarmupTasks),
		}
		for _, task := range m.Assignment.ActiveTasks {
			for _, topic := range sources[task.SubtopologyID] {
				client.Assigned[topic] = task.Partitions
			}
		}
		clients = append(clients, client)
	}
	g.setMembers(clients, topics, true)
	return g
}

func countTasks(tasks []kmsg.TaskIDs) (n int) {
	for _, t := range tasks {
		n += len(t.Partitions)
	}
	return n
}
