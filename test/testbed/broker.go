package testbed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
)

// nodes is shared by brokers and separate controllers.
type nodes struct {
	// ports has one entry per broker, followed by one per controller.
	ports     []brokerPorts
	clusterID string // KRaft only
	formatted string // path of formattedData, KRaft only
}

// addBrokers creates the brokers without starting them.
func (c *Cluster) addBrokers(ctx context.Context, java string) error {
	jars, err := Fetch(ctx, c.release.jars(), c.spec.Log)
	if err != nil {
		return err
	}
	c.kafkaClasspath = filepath.Join(jars, "*")
	c.java = java
	if c.spec.Meter {
		if err := c.compileMeter(ctx); err != nil {
			return err
		}
	}
	c.nodes.clusterID = newClusterID()
	if c.release.kraft() {
		c.nodes.formatted, err = c.formattedData(ctx)
		if err != nil {
			return err
		}
	}
	for range c.spec.Brokers + c.spec.Controllers {
		c.nodes.ports = append(c.nodes.ports, brokerPorts{c.ports.next(), c.ports.next()})
	}
	for id := range c.spec.Brokers {
		s, listeners, err := c.newBroker(brokerPlan{
			id: id, name: fmt.Sprintf("broker %d", id), subdir: fmt.Sprintf("broker-%d", id),
			nodes: c.nodes.ports,
		})
		if err != nil {
			return fmt.Errorf("testbed: broker %d: %w", id, err)
		}
		c.brokers = append(c.brokers, s)
		for i, l := range c.spec.Listeners {
			c.security.listeners[l.Name] = append(c.security.listeners[l.Name], listeners[i])
		}
	}
	return c.addControllers(java)
}

// brokerPlan describes a broker to create.
type brokerPlan struct {
	id           int
	name, subdir string
	nodes        []brokerPorts // of all nodes, as this broker sees them
}

// newBroker creates a broker without starting it. It also returns the broker's addresses for
// Spec.Listeners.
func (c *Cluster) newBroker(plan brokerPlan) (s *Server, listeners []string, err error) {
	dir := filepath.Join(c.dir, plan.subdir)
	data := filepath.Join(dir, "data")
	if err := os.MkdirAll(data, 0o755); err != nil {
		return nil, nil, err
	}
	own := plan.nodes[plan.id]
	s = &Server{cluster: c, name: plan.name, id: plan.id, addr: loopback(own.client), quorumAddr: loopback(own.controller)}
	s.disks, err = c.newDisks(dir)
	if err != nil {
		return nil, nil, err
	}
	s.zkProxies, err = c.newZooKeeperProxies()
	if err != nil {
		return nil, nil, err
	}
	var properties map[string]string
	if c.release.kraft() {
		formatted := c.nodes.formatted
		if c.spec.Controllers > 0 {
			formatted = ""
		}
		properties = kraftProperties(c.spec, plan.id, plan.nodes, data)
		err = formatKRaft(data, formatted, c.nodes.clusterID, plan.id)
		for _, d := range s.disks {
			err = errors.Join(err, writeMeta(d.path, c.nodes.clusterID, plan.id))
		}
	} else {
		properties = brokerProperties(c.spec, plan.id, own, c.zooKeeperConnect(s.zkProxies), data)
	}
	c.addDisks(properties, s.disks)
	err = errors.Join(err, c.addProxy(s, properties))
	listeners = c.addListeners(properties)
	file := filepath.Join(dir, "server.properties")
	if err := errors.Join(err, writeProperties(file, properties)); err != nil {
		return nil, nil, err
	}
	s.process = c.newProcess(plan.name, plan.subdir, c.brokerCommand(s, file))
	s.canStart = func(ctx context.Context) error { return c.registry.unregistered(ctx, plan.id) }
	s.ready = func(ctx context.Context) error {
		if err := logHasStarted(s.process); err != nil {
			return err
		}
		if err := c.registry.registered(ctx, s); err != nil {
			return err
		}
		return c.watchSession(ctx, s)
	}
	c.setDisk(s)
	return s, listeners, c.setClock(s)
}

// startedLine matches the log line that a broker writes when startup is complete: "[Kafka Server
// 0], started" up to 0.10, "[KafkaServer id=0] started" from 1.0, and "[KafkaRaftServer nodeId=0]
// Kafka Server started" in KRaft mode. The broker registers and listens before that.
var startedLine = regexp.MustCompile(`\[Kafka ?Server (id=)?\d+\],? started|\[KafkaRaftServer nodeId=\d+\] Kafka Server started`)

// logHasStarted searches the log of the current process for startedLine.
func logHasStarted(p *process) error {
	if err := logged(p.log, p.logStart(), startedLine); err != nil {
		return fmt.Errorf("%s has not finished its start: %w", p.name, err)
	}
	return nil
}

// brokerPorts are the ports of one broker. controller is used in KRaft mode only.
type brokerPorts struct{ client, controller int }

// commonProperties returns settings for every release. Releases ignore unknown settings with a
// warning.
func commonProperties(spec Spec, dataDirs string) map[string]string {
	replication := strconv.Itoa(min(3, spec.Brokers))
	return map[string]string{
		"log.dirs":                         dataDirs,
		"num.network.threads":              "2",
		"num.io.threads":                   "2",
		"background.threads":               "2",
		"log.cleaner.dedupe.buffer.size":   "2097152",
		"log.index.size.max.bytes":         "1048576",
		"delete.topic.enable":              "true", // off by default before 1.0
		"auto.leader.rebalance.enable":     "false",
		"controlled.shutdown.enable":       "true",
		"group.initial.rebalance.delay.ms": "0",
		"group.min.session.timeout.ms":     "1000",
		"offsets.commit.timeout.ms":        millis(spec.requestTimeout()),
		// Retry quickly if the controller is still busy.
		"controlled.shutdown.retry.backoff.ms":             "200",
		"offsets.topic.num.partitions":                     "4",
		"offsets.topic.replication.factor":                 replication,
		"transaction.state.log.num.partitions":             "4",
		"transaction.state.log.replication.factor":         replication,
		"transaction.state.log.min.isr":                    "1",
		"share.coordinator.state.topic.num.partitions":     "4",
		"share.coordinator.state.topic.replication.factor": replication,
		"share.coordinator.state.topic.min.isr":            "1",
		// A throttled replica that exceeds its quota pauses for eleven windows.
		"replication.quota.window.size.seconds": "60",
	}
}

// brokerProperties returns server.properties of a broker that uses ZooKeeper.
func brokerProperties(spec Spec, id int, ports brokerPorts, connect, dataDirs string) map[string]string {
	p := commonProperties(spec, dataDirs)
	p["broker.id"] = strconv.Itoa(id)
	p["zookeeper.connect"] = connect
	p["zookeeper.session.timeout.ms"] = millis(spec.SessionTimeout)
	p["zookeeper.connection.timeout.ms"] = millis(defaultTimeout)
	if spec.SessionTimeout >= DefaultSession {
		p["replica.lag.time.max.ms"] = "30000" // This is the default only from Kafka 2.5 on.
	}
	p["listeners"] = "PLAINTEXT://" + loopback(ports.client)
	maps.Copy(p, spec.Properties)
	maps.Copy(p, spec.BrokerProperties[id])
	return p
}
