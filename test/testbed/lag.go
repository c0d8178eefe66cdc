package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/IBM/sarama"
)

// ToolLag is the lag of one partition as reported by the release's own tool.
type ToolLag struct {
	Topic     string
	Partition int32
	// Committed and End are offsets, and Lag is their difference. -1 means unknown. End is the
	// high watermark, even for groups that read committed messages only.
	Committed, End, Lag int64
}

// ToolLags runs ConsumerGroupCommand for a group with offsets in Kafka.
// Results are ordered by topic and partition. On 0.9, the tool does not find groups without
// members. The caller owns the slice.
func (c *Cluster) ToolLags(ctx context.Context, group string) ([]ToolLag, error) {
	return c.describeGroup(ctx, group, c.oldest().toolClasses()["kafka-consumer-groups.sh"])
}

// GroupTool runs kafka-consumer-groups.sh of a release from 4.0 on.
func (c *Cluster) GroupTool(ctx context.Context, args ...string) error {
	argv, err := c.toolCommand(ctx, groupTool, args...)
	if err != nil {
		return err
	}
	_, _, err = output(ctx, argv[0], argv[1:]...)
	return err
}

// ShareToolLags is ToolLags for a share group. Committed is the start offset, and End is unknown.
func (c *Cluster) ShareToolLags(ctx context.Context, group string) ([]ToolLag, error) {
	return c.describeGroup(ctx, group, shareGroupTool)
}

// StreamsToolLags is ToolLags for a group of the streams protocol. The tool prints only partitions
// that are assigned to members, and no offsets.
func (c *Cluster) StreamsToolLags(ctx context.Context, group string) ([]ToolLag, error) {
	return c.describeGroup(ctx, group, streamsGroupTool)
}

// describeGroup runs a tool that describes groups.
func (c *Cluster) describeGroup(ctx context.Context, group, main string) ([]ToolLag, error) {
	bootstrap, properties := c.direct()
	args := []string{"--bootstrap-server", strings.Join(bootstrap, ","), "--describe", "--group", group}
	if !c.oldest().protocol.IsAtLeast(sarama.V0_10_1_0) {
		args = append(args, "--new-consumer")
	}
	if c.oldest().protocol.IsAtLeast(sarama.V2_0_0_0) {
		// This also covers the time in which a new JVM loads the classes of its client.
		args = append(args, "--timeout", millis(3*c.spec.requestTimeout()))
	}
	if len(properties) > 0 {
		file, err := c.toolProperties(properties)
		if err != nil {
			return nil, fmt.Errorf("testbed: lags of group %s: %w", group, err)
		}
		args = append(args, "--command-config", file)
	}
	return c.runLagTool(ctx, group, main, args)
}

// OldToolLags runs ConsumerOffsetChecker (up to 0.10.2) or ConsumerGroupCommand (before 2.0) for a
// group of the old consumer. Results are ordered by topic and partition. The caller owns the
// slice.
func (c *Cluster) OldToolLags(ctx context.Context, group string) ([]ToolLag, error) {
	args := []string{"--zookeeper", c.ZooKeeperConnect(), "--group", group}
	if c.oldest().protocol.IsAtLeast(sarama.V0_11_0_0) {
		return c.runLagTool(ctx, group, oldGroupTool, append(args, "--describe"))
	}
	return c.runLagTool(ctx, group, "kafka.tools.ConsumerOffsetChecker", append(args, "--socket.timeout.ms", millis(c.spec.requestTimeout())))
}

// toolProperties writes a tool's connection settings to a file.
func (c *Cluster) toolProperties(properties map[string]string) (file string, err error) {
	f, err := os.CreateTemp(c.dir, "tool-*.properties")
	if err != nil {
		return "", err
	}
	return f.Name(), errors.Join(f.Close(), writeProperties(f.Name(), properties))
}

// runLagTool runs one of the release's tools and parses its output.
func (c *Cluster) runLagTool(ctx context.Context, group, main string, args []string) ([]ToolLag, error) {
	argv, err := c.toolCommand(ctx, main, args...)
	if err != nil {
		return nil, err
	}
	stdout, stderr, err := output(ctx, argv[0], argv[1:]...)
	if err != nil {
		return nil, fmt.Errorf("testbed: lags of group %s: %w", group, err)
	}
	lags, err := parseLags(stdout)
	if err != nil {
		return nil, fmt.Errorf("testbed: lags of group %s: %w; %s says:\n%s\n%s", group, err, main, stdout, stderr)
	}
	return lags, nil
}

// lagColumns has the column indexes of a tool's output.
type lagColumns struct{ topic, partition, committed, end, lag int }

// parseLags parses a tool's output and ignores additional columns.
func parseLags(table string) ([]ToolLag, error) {
	var lags []ToolLag
	var columns lagColumns
	found := false
	for line := range strings.Lines(table) {
		cells := lagCells(line)
		if c, ok := findLagColumns(cells); ok {
			columns = c
			found = true
			continue
		}
		if !found || len(cells) == 0 {
			continue
		}
		lag, ok, err := columns.read(cells)
		if err != nil {
			return nil, fmt.Errorf("%w in the line %q", err, strings.TrimSpace(line))
		}
		if ok {
			lags = append(lags, lag)
		}
	}
	if !found {
		return nil, errors.New("no table of lags")
	}
	slices.SortFunc(lags, func(a, b ToolLag) int {
		return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return lags, nil
}

// lagCells splits a line into cells. 0.9 separates them with commas.
func lagCells(line string) []string {
	cells := strings.Fields(line)
	if strings.Contains(line, ", ") {
		cells = strings.Split(line, ",")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
	}
	return cells
}

// findLagColumns returns the column indexes, and whether cells is the table's header.
func findLagColumns(cells []string) (lagColumns, bool) {
	at := func(names ...string) int {
		return slices.IndexFunc(cells, func(cell string) bool {
			cell = strings.ToUpper(strings.ReplaceAll(cell, " ", "-"))
			return slices.Contains(names, cell)
		})
	}
	c := lagColumns{
		topic:     at("TOPIC"),
		partition: at("PARTITION", "PID"),
		committed: at("CURRENT-OFFSET", "OFFSET", "START-OFFSET"),
		end:       at("LOG-END-OFFSET", "LOGSIZE"),
		lag:       at("LAG", "OFFSET-LAG"),
	}
	return c, min(c.topic, c.partition, c.lag) >= 0
}

// read parses a line of the table. It returns false for a member without partitions.
func (c lagColumns) read(cells []string) (lag ToolLag, ok bool, err error) {
	if len(cells) <= max(c.topic, c.partition, c.committed, c.end, c.lag) {
		return lag, false, errors.New("too few columns")
	}
	partition, err := lagNumber(cells[c.partition])
	if err != nil || partition < 0 {
		return lag, false, err
	}
	lag.Topic = cells[c.topic]
	lag.Partition = int32(partition)
	lag.Committed = -1
	lag.End = -1
	for column, value := range map[int]*int64{c.committed: &lag.Committed, c.end: &lag.End, c.lag: &lag.Lag} {
		if column < 0 {
			continue // not printed for all types of groups
		}
		*value, err = lagNumber(cells[column])
		if err != nil {
			return lag, false, err
		}
	}
	return lag, true, nil
}

// lagNumber returns -1 for an unknown value.
func lagNumber(cell string) (int64, error) {
	if cell == "-" || cell == "unknown" {
		return -1, nil
	}
	n, err := strconv.ParseInt(cell, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%q is no number", cell)
	}
	return n, nil
}
