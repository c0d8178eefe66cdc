package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// zkPorts are the ports of a ZooKeeper server.
type zkPorts struct{ client, peer, election, admin int }

// zooProperties returns the zoo.cfg of the server with the given index.
func zooProperties(spec Spec, index int, ports []zkPorts, dataDir string) map[string]string {
	own := ports[index]
	const tick = 500 * time.Millisecond
	ticks := int(spec.requestTimeout() / tick)
	p := map[string]string{
		"tickTime":          millis(tick),
		"maxSessionTimeout": millis(defaultTimeout),
		"initLimit":         strconv.Itoa(2 * ticks),
		"syncLimit":         strconv.Itoa(ticks),
		"dataDir":           dataDir,
		"clientPort":        strconv.Itoa(own.client),
		"clientPortAddress": "127.0.0.1",
		"maxClientCnxns":    "0",
		// 3.4 ignores both settings.
		"admin.enableServer": strconv.FormatBool(spec.AdminServer),
		"admin.serverPort":   strconv.Itoa(own.admin),
	}
	serverLines(p, spec, index, ports)
	maps.Copy(p, spec.ZooKeeperProperties)
	return p
}

// addZooKeepers creates the ZooKeeper servers without starting them.
func (c *Cluster) addZooKeepers(ctx context.Context, java string) error {
	jars, err := Fetch(ctx, "zookeeper-"+c.spec.ZooKeeper, c.spec.Log)
	if err != nil {
		return err
	}
	ports := make([]zkPorts, c.spec.ZooKeepers+c.spec.Observers)
	for i := range ports {
		ports[i] = zkPorts{c.ports.next(), c.ports.next(), c.ports.next(), c.ports.next()}
	}
	var files []string
	for i := range ports {
		dir := filepath.Join(c.dir, fmt.Sprintf("zookeeper-%d", i+1))
		data := filepath.Join(dir, "data")
		file := filepath.Join(dir, "zoo.cfg")
		properties := zooProperties(c.spec, i, ports, data)
		c.addSecurePort(i, properties)
		err := errors.Join(
			os.MkdirAll(data, 0o755),
			os.WriteFile(filepath.Join(data, "myid"), []byte(strconv.Itoa(i+1)), 0o644),
			writeProperties(file, properties),
		)
		if err != nil {
			return fmt.Errorf("testbed: ZooKeeper server %d: %w", i+1, err)
		}
		files = append(files, file)
	}
	options := append([]string{
		"-Dzookeeper.forceSync=no",
		"-Dzookeeper.preAllocSize=1024", // KB for each transaction log instead of 64 MB
	}, c.spec.ZooKeeperOptions...)
	classpath := filepath.Join(jars, "*")
	if !c.spec.OneJVM {
		for i, file := range files {
			name := fmt.Sprintf("ZooKeeper server %d", i+1)
			argv := javaCommand(java, c.log4j, classpath, options, "org.apache.zookeeper.server.quorum.QuorumPeerMain", file)
			if err := c.addZooKeeper(i, ports[i], c.newProcess(name, fmt.Sprintf("zookeeper-%d", i+1), argv)); err != nil {
				return err
			}
		}
		return nil
	}
	classes, err := ensembleClasses(ctx)
	if err != nil {
		return err
	}
	argv := javaCommand(java, c.log4j, classes+string(filepath.ListSeparator)+classpath, options, "Ensemble", files...)
	ensemble := c.newProcess("the ZooKeeper ensemble", "zookeeper", argv)
	for i := range files {
		if err := c.addZooKeeper(i, ports[i], ensemble); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) addZooKeeper(index int, ports zkPorts, proc *process) error {
	s := &Server{
		cluster: c,
		name:    fmt.Sprintf("ZooKeeper server %d", index+1),
		id:      index + 1,
		addr:    loopback(ports.client),
		process: proc,
	}
	if c.spec.ZooKeeperTLS {
		s.secureAddr = c.security.zookeepers[index]
	}
	if c.spec.AdminServer {
		s.adminAddr = loopback(ports.admin)
	}
	s.ready = func(context.Context) error {
		_, err := zkMode(s.addr)
		return err
	}
	c.zookeepers = append(c.zookeepers, s)
	return c.setClock(s)
}

// zkMode returns a server's mode: "leader", "follower", "observer", or "standalone". It returns an
// error for a server without a quorum. srvr is the only command that every release allows by
// default.
func zkMode(addr string) (string, error) {
	conn, err := net.DialTimeout("tcp", addr, time.Second)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Second))
	if _, err := io.WriteString(conn, "srvr"); err != nil {
		return "", err
	}
	reply, err := io.ReadAll(conn)
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(string(reply)) {
		if mode, ok := strings.CutPrefix(line, "Mode: "); ok {
			return strings.TrimSpace(mode), nil
		}
	}
	return "", fmt.Errorf("%s does not serve: %q", addr, strings.TrimSpace(string(reply)))
}

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// serverLines adds the server list to a zoo.cfg. Observers are last. A single server needs no
// list.
func serverLines(p map[string]string, spec Spec, index int, ports []zkPorts) {
	if len(ports) == 1 {
		return
	}
	voters := len(ports) - spec.Observers
	for i, port := range ports {
		line := fmt.Sprintf("127.0.0.1:%d:%d", port.peer, port.election)
		if i >= voters {
			line += ":observer"
		}
		if spec.ListsClientPorts {
			line += ";" + loopback(port.client)
		}
		p[fmt.Sprintf("server.%d", i+1)] = line
	}
	if index >= voters {
		p["peerType"] = "observer"
	}
}

// SecureAddr returns the ZooKeeper server's TLS address, or "" without Spec.ZooKeeperTLS.
func (s *Server) SecureAddr() string { return s.secureAddr }

// zooKeeperSettings returns the spec's ZooKeeper settings merged with those for TLS, and takes a TLS
// port for each server.
func (c *Cluster) zooKeeperSettings(properties map[string]string) map[string]string {
	for range c.spec.ZooKeepers + c.spec.Observers {
		c.security.zookeepers = append(c.security.zookeepers, loopback(c.ports.next()))
	}
	p := map[string]string{
		"serverCnxnFactory":       "org.apache.zookeeper.server.NettyServerCnxnFactory",
		"ssl.keyStore.type":       "PEM",
		"ssl.keyStore.location":   c.security.pki.serverStore(),
		"ssl.trustStore.type":     "PEM",
		"ssl.trustStore.location": c.security.pki.CAFile,
		"ssl.clientAuth":          "need",
	}
	maps.Copy(p, properties)
	return p
}

// addSecurePort adds a TLS port to a server's settings, if requested by the spec.
func (c *Cluster) addSecurePort(index int, p map[string]string) {
	if c.spec.ZooKeeperTLS {
		host, port, _ := strings.Cut(c.security.zookeepers[index], ":")
		p["secureClientPortAddress"] = host
		p["secureClientPort"] = port
	}
}
