package simulation

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ErrUnknownCommand means that the simulation has no such tool, option or setting.
var ErrUnknownCommand = errors.New("unknown command")

// Shell runs Kafka's tools on a cluster that has a controller, and refuses what they refuse. The failures of evenkeel's
// network and requests do not affect it.
type Shell struct {
	cluster *Cluster
	files   map[string]string
}

// NewShell returns a shell in an empty directory.
func (c *Cluster) NewShell() *Shell { return &Shell{cluster: c, files: map[string]string{}} }

var (
	echoCommand = regexp.MustCompile(`^echo '([^']*)' > ([\w.-]+)$`)
	toolCommand = regexp.MustCompile(`^kafka-([\w-]+)\.sh (--bootstrap-server|--zookeeper) (\S+) (.*)$`)
)

// usages contains the ways to call a tool, without the address of the cluster. Since is the first release that has one.
var usages = []struct {
	since   string
	pattern string
	run     func(s *Shell, args []string) (output string, err error)
}{
	{"0.9", `configs --alter --entity-type topics --entity-name (\S+) (--\w+-config \S+)`, (*Shell).alterTopic},
	{"0.9", `reassign-partitions --reassignment-json-file (\S+) --execute`, (*Shell).executeMoves},
	{"2.6", `reassign-partitions --reassignment-json-file (\S+) --cancel --preserve-throttles`, (*Shell).cancelMoves},
	{"2.6", `reassign-partitions --list`, (*Shell).listMoves},
	{"3.0", `transactions find-hanging --topic (\S+) --partition (\d+)`, (*Shell).findHanging},
	{"3.0", `transactions abort --topic (\S+) --partition (\d+) --start-offset (\d+)`, (*Shell).abortTransaction},
}

// Run runs one command.
func (s *Shell) Run(command string) (output string, err error) {
	if echo := echoCommand.FindStringSubmatch(command); echo != nil {
		s.files[echo[2]] = echo[1]
		return "", nil
	}
	tool := toolCommand.FindStringSubmatch(command)
	if tool == nil {
		return "", ErrUnknownCommand
	}
	if !s.canConnect(tool[2], tool[3]) {
		return "", fmt.Errorf("cannot connect with %s %s", tool[2], tool[3])
	}
	for _, usage := range usages {
		args := regexp.MustCompile("^" + usage.pattern + "$").FindStringSubmatch(tool[1] + " " + tool[4])
		if args != nil && !s.runsOlderThan(usage.since) {
			return usage.run(s, args[1:])
		}
	}
	return "", ErrUnknownCommand
}

// runsOlderThan reports whether a registered broker is older than a release. Tools do not talk to other brokers.
func (s *Shell) runsOlderThan(release string) bool {
	return slices.ContainsFunc(s.cluster.Brokers, func(b *Broker) bool { return b.IsRegistered && cluster.OlderRelease(b.Identity.Release, release) })
}

func (s *Shell) canConnect(option, address string) bool {
	if option == "--zookeeper" {
		return cluster.OlderRelease(s.cluster.Identity.Release, "3.0") && address == strings.Join(ZooKeeperServers, ",")
	}
	if cluster.OlderRelease(s.cluster.Identity.Release, "2.6") {
		return false
	}
	return slices.ContainsFunc(s.cluster.Brokers, func(b *Broker) bool { return b.Serves() && b.Address() == address })
}

func (s *Shell) alterTopic(args []string) (output string, err error) {
	t := s.cluster.Topics[args[0]]
	if t == nil {
		return "", fmt.Errorf("topic %s does not exist", args[0])
	}
	change, value, _ := strings.Cut(args[1], "=")
	switch change {
	case "--add-config min.insync.replicas":
		t.MinISR, err = strconv.Atoi(value)
	case "--add-config unclean.leader.election.enable":
		t.AllowsUnclean, err = strconv.ParseBool(value)
	case "--delete-config follower.replication.throttled.replicas":
		t.IsThrottled = false
	default:
		err = ErrUnknownCommand
	}
	return "", err
}

// readMoves returns the replicas of each partition in the file of a reassignment.
func (s *Shell) readMoves(name string) (map[*Partition][]int32, error) {
	var file struct {
		Partitions []struct {
			Topic     string
			Partition int32
			Replicas  []int32
		}
	}
	if err := json.Unmarshal([]byte(s.files[name]), &file); err != nil {
		return nil, fmt.Errorf("file %s: %w", name, err)
	}
	moves := map[*Partition][]int32{}
	for _, move := range file.Partitions {
		p := s.cluster.Partition(move.Topic, move.Partition)
		if p == nil || moves[p] != nil || len(move.Replicas) == 0 {
			return nil, fmt.Errorf("partition %s-%d does not exist, is listed twice or has no replicas", move.Topic, move.Partition)
		}
		moves[p] = move.Replicas
	}
	return moves, nil
}

func (s *Shell) executeMoves(args []string) (string, error) {
	c := s.cluster
	moves, err := s.readMoves(args[0])
	if err != nil {
		return "", err
	}
	if c.IsReassigning() {
		return "", errors.New("another reassignment is running")
	}
	for p, replicas := range moves {
		for i, id := range replicas {
			isRegistered := slices.ContainsFunc(c.Brokers, func(b *Broker) bool { return b.ID == id && b.IsRegistered })
			if !isRegistered || slices.Contains(replicas[:i], id) {
				return "", fmt.Errorf("partition %s: broker %d is not registered, or is listed twice", p, id)
			}
		}
	}
	for p, replicas := range moves {
		c.Reassign(p, replicas)
	}
	return "", nil
}

func (s *Shell) cancelMoves(args []string) (string, error) {
	moves, err := s.readMoves(args[0])
	if err != nil {
		return "", err
	}
	for p := range moves {
		old := p.OldReplicas()
		if !slices.ContainsFunc(old, func(id int32) bool { return s.cluster.canLead(p, id) }) {
			return "", fmt.Errorf("partition %s would need an unclean election", p)
		}
		p.target = old
		p.Adding = nil
	}
	s.cluster.control()
	return "", nil
}

func (s *Shell) listMoves([]string) (string, error) {
	if s.cluster.IsReassigning() {
		return "Current partition reassignments:", nil
	}
	return "No partition reassignments found.", nil
}

// onlinePartition returns a partition whose leader can answer.
func (s *Shell) onlinePartition(topic, id string) (*Partition, error) {
	for p := range s.cluster.Partitions() {
		if p.String() == topic+"-"+id && s.cluster.HasLeader(p) {
			return p, nil
		}
	}
	return nil, fmt.Errorf("partition %s-%s has no leader", topic, id)
}

// findHanging prints only the column StartOffset, and nothing if no transaction is open.
func (s *Shell) findHanging(args []string) (string, error) {
	p, err := s.onlinePartition(args[0], args[1])
	if err != nil || !p.transaction.isOpen {
		return "", err
	}
	return fmt.Sprint(p.transaction.start), nil
}

// abortTransaction needs the first offset of the transaction, even if retention has deleted that message.
func (s *Shell) abortTransaction(args []string) (string, error) {
	p, err := s.onlinePartition(args[0], args[1])
	if err != nil {
		return "", err
	}
	if !p.transaction.isOpen || fmt.Sprint(p.transaction.start) != args[2] {
		return "", fmt.Errorf("no open transaction of %s starts at offset %s", p, args[2])
	}
	p.AbortTransaction()
	return "", nil
}
