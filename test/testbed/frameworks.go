package testbed

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/IBM/sarama"
)

// These sets are not in JarSets, because they are large and only one test needs them.
const (
	springJars = "spring-boot-4.2.0"
	flinkJars  = "flink-2.2.1"
	mirrorJars = "connect-mirror-3.9.2"
)

var frameworkJars = []string{springJars, flinkJars, mirrorJars}

//go:embed launcher/SpringApp.java
var springAppSource []byte

//go:embed launcher/FlinkJob.java
var flinkJobSource []byte

var (
	springStartedLine = regexp.MustCompile(`shipping: partitions assigned`)
	checkpointLine    = regexp.MustCompile(`Completed checkpoint \d+`)
	blockedLine       = regexp.MustCompile(`blocked after checkpoint (\d+)\n`)
	mirrorStartedLine = regexp.MustCompile(`Kafka MirrorMaker started`)
)

// StartSpring starts a Spring Boot application with three listeners, whose topics must exist:
//
//   - The group invoicing reads invoices, and sends the message "poison" to a dead-letter topic.
//   - The group charging reads payments. Each message fails twice, and is retried after 1 s and after 45 s.
//   - The group shipping reads parcels, and cannot get past the message "poison". See Consumer.Messages.
func (c *Cluster) StartSpring(ctx context.Context) (*Consumer, error) {
	return c.startApp(ctx, app{
		group:  "shipping",
		jars:   springJars,
		main:   "SpringApp",
		source: springAppSource,
		ready:  springStartedLine,
		properties: map[string]string{
			"spring.kafka.bootstrap-servers":          "${bootstrap.servers}",
			"spring.kafka.consumer.auto-offset-reset": "earliest",
			"spring.kafka.listener.poll-timeout":      "500ms",
		},
	})
}

// FlinkJob is a Flink job that copies a topic exactly once, with a checkpoint every five seconds.
type FlinkJob struct {
	cluster *Cluster
	app     app
	dir     string
	running *Consumer
}

// StartFlink starts a job whose group and transactions have the given name. It returns after the first checkpoint.
func (c *Cluster) StartFlink(ctx context.Context, name, input, output string) (*FlinkJob, error) {
	j := &FlinkJob{cluster: c, dir: filepath.Join(c.dir, "flink-"+name)}
	if err := os.Mkdir(j.dir, 0o755); err != nil {
		return nil, fmt.Errorf("testbed: Flink job %s: %w", name, err)
	}
	j.app = app{
		group:  name,
		jars:   flinkJars,
		main:   "FlinkJob",
		source: flinkJobSource,
		topics: []string{input, output},
		ready:  checkpointLine,
		options: []string{
			"-Djava.io.tmpdir=" + j.dir,
			"--add-opens=java.base/java.lang=ALL-UNNAMED",
			"--add-opens=java.base/java.util=ALL-UNNAMED",
		},
		properties: map[string]string{
			"pipeline.name":                    name,
			"evenkeel.trap":                    j.trap(),
			"execution.checkpointing.interval": "5s",
			"execution.checkpointing.dir":      "file://" + j.dir,
			"jobmanager.bind-host":             "127.0.0.1",
			"taskmanager.bind-host":            "127.0.0.1",
			"taskmanager.host":                 "127.0.0.1",
			"rest.address":                     "127.0.0.1",
			"rest.bind-address":                "127.0.0.1",
			"rest.bind-port":                   "0",
		},
	}
	return j, j.start(ctx)
}

func (j *FlinkJob) start(ctx context.Context) (err error) {
	j.running, err = j.cluster.startApp(ctx, j.app)
	return err
}

func (j *FlinkJob) trap() string { return filepath.Join(j.dir, "trap") }

// KillBeforeCommit kills the job when a checkpoint is complete, but its transaction is still open. The input must be
// receiving several messages per second. It returns the checkpoint.
func (j *FlinkJob) KillBeforeCommit(ctx context.Context) (checkpoint string, err error) {
	if err := os.WriteFile(j.trap(), nil, 0o644); err != nil {
		return "", fmt.Errorf("testbed: Flink job %s: %w", j.app.group, err)
	}
	err = waitFor(ctx, "wait for the last checkpoint of Flink job "+j.app.group, func() error {
		log, err := j.running.Log()
		if err != nil {
			return err
		}
		blocked := blockedLine.FindStringSubmatch(log)
		if blocked == nil {
			return errors.New("its task is not blocked")
		}
		files, _ := filepath.Glob(filepath.Join(j.dir, "*", "chk-"+blocked[1], "_metadata"))
		if len(files) == 0 {
			return fmt.Errorf("checkpoint %s is not complete", blocked[1])
		}
		checkpoint = files[0]
		return nil
	})
	if err != nil {
		return "", err
	}
	return checkpoint, j.running.Kill()
}

// Restore starts the job from a checkpoint. It returns after the next checkpoint.
func (j *FlinkJob) Restore(ctx context.Context, checkpoint string) error {
	j.app.properties["execution.state-recovery.path"] = "file://" + checkpoint
	return j.start(ctx)
}

// Connect is a Kafka Connect worker that has the file connectors.
type Connect struct{ url string }

// StartConnect starts a worker in distributed mode, whose REST API listens at a free address.
func (c *Cluster) StartConnect(ctx context.Context, group, address string) (*Connect, error) {
	w := &Connect{url: "http://" + address}
	a := c.connectWorker(group)
	a.jars = mirrorJars
	a.properties["listeners"] = w.url
	maps.Copy(a.properties, quickWorker)
	_, err := c.startApp(ctx, a)
	return w, err
}

// quickWorker makes a worker start without scanning all classes, and commit every second.
var quickWorker = map[string]string{"plugin.discovery": "service_load", "offset.flush.interval.ms": "1000"}

// PutSink creates or changes a sink connector, which discards the messages of a topic. Its task fails if the
// converter, a class name, rejects a message.
func (w *Connect) PutSink(ctx context.Context, name, topic, converter string) error {
	config, err := json.Marshal(map[string]string{
		"connector.class": "org.apache.kafka.connect.file.FileStreamSinkConnector",
		"file":            os.DevNull,
		"topics":          topic,
		"value.converter": converter,
	})
	if err != nil {
		return err
	}
	// A worker refuses changes during a rebalance.
	return waitFor(ctx, "configure connector "+name, func() error {
		_, err := w.request(ctx, http.MethodPut, name+"/config", config)
		return err
	})
}

// AwaitTask waits until the only task of a connector has a state, such as RUNNING or FAILED.
func (w *Connect) AwaitTask(ctx context.Context, connector, state string) error {
	return waitFor(ctx, "wait until the task of connector "+connector+" is "+state, func() error {
		body, err := w.request(ctx, http.MethodGet, connector+"/tasks/0/status", nil)
		if err != nil {
			return err
		}
		var task struct{ State string }
		if err := json.Unmarshal(body, &task); err != nil || task.State != state {
			return fmt.Errorf("its status is %s", body)
		}
		return nil
	})
}

func (w *Connect) request(ctx context.Context, method, path string, body []byte) ([]byte, error) {
	ctx, cancel := withDeadline(ctx)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, w.url+"/connectors/"+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s: %s", response.Status, body)
	}
	return body, err
}

// MirrorSpec configures StartMirrorMaker.
type MirrorSpec struct {
	Source *Cluster
	// SourceAlias and TargetAlias are MirrorMaker's names for the clusters.
	SourceAlias, TargetAlias string
	Topic                    string
	// KeepsNames selects IdentityReplicationPolicy.
	KeepsNames bool
}

// StartMirrorMaker starts MirrorMaker 2 in dedicated mode, which copies a topic to this cluster. It returns when the
// first heartbeat has been copied.
func (c *Cluster) StartMirrorMaker(ctx context.Context, spec MirrorSpec) (*Consumer, error) {
	mirror, err := c.startApp(ctx, app{
		group:      spec.SourceAlias + "-mm2",
		jars:       mirrorJars,
		main:       "org.apache.kafka.connect.mirror.MirrorMaker",
		ready:      mirrorStartedLine,
		properties: spec.properties(c),
	})
	if err != nil {
		return nil, err
	}
	heartbeats := spec.SourceAlias + ".heartbeats"
	// A request for the offsets of a missing topic would create it.
	if err := c.WaitForTopic(ctx, heartbeats, func(partitions []Partition) bool { return len(partitions) > 0 }); err != nil {
		return nil, err
	}
	return mirror.awaitJoin(ctx, "wait for a message in "+heartbeats, func() error {
		return c.withClient(ctx, func(client sarama.Client) error {
			end, err := client.GetOffset(heartbeats, 0, sarama.OffsetNewest)
			if err == nil && end == 0 {
				err = errors.New("it is empty")
			}
			return err
		})
	})
}

func (spec MirrorSpec) properties(target *Cluster) map[string]string {
	flow := spec.SourceAlias + "->" + spec.TargetAlias
	p := map[string]string{
		"clusters":                        spec.SourceAlias + "," + spec.TargetAlias,
		flow + ".enabled":                 "true",
		flow + ".topics":                  spec.Topic,
		"refresh.topics.interval.seconds": "2",
		"sync.topic.acls.enabled":         "false",
		"replication.factor":              "1",
		"offset.storage.partitions":       "1",
		"status.storage.partitions":       "1",
	}
	for _, topic := range []string{"checkpoints.topic", "heartbeats.topic", "offset-syncs.topic", "offset.storage", "status.storage", "config.storage"} {
		p[topic+".replication.factor"] = "1"
	}
	for alias, c := range map[string]*Cluster{spec.SourceAlias: spec.Source, spec.TargetAlias: target} {
		p[alias+".bootstrap.servers"] = strings.Join(c.Bootstrap(), ",")
		for key, value := range quickWorker {
			p[alias+"."+key] = value
		}
	}
	if spec.KeepsNames {
		p["replication.policy.class"] = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
	}
	return p
}
