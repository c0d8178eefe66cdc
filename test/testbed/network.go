package testbed

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const (
	// isolatedEnv is set for a test that Isolate has started.
	isolatedEnv = "EVENKEEL_TESTBED_ISOLATED"
	// bridgeIP is where brokers on separate hosts reach the test and the controller.
	bridgeIP = "10.77.0.1"
	// All brokers on separate hosts have the same port, so that a stale name leads to another one.
	hostPort       = "9092"
	controllerAddr = bridgeIP + ":9093"
)

// Isolate runs a top-level test in another process, with its own network, mount and PID namespaces. They have no route
// to the outside, so the jars must be cached. It skips the test if the namespaces cannot be created.
func Isolate(t *testing.T, test func(*testing.T)) {
	t.Helper()
	if os.Getenv(isolatedEnv) != "" && os.Getpid() == 1 {
		if err := script(t.Context(), "ip link set lo up"); err != nil {
			t.Fatal(err)
		}
		test(t)
		return
	}
	const features = "ip link add br0 type bridge && ip link add type veth && nft add table inet testbed"
	args := []string{"--net", "--pid", "--mount-proc", "--kill-child"}
	if err := run(t.Context(), "unshare", append(args, "sh", "-c", features)...); err != nil {
		t.Skipf("needs root on Linux, iproute2 and nftables for network namespaces: %v", err)
	}
	args = append(args, os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.skip" {
			args = append(args, "-"+f.Name+"="+f.Value.String())
		}
	})
	cmd := exec.Command("unshare", args...)
	cmd.Env = append(os.Environ(), isolatedEnv+"=1")
	cmd.Stdout = t.Output()
	cmd.Stderr = cmd.Stdout
	if err := spawn(cmd); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}
}

// host returns the name of a broker's host and network namespace.
func (s *Server) host() string { return fmt.Sprintf("k%d.test", s.id) }

func script(ctx context.Context, format string, args ...any) error {
	return run(ctx, "sh", "-ec", fmt.Sprintf(format, args...))
}

// separateHosts moves each broker to a network namespace on a bridge, before any node has started.
func (c *Cluster) separateHosts(ctx context.Context) error {
	if os.Getenv(isolatedEnv) == "" || os.Getpid() != 1 || len(c.controllers) != 1 {
		return errors.New("testbed: Spec.SeparateHosts requires Isolate and one separate controller")
	}
	err := script(ctx, `mount -t tmpfs none /run
		touch /run/hosts
		mount --bind /run/hosts /etc/hosts
		ip link add br0 address 02:77:00:00:00:01 up type bridge
		ip addr add %s/24 dev br0`, bridgeIP)
	if err != nil {
		return err
	}
	controller := c.controllers[0]
	controller.quorumAddr = controllerAddr
	controller.addr = controllerAddr
	if err := controller.listenAt("CONTROLLER://" + controllerAddr); err != nil {
		return err
	}
	for _, s := range c.brokers {
		s.ip = fmt.Sprintf("10.77.0.%d", 10+s.id)
		s.wrapper = []string{"ip", "netns", "exec", s.host()}
		s.env = append(s.env, "JDK_JAVA_OPTIONS=-Dsun.net.inetaddr.ttl=0 -Djdk.net.hosts.file="+c.brokerHostsFile())
		err := script(ctx, `ip netns add %[1]s
			ip link add %[1]s up master br0 type veth peer name eth0 netns %[1]s
			ip -n %[1]s link set lo up
			ip -n %[1]s link set eth0 up
			ip -n %[1]s addr add %[2]s/24 dev eth0`, s.host(), s.ip)
		if err := errors.Join(err, s.listenAt(c.moveListeners(s))); err != nil {
			return err
		}
	}
	return errors.Join(c.writeHosts(c.brokerHostsFile()), c.PublishNames())
}

// moveListeners gives the listeners of a broker addresses on its host, and returns them as the listeners setting.
func (c *Cluster) moveListeners(s *Server) string {
	s.addr = s.host() + ":" + hostPort
	listeners := "PLAINTEXT://" + s.addr
	for name, addrs := range c.security.listeners {
		addrs[s.id] = strings.Replace(addrs[s.id], "127.0.0.1", s.host(), 1)
		listeners += "," + name + "://" + addrs[s.id]
	}
	return listeners
}

// listenAt overrides the loopback addresses in a node's configuration.
func (s *Server) listenAt(listeners string) error {
	properties, err := os.ReadFile(s.PropertiesFile())
	if err != nil {
		return err
	}
	overrides := formatProperties(map[string]string{
		"listeners":                listeners,
		"advertised.listeners":     listeners,
		"controller.quorum.voters": fmt.Sprintf("%d@%s", firstController, controllerAddr),
	})
	return os.WriteFile(s.PropertiesFile(), append(properties, overrides...), 0o644)
}

func (c *Cluster) brokerHostsFile() string { return filepath.Join(c.dir, "hosts") }

func (c *Cluster) writeHosts(file string) error {
	own, err := os.Hostname()
	if err != nil {
		return err
	}
	hosts := fmt.Appendln(nil, "127.0.0.1 localhost", own)
	for _, s := range c.brokers {
		hosts = fmt.Appendln(hosts, s.ip, s.host())
	}
	return os.WriteFile(file, hosts, 0o644)
}

// PublishNames gives clients the brokers' current IP addresses. Go programs notice within 5 s. It requires
// Spec.SeparateHosts.
func (c *Cluster) PublishNames() error { return c.writeHosts("/run/hosts") }

// SwapIPs restarts two brokers with each other's IP address. Clients resolve the old addresses until PublishNames. It
// requires Spec.SeparateHosts.
func (c *Cluster) SwapIPs(ctx context.Context, a, b *Server) error {
	if err := errors.Join(a.Terminate(ctx), b.Terminate(ctx)); err != nil {
		return err
	}
	a.ip, b.ip = b.ip, a.ip
	const move = "ip -n %[1]s -4 addr flush dev eth0; ip -n %[1]s addr add %[2]s/24 dev eth0"
	err := errors.Join(
		script(ctx, move, a.host(), a.ip),
		script(ctx, move, b.host(), b.ip),
		script(ctx, "ip neigh flush dev br0; ip -all netns exec ip neigh flush dev eth0"),
		c.writeHosts(c.brokerHostsFile()),
	)
	if err != nil {
		return err
	}
	return launch(ctx, []*Server{a, b})
}

// CutFollowers drops the packets that other brokers send to this broker's listener, until repair is called. It requires
// Spec.SeparateHosts.
func (s *Server) CutFollowers(ctx context.Context) (repair func() error, err error) {
	const rules = "add table inet cut; add chain inet cut input { type filter hook input priority 0; }; " +
		"add rule inet cut input iif eth0 ip saddr != " + bridgeIP + " tcp dport " + hostPort + " drop"
	nft := func(command string) error { return run(ctx, "ip", "netns", "exec", s.host(), "nft", command) }
	return func() error { return nft("delete table inet cut") }, nft(rules)
}
