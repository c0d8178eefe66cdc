package testbed

import (
	"cmp"
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// Spec describes a cluster. The zero value is Kafka 0.9.0.1 with two brokers and three ZooKeeper
// 3.4.6 servers.
type Spec struct {
	// Kafka is a release of KafkaReleases. The default is DefaultKafka.
	Kafka string
	// ZooKeeper is a release of ZooKeeperReleases. The default is PairedZooKeeper of the Kafka
	// release. It is ignored in KRaft mode.
	ZooKeeper string
	// ZooKeepers is the number of ZooKeeper servers. The default is 3. A single one runs
	// standalone.
	ZooKeepers int
	// Observers is the number of additional, non-voting ZooKeeper servers. It requires at least
	// two voters.
	Observers int
	// ZooKeeperOptions are additional JVM flags of ZooKeeper servers, such as
	// "-Dreadonlymode.enabled=true".
	ZooKeeperOptions []string
	// Brokers is the number of brokers, with IDs from 0. The default is 2, or 3 in KRaft mode,
	// where brokers are also controllers and need a majority.
	Brokers int
	// KRaft runs Kafka without ZooKeeper, for releases that support both (3.3.2 and 3.9.2). 4.x
	// always does.
	KRaft bool
	// Controllers is the number of separate KRaft controllers, with IDs from 3000. The default is
	// 0: brokers are also controllers.
	Controllers int
	// DynamicQuorum lets voters be added and removed, from Kafka 3.9 on. It requires Controllers.
	DynamicQuorum bool
	// ZooKeeperOnly starts no brokers.
	ZooKeeperOnly bool
	// OneJVM runs all ZooKeeper servers in one JVM. It saves time and memory, but the servers
	// cannot be killed or frozen separately.
	OneJVM bool
	// ListsClientPorts adds the client ports to the ensemble's list of members, from 3.5. They cannot be guessed on one host.
	ListsClientPorts bool
	// AdminServer enables ZooKeeper's AdminServer, from 3.5.
	AdminServer bool
	// Chroot is Kafka's path in ZooKeeper, such as "/kafka". It is created.
	Chroot string
	// SessionTimeout is how long ZooKeeper or the controller waits for a broker. The timeouts of requests and of
	// ZooKeeper's followers follow from it. The default is DefaultSession; see Server.KillAndExpire.
	SessionTimeout time.Duration
	// MemberSessionTimeout is how long a group waits for a member. The default is DefaultSession.
	MemberSessionTimeout time.Duration
	// Properties are additional settings of all brokers and separate controllers. They override
	// the testbed's settings.
	Properties map[string]string
	// BrokerProperties are settings of single brokers, by ID. They override Properties.
	BrokerProperties map[int]map[string]string
	// ZooKeeperProperties are additional settings of all ZooKeeper servers.
	ZooKeeperProperties map[string]string
	// JMX enables Server.Gauges for brokers.
	JMX bool
	// Meter enables Cluster.Loads, in Kafka 3.9 and later.
	Meter bool
	// BrokerOptions are additional JVM flags of brokers.
	BrokerOptions []string
	// Listeners are additional listeners of every broker for clients that authenticate.
	Listeners []Listener
	// Users maps user names to passwords for PLAIN and SCRAM.
	Users map[string]string
	// OAuthClients maps client IDs, which are also the user names, to secrets for OAUTHBEARER.
	OAuthClients map[string]string
	// Authorizer enables ACLs for users of Listeners; see Allow.
	Authorizer bool
	// CertificateLifetime is how long the servers' certificate is valid from the start of the cluster.
	// The default is a day.
	CertificateLifetime time.Duration
	// ZooKeeperTLS adds a TLS port to every ZooKeeper server, from 3.5. Brokers and the testbed
	// keep using the plain port. Clients must present a certificate, unless ZooKeeperProperties
	// has ssl.clientAuth=none.
	ZooKeeperTLS bool
	// ZooKeeperSASL makes brokers log in to ZooKeeper as the user kafka, who alone may change their znodes.
	// It is DIGEST-MD5, with the accounts in Users, or GSSAPI.
	ZooKeeperSASL string
	// Proxies puts a Proxy between clients and every broker; see Cluster.Proxy.
	Proxies bool
	// ZooKeeperProxies puts proxies in front of the ZooKeeper servers, separate ones for clients
	// and for every broker; see Cluster.ZooKeeperProxy and Cluster.BrokerZooKeeperProxies.
	ZooKeeperProxies bool
	// LogDirs is the number of directories in every broker's log.dirs. The default is 1. In KRaft
	// mode, the metadata log is in a separate directory.
	LogDirs int
	// LogDirBytes is the size of every disk, which is then an in-memory file system. It requires
	// root on Linux. The default is 0: no limit. Kafka's internal topics and their indexes need
	// about 16 MiB.
	LogDirBytes int64
	// MovableClocks enables Server.MoveClock. It requires Linux and a C compiler.
	MovableClocks bool
	// HangingDisks enables Server.HangDisk for brokers. It requires Linux and a C compiler, and excludes MovableClocks.
	HangingDisks bool
	// SeparateHosts gives each broker its own network namespace and host name. It requires Isolate, Kafka 3.9 or
	// later, and one separate controller. It excludes Proxies, and Listeners with TLS or Kerberos.
	SeparateHosts bool
	// Log receives progress messages, if not nil.
	Log io.Writer
}

// withDefaults returns the spec with defaults applied, and the Kafka release.
func (s Spec) withDefaults() (Spec, kafkaRelease, error) {
	if s.Kafka == "" {
		s.Kafka = DefaultKafka
	}
	rel, err := findKafka(s.Kafka)
	if err != nil {
		return s, rel, err
	}
	if s.DynamicQuorum && s.Controllers == 0 {
		return s, rel, errors.New("testbed: Spec.DynamicQuorum requires Spec.Controllers")
	}
	if s.KRaft {
		rel.zookeeper = ""
	}
	if s.Brokers == 0 {
		s.Brokers = 2
		if rel.kraft() && s.Controllers == 0 {
			s.Brokers = 3
		}
	}
	if s.ZooKeepers == 0 {
		s.ZooKeepers = 3
	}
	if s.ZooKeeper == "" {
		s.ZooKeeper = rel.zookeeper
	}
	if s.ZooKeeperOnly {
		s.Brokers = 0
	}
	if rel.kraft() {
		s.ZooKeepers = 0
		s.ZooKeeper = ""
		s.Observers = 0
	}
	if s.LogDirs == 0 {
		s.LogDirs = 1
	}
	s.SessionTimeout = cmp.Or(s.SessionTimeout, DefaultSession)
	s.MemberSessionTimeout = cmp.Or(s.MemberSessionTimeout, DefaultSession)
	s.Chroot = strings.TrimRight(s.Chroot, "/")
	return s, rel, nil
}

// writeProperties writes a Java properties file, sorted by key.
func writeProperties(name string, properties map[string]string) error {
	return os.WriteFile(name, []byte(formatProperties(properties)), 0o644)
}

func formatProperties(properties map[string]string) string {
	// Java treats backslashes as escapes, and line breaks as the end of a value.
	escape := strings.NewReplacer(`\`, `\\`, "\n", `\n`)
	var b strings.Builder
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		b.WriteString(key + "=" + escape.Replace(properties[key]) + "\n")
	}
	return b.String()
}
