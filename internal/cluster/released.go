package cluster

// Other modules reach a Snapshot through poll.Result. This file keeps what version 0.2.0 offered them, and evenkeel
// itself does not use.

// ToolAddress returns the option that names the cluster, for a tool that needs ZooKeeper before the release since.
func (s *Snapshot) ToolAddress(since string) string {
	if s.IsOlderThan(since) {
		return Command("--zookeeper", s.zooKeeperConnect())
	}
	return Command("--bootstrap-server", s.BootstrapServer())
}

// AlterTopicCommand is [Snapshot.TopicConfigsCommand] with the options as one text.
func (s *Snapshot) AlterTopicCommand(topic, options string) string {
	command := s.TopicConfigsCommand(topic)
	if command == "" {
		return ""
	}
	return command + " " + options
}

// ReassignCommand returns the commands of [Snapshot.ReassignSteps] as one line.
func (s *Snapshot) ReassignCommand(moves []Move) string { return s.ReassignSteps("", moves).Command() }

// CancelCommand returns the commands of [Snapshot.CancelSteps] as one line.
func (s *Snapshot) CancelCommand(moves []Move) string { return s.CancelSteps(moves).Command() }

// MoveProbeCommand returns the commands of [Snapshot.MoveProbeSteps] as one line.
func (s *Snapshot) MoveProbeCommand() string { return s.MoveProbeSteps().Command() }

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
