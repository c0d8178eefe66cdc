package testbed

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// kraftProperties returns server.properties of a KRaft broker, which is also a controller unless
// the spec has separate ones. ports has one entry per broker, followed by one per controller.
func kraftProperties(spec Spec, id int, ports []brokerPorts, dataDir string) map[string]string {
	own := ports[id]
	p := quorumProperties(spec, id, ports, dataDir)
	if spec.Controllers > 0 {
		p["process.roles"] = "broker"
		p["listeners"] = "PLAINTEXT://" + loopback(own.client)
	} else {
		p["process.roles"] = "broker,controller"
		p["listeners"] = fmt.Sprintf("PLAINTEXT://%s,CONTROLLER://%s", loopback(own.client), loopback(own.controller))
	}
	p["advertised.listeners"] = "PLAINTEXT://" + loopback(own.client)
	maps.Copy(p, spec.Properties)
	maps.Copy(p, spec.BrokerProperties[id])
	return p
}

// quorumProperties returns the settings of all KRaft nodes.
func quorumProperties(spec Spec, id int, ports []brokerPorts, dataDir string) map[string]string {
	p := commonProperties(spec, dataDir)
	maps.Copy(p, map[string]string{
		"node.id":                                strconv.Itoa(id),
		"controller.quorum.voters":               quorumVoters(spec, ports),
		"controller.listener.names":              "CONTROLLER",
		"listener.security.protocol.map":         "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
		"broker.session.timeout.ms":              millis(spec.SessionTimeout),
		"initial.broker.registration.timeout.ms": millis(defaultTimeout),
		"broker.heartbeat.interval.ms":           "500",
	})
	if spec.DynamicQuorum {
		var controllers []string
		for _, own := range ports[spec.Brokers:] {
			controllers = append(controllers, loopback(own.controller))
		}
		p["controller.quorum.bootstrap.servers"] = strings.Join(controllers, ",")
		delete(p, "controller.quorum.voters")
	}
	// In the new group protocols, brokers define the session timeout.
	for _, groupType := range []string{"consumer", "share", "streams"} {
		for _, prefix := range []string{"", "min."} {
			p["group."+groupType+"."+prefix+"session.timeout.ms"] = millis(spec.MemberSessionTimeout)
			p["group."+groupType+"."+prefix+"heartbeat.interval.ms"] = "500"
		}
	}
	return p
}

// quorumVoters returns the value of controller.quorum.voters.
func quorumVoters(spec Spec, ports []brokerPorts) string {
	first := 0
	controllers := ports
	if spec.Controllers > 0 {
		first = firstController
		controllers = ports[spec.Brokers:]
	}
	var voters []string
	for i, p := range controllers {
		voters = append(voters, fmt.Sprintf("%d@%s", first+i, loopback(p.controller)))
	}
	return strings.Join(voters, ",")
}

// formatKRaft formats a data directory like Kafka's storage tool, but without starting a JVM.
// formatted is the result of formattedData for controllers, and empty for brokers.
func formatKRaft(dataDir, formatted, clusterID string, id int) error {
	if formatted != "" {
		if err := os.CopyFS(dataDir, os.DirFS(formatted)); err != nil {
			return err
		}
	}
	return writeMeta(dataDir, clusterID, id)
}

// writeMeta writes meta.properties, which is required in every directory of log.dirs.
func writeMeta(dir, clusterID string, id int) error {
	return writeProperties(filepath.Join(dir, "meta.properties"), map[string]string{
		"version":    "1",
		"cluster.id": clusterID,
		"node.id":    strconv.Itoa(id),
	})
}

// newClusterID returns a random UUID in Kafka's format: 22 characters of base64.
func newClusterID() string {
	var id [16]byte
	_, _ = rand.Read(id[:]) // never fails
	id[0] &= 0x7f           // Kafka's IDs do not start with a dash
	return base64.RawURLEncoding.EncodeToString(id[:])
}

// firstController is the ID of the first separate controller.
const firstController = 3000

// Controllers returns the controllers of Spec.Controllers by ID, or none if the brokers are the
// controllers. The caller owns the slice.
func (c *Cluster) Controllers() []*Server { return slices.Clone(c.controllers) }

// controllerProperties returns server.properties of a separate controller.
func controllerProperties(spec Spec, id int, ports []brokerPorts, dataDir string) map[string]string {
	p := quorumProperties(spec, id, ports, dataDir)
	maps.Copy(p, spec.Properties)
	p["process.roles"] = "controller"
	p["listeners"] = "CONTROLLER://" + loopback(ports[spec.Brokers+id-firstController].controller)
	return p
}

// addControllers creates the separate controllers without starting them.
func (c *Cluster) addControllers(java string) error {
	for i := range c.spec.Controllers {
		id := firstController + i
		name := fmt.Sprintf("controller-%d", id)
		dir := filepath.Join(c.dir, name)
		data := filepath.Join(dir, "data")
		file := filepath.Join(dir, "server.properties")
		err := errors.Join(
			os.MkdirAll(data, 0o755),
			formatKRaft(data, c.nodes.formatted, c.nodes.clusterID, id),
			writeProperties(file, controllerProperties(c.spec, id, c.nodes.ports, data)),
		)
		if err != nil {
			return fmt.Errorf("testbed: controller %d: %w", id, err)
		}
		s := &Server{cluster: c, name: fmt.Sprintf("controller %d", id), id: id, addr: loopback(c.nodes.ports[c.spec.Brokers+i].controller)}
		s.quorumAddr = s.addr
		s.process = c.newProcess(s.name, name, javaCommand(java, c.log4j, c.kafkaClasspath, nil, "kafka.Kafka", file))
		s.ready = func(context.Context) error { return logHasStarted(s.process) }
		if err := c.setClock(s); err != nil {
			return err
		}
		c.controllers = append(c.controllers, s)
	}
	return nil
}

// formatDynamicQuorum replaces the data of the controllers. It needs the storage tool, because the data names the voters.
func (c *Cluster) formatDynamicQuorum(ctx context.Context) error {
	var voters []string
	for _, s := range c.controllers {
		// The ID of a directory has the same format as that of a cluster.
		voters = append(voters, fmt.Sprintf("%d@%s:%s", s.id, s.addr, newClusterID()))
	}
	for _, s := range c.controllers {
		if err := os.RemoveAll(s.MetadataDir()); err != nil {
			return fmt.Errorf("testbed: format %s: %w", s.name, err)
		}
		err := c.Paste(ctx, fmt.Sprintf("kafka-storage.sh format -t %s -c %s --initial-controllers %s",
			c.nodes.clusterID, shellQuote(s.PropertiesFile()), strings.Join(voters, ",")))
		if err != nil {
			return err
		}
	}
	return nil
}

// FormatControllers empties the separate controllers, which must be stopped, and formats them with the same cluster ID.
func (c *Cluster) FormatControllers(ctx context.Context) error {
	if c.spec.DynamicQuorum {
		return c.formatDynamicQuorum(ctx)
	}
	for _, s := range c.controllers {
		err := errors.Join(os.RemoveAll(s.MetadataDir()), formatKRaft(s.MetadataDir(), c.nodes.formatted, c.nodes.clusterID, s.id))
		if err != nil {
			return fmt.Errorf("testbed: format %s: %w", s.name, err)
		}
	}
	return nil
}

// MetadataDir returns the directory with the metadata log of a KRaft node.
func (s *Server) MetadataDir() string { return filepath.Join(filepath.Dir(s.PropertiesFile()), "data") }

// quorum returns the KRaft nodes that are controllers.
func (c *Cluster) quorum() []*Server {
	if len(c.controllers) > 0 {
		return c.controllers
	}
	return c.brokers
}

// formattedData returns a directory with the initial data of a controller, created by the
// release's storage tool. Without it, 3.x starts with the oldest feature levels, and 4.x without
// the new group protocol. The data does not depend on the cluster except for meta.properties, so
// it is cached.
func (c *Cluster) formattedData(ctx context.Context) (string, error) {
	const data = "data"
	dir, err := cached(ctx, "formatted-"+c.release.version, []byte(c.release.version), func(dir string) error {
		file := filepath.Join(dir, "server.properties")
		err := writeProperties(file, map[string]string{
			"process.roles":             "controller",
			"node.id":                   "0",
			"controller.quorum.voters":  "0@127.0.0.1:1", // not used by the tool
			"controller.listener.names": "CONTROLLER",
			"listeners":                 "CONTROLLER://127.0.0.1:1",
			"log.dirs":                  filepath.Join(dir, data),
		})
		if err != nil {
			return err
		}
		argv := javaCommand(c.java, c.log4j, c.kafkaClasspath, nil, "kafka.tools.StorageTool", "format", "-t", newClusterID(), "-c", file)
		return run(ctx, argv[0], argv[1:]...)
	})
	if err != nil {
		return "", fmt.Errorf("testbed: format a controller's data for Kafka %s: %w", c.release.version, err)
	}
	return filepath.Join(dir, data), nil
}

// quorumLeader returns the active KRaft controller. Brokers cannot be used for this, because they
// return any live broker as the controller.
func (c *Cluster) quorumLeader(ctx context.Context) (*Server, error) {
	var leader *Server
	err := c.waitFor(ctx, "find the active controller", func() error {
		last := errors.New("no controller runs")
		for _, s := range c.quorum() {
			if !s.responsive() {
				continue
			}
			last = c.checkQuorumLeader(s)
			if last == nil {
				leader = s
				return nil
			}
		}
		return last
	})
	return leader, err
}

// checkQuorumLeader returns an error unless the controller is the quorum's leader. Only the leader
// answers DescribeQuorum.
func (c *Cluster) checkQuorumLeader(s *Server) error {
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic = "__cluster_metadata"
	topic.Partitions = []kmsg.DescribeQuorumRequestTopicPartition{{Partition: 0}}
	request := kmsg.NewPtrDescribeQuorumRequest()
	request.Topics = append(request.Topics, topic)
	response := kmsg.NewPtrDescribeQuorumResponse()
	if err := c.askController(s, request, response); err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	code := response.ErrorCode
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			code = max(code, p.ErrorCode)
		}
	}
	if code == 0 && len(response.Topics) == 0 {
		return fmt.Errorf("%s: the response has no quorum", s.name)
	}
	if code != 0 {
		return fmt.Errorf("%s: %w", s.name, sarama.KError(code))
	}
	return nil
}

// askController sends a request, version 0, over a new connection, and fills the response.
func (c *Cluster) askController(s *Server, request kmsg.Request, response kmsg.Response) error {
	conn, err := net.DialTimeout("tcp", s.quorumAddr, c.spec.requestTimeout())
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(c.spec.requestTimeout()))
	if _, err := conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("testbed")).AppendRequest(nil, request, 1)); err != nil {
		return err
	}
	var size int32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return err
	}
	// The response starts with the correlation ID and an empty list of tagged fields.
	const header = 5
	if size < header || size > 1<<20 {
		return fmt.Errorf("an answer of %d bytes", size)
	}
	body := make([]byte, size)
	if _, err := io.ReadFull(conn, body); err != nil {
		return err
	}
	return response.ReadFrom(body[header:])
}
