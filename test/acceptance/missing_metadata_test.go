//go:build cluster && verify

package acceptance

import (
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsReleases_MissingMetadata lets the only broker advertise an address at which the controller cannot reach it.
func TestCollectorsReleases_MissingMetadata(t *testing.T) {
	onReleases(t, testMissingMetadata, "0.9.0.1", "3.9.2")
}

func testMissingMetadata(t *testing.T, kafka string) {
	const diagnosis = "has not received any metadata from the controller"
	hostname, err := os.Hostname()
	must(t, err)
	c := testbed.StartT(t, testbed.Spec{
		Kafka: kafka, Brokers: 1, ZooKeepers: 1,
		BrokerOptions: []string{"-Djdk.net.hosts.file=" + tempFile(t, "127.0.0.1 "+hostname+"\n::1 localhost\n")},
	})
	b := c.Broker(0)
	p := start(t, pollFlags("--zookeeper.servers="+c.ZooKeeperConnect())...)
	p.waitForPolls(5)
	p.waitForVerdict("healthy")
	if strings.Contains(p.log.String(), diagnosis) {
		t.Error("a cluster without topics lacks metadata")
	}

	_, port, err := net.SplitHostPort(b.Addr())
	must(t, err)
	listeners := fmt.Sprintf(`
listeners=PLAINTEXT://%[1]s,INTERNAL://127.0.0.1:0
advertised.listeners=PLAINTEXT://%[1]s,INTERNAL://broker.invalid:9092
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT
inter.broker.listener.name=INTERNAL
`, b.Addr())
	// This release has one listener per protocol. The hosts file leads only the controller to the wrong address.
	if kafka == "0.9.0.1" {
		listeners = "advertised.listeners=PLAINTEXT://localhost:" + port
	}
	properties, err := os.ReadFile(b.PropertiesFile())
	must(t, err)
	must(t, os.WriteFile(b.PropertiesFile(), append(properties, listeners...), 0o644))
	must(t, b.Restart(t.Context()))
	p.waitForVerdict("healthy", diagnosis)
	p.waitForPolls(50)
	p.waitForVerdict("critical", diagnosis)
	for _, flag := range []string{"--zookeeper.servers=" + c.ZooKeeperConnect(), "--kafka.brokers=" + b.Addr()} {
		code, out, _ := run(t, "check", flag)
		t.Log(out)
		if code == 0 || !strings.Contains(out, diagnosis) {
			t.Errorf("check %s exits with %d, and says %q", flag, code, out)
		}
	}
}
