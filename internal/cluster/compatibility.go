package cluster

import (
	"cmp"

	"github.com/evenkeel/evenkeel/internal/advice"
)

// Other modules reach a Snapshot through poll.Result. This file keeps what releases have offered them, and evenkeel
// itself does not use.

// ToolAddress returns the option that names the cluster, for a tool that needs ZooKeeper before the release since.
func (s *Snapshot) ToolAddress(since string) string {
	if s.IsOlderThan(since) {
		return advice.Shell("--zookeeper", Tools(s).ZooKeeperConnect).Line
	}
	return advice.Shell("--bootstrap-server", s.BootstrapServer()).Line
}

// ToolCommand is [advice.Tools.Kafka].
func (s *Snapshot) ToolCommand(tool string, args ...any) string {
	return Tools(s).Kafka(tool, args...).Line
}

// ClientConfig is [advice.Tools.ClientConfig].
func (s *Snapshot) ClientConfig(tool string) (option, file string) {
	return Tools(s).ClientConfig(tool)
}

// ConfigCommand is [advice.Tools.SetConfig].
func (s *Snapshot) ConfigCommand(topic, key string, n int64) string {
	return Tools(s).SetConfig(topic, key, n).Line
}

// TopicConfigsCommand is [advice.Tools.AlterConfigs].
func (s *Snapshot) TopicConfigsCommand(topic string, options ...any) string {
	return Tools(s).AlterConfigs(topic, options...).Line
}

// AlterTopicCommand is [Snapshot.TopicConfigsCommand] with the options as one text.
func (s *Snapshot) AlterTopicCommand(topic, options string) string {
	command := s.TopicConfigsCommand(topic)
	if command == "" {
		return ""
	}
	return command + " " + options
}

// AwaitReassignmentsCommand is [advice.Tools.AwaitReassignments].
func (s *Snapshot) AwaitReassignmentsCommand() string { return Tools(s).AwaitReassignments().Line }

// WhyNoReassignment returns the text of [ReassignmentObstacle].
func (s *Snapshot) WhyNoReassignment() string {
	step, _ := ReassignmentObstacle(s)
	return step.Steps.Text()
}

// ReassignSteps is [advice.Tools.Reassign].
func (s *Snapshot) ReassignSteps(text string, moves []Move) advice.Steps {
	return Tools(s).Reassign(advice.Do("reassign", "%s", text), moves).Flat()
}

// CancelSteps is [advice.Tools.Cancel].
func (s *Snapshot) CancelSteps(moves []Move) advice.Steps {
	return Tools(s).Cancel(Partitions(len(moves), "", ""), moves).Flat()
}

// UncleanElectionSteps is [advice.Tools.ElectUnclean].
func (s *Snapshot) UncleanElectionSteps(partitions []PartitionName) advice.Steps {
	return Tools(s).ElectUnclean(Partitions(len(partitions), "", ""), partitions).Flat()
}

// MoveProbeSteps is [MoveProbe].
func (s *Snapshot) MoveProbeSteps() advice.Steps { return MoveProbe(s).Flat() }

// ReassignCommand returns the commands of [Snapshot.ReassignSteps] as one line.
func (s *Snapshot) ReassignCommand(moves []Move) string { return s.ReassignSteps("", moves).Command() }

// CancelCommand returns the commands of [Snapshot.CancelSteps] as one line.
func (s *Snapshot) CancelCommand(moves []Move) string { return s.CancelSteps(moves).Command() }

// MoveProbeCommand returns the commands of [MoveProbe] as one line.
func (s *Snapshot) MoveProbeCommand() string { return MoveProbe(s).Steps.Command() }

// CreateProbeTopicCommand is [CreateProbePartitions] for a topic that does not exist.
func (s *Snapshot) CreateProbeTopicCommand(topic string) string {
	return CreateProbePartitions(s, topic).Line
}

// AddProbePartitionsCommand is [CreateProbePartitions] for an existing topic.
func (s *Snapshot) AddProbePartitionsCommand() string {
	return s.CreateProbeTopicCommand(cmp.Or(s.ProbeTopic, &Topic{}).Name)
}

// Advise adds steps after those that the problem has, or after its action.
func (p *Problem) Advise(steps ...advice.Step) {
	SetAdvice(p, advice.FromText("", append(advice.FromText(p.Action, p.Steps).Steps, steps...)))
}

// Caution returns the text of [BriefAdvice].
func (p *Problem) Caution() string { return BriefAdvice(p).Flat().Text() }

// SetSizes fills Sizes from Replicas.
func (d *LogDir) SetSizes(moves []Reassignment) {
	isMoved := map[string]bool{}
	for _, move := range moves {
		isMoved[move.Topic] = true
	}
	d.Sizes = map[PartitionName]int64{}
	for _, replica := range d.Replicas {
		if isMoved[replica.Topic] {
			d.Sizes[replica.PartitionName] = replica.Bytes
		}
	}
}
