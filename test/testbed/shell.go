package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/IBM/sarama"
)

// Main classes of the tools for groups.
const (
	oldGroupTool     = "kafka.admin.ConsumerGroupCommand"
	groupTool        = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand"
	shareGroupTool   = "org.apache.kafka.tools.consumer.group.ShareGroupCommand"
	streamsGroupTool = "org.apache.kafka.tools.streams.StreamsGroupCommand"
)

// lendingRelease lends its scripts to older releases whose own cannot be used.
const lendingRelease = "3.9.2"

// toolClasses returns the main classes of the release's scripts. A script that is newer than the release fails,
// because Java does not find its class.
func (r kafkaRelease) toolClasses() map[string]string {
	mains := map[string]string{
		"kafka-acls.sh":                "kafka.admin.AclCommand",
		"kafka-cluster.sh":             "org.apache.kafka.tools.ClusterTool",
		"kafka-configs.sh":             "kafka.admin.ConfigCommand",
		"kafka-consumer-groups.sh":     oldGroupTool,
		"kafka-dump-log.sh":            "kafka.tools.DumpLogSegments",
		"kafka-leader-election.sh":     "kafka.admin.LeaderElectionCommand",
		"kafka-log-dirs.sh":            "kafka.admin.LogDirsCommand",
		"kafka-metadata-quorum.sh":     "kafka.admin.MetadataQuorumCommand",
		"kafka-reassign-partitions.sh": "kafka.admin.ReassignPartitionsCommand",
		"kafka-share-groups.sh":        shareGroupTool,
		"kafka-storage.sh":             "kafka.tools.StorageTool",
		"kafka-streams-groups.sh":      streamsGroupTool,
		"kafka-topics.sh":              "kafka.admin.TopicCommand",
		"kafka-transactions.sh":        "org.apache.kafka.tools.TransactionsCommand",
		"zookeeper-shell.sh":           "org.apache.zookeeper.ZooKeeperMain",
	}
	if r.tools != "" {
		mains["kafka-consumer-groups.sh"] = groupTool
		mains["kafka-leader-election.sh"] = "org.apache.kafka.tools.LeaderElectionCommand"
		mains["kafka-log-dirs.sh"] = "org.apache.kafka.tools.LogDirsCommand"
		mains["kafka-metadata-quorum.sh"] = "org.apache.kafka.tools.MetadataQuorumCommand"
		mains["kafka-reassign-partitions.sh"] = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand"
		mains["kafka-topics.sh"] = "org.apache.kafka.tools.TopicCommand"
	}
	if r.protocol.IsAtLeast(sarama.V4_0_0_0) {
		mains["kafka-acls.sh"] = "org.apache.kafka.tools.AclCommand"
	}
	if r.protocol.IsAtLeast(sarama.V4_3_1_0) {
		mains["kafka-configs.sh"] = "org.apache.kafka.tools.ConfigCommand"
		mains["kafka-dump-log.sh"] = "org.apache.kafka.tools.DumpLogSegments"
	}
	return mains
}

// ShellDir returns the working directory of Shell and Paste. Its files stay until the cluster is stopped.
func (c *Cluster) ShellDir() string { return filepath.Join(c.dir, "shell") }

// Paste is Shell without the output.
func (c *Cluster) Paste(ctx context.Context, line string) error {
	_, err := c.Shell(ctx, line)
	return err
}

// Shell runs a command line in ShellDir, and returns its standard output and standard error, also if it fails. The
// line can name scripts of the release, such as kafka-topics.sh. Several of them exit with 0 after an error. Before
// Kafka 3.9, kafka-transactions.sh is that of 3.9, and so are all scripts of a cluster with Users.
func (c *Cluster) Shell(ctx context.Context, line string) (output string, err error) {
	// Each line gets its own scripts, because Upgrade changes the release.
	bin, err := os.MkdirTemp(c.dir, "bin-")
	if err != nil {
		return "", fmt.Errorf("testbed: %w", err)
	}
	defer os.RemoveAll(bin)
	for name := range c.oldest().toolClasses() {
		// A script that is not used must not cause a download.
		if !strings.Contains(line, name) {
			continue
		}
		if err := c.writeScript(ctx, bin, name); err != nil {
			return "", fmt.Errorf("testbed: write %s: %w", name, err)
		}
	}
	ctx, cancel := withDeadline(ctx)
	defer cancel()
	var out strings.Builder
	shell := exec.CommandContext(ctx, "sh", "-c", line)
	shell.Dir = c.ShellDir()
	shell.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"))
	shell.Stdout = &out
	shell.Stderr = &out
	if err := runGroup(shell); err != nil {
		return out.String(), fmt.Errorf("testbed: %s: %w\n%s", line, errors.Join(err, context.Cause(ctx)), &out)
	}
	return out.String(), nil
}

// writeScript writes one of the release's scripts to a directory.
func (c *Cluster) writeScript(ctx context.Context, dir, name string) (err error) {
	rel := c.oldest()
	// The clients of older releases cannot use SASL on Java 25, because they call Subject.getSubject.
	needsNewerTool := name == "kafka-transactions.sh" || len(c.spec.Users) > 0
	if needsNewerTool && rel.tools == "" {
		rel, err = findKafka(lendingRelease)
		if err != nil {
			return err
		}
	}
	classpath, err := c.toolClasspath(ctx, rel)
	if err != nil {
		return err
	}
	// Kafka's own scripts log only warnings and errors, too.
	options := []string{"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"}
	argv := javaCommand(c.java, c.log4j, classpath, options, rel.toolClasses()[name])
	if name == "zookeeper-shell.sh" {
		argv = append(argv, "-server")
	}
	// The default of five seconds includes the start of the client, which takes longer on a busy machine.
	if name == "kafka-consumer-groups.sh" && rel.protocol.IsAtLeast(sarama.V2_0_0_0) {
		argv = append(argv, "--timeout", "60000")
	}
	script := "#!/bin/sh\nexec"
	for _, arg := range argv {
		script += " " + shellQuote(arg)
	}
	return os.WriteFile(filepath.Join(dir, name), []byte(script+" \"$@\"\n"), 0o755)
}

func shellQuote(arg string) string { return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'" }

// ReassignmentTool returns the command that runs the release's kafka-reassign-partitions.sh, without its
// arguments.
func (c *Cluster) ReassignmentTool(ctx context.Context) ([]string, error) {
	return c.toolCommand(ctx, c.oldest().toolClasses()["kafka-reassign-partitions.sh"])
}

// toolCommand returns the command that runs one of the release's tools.
func (c *Cluster) toolCommand(ctx context.Context, main string, args ...string) ([]string, error) {
	classpath, err := c.toolClasspath(ctx, c.oldest())
	if err != nil {
		return nil, err
	}
	return javaCommand(c.java, c.log4j, classpath, nil, main, args...), nil
}

// toolClasspath returns the class path of a release's tools.
func (c *Cluster) toolClasspath(ctx context.Context, rel kafkaRelease) (string, error) {
	var paths []string
	for _, set := range []string{rel.tools, rel.jars()} {
		if set == "" {
			continue
		}
		jars, err := Fetch(ctx, set, c.spec.Log)
		if err != nil {
			return "", err
		}
		paths = append(paths, filepath.Join(jars, "*"))
	}
	return strings.Join(paths, string(filepath.ListSeparator)), nil
}
