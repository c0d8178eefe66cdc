package self

import (
	"errors"
	"fmt"

	"github.com/evenkeel/evenkeel/alerts/problems/detect"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
	"github.com/evenkeel/evenkeel/internal/zookeeper"
)

func showsZooKeeperNote(s *cluster.Snapshot) bool {
	return s.UnseenZooKeeper != nil && !s.UnseenZooKeeper.HidesNote
}

// checkUnmonitoredZooKeeper adds a note that says why ZooKeeper was not found, and what evenkeel cannot see without it.
func checkUnmonitoredZooKeeper(d *detect.Detector) {
	s := d.Snapshot
	if !showsZooKeeperNote(s) {
		return
	}
	u := s.UnseenZooKeeper
	reason, step := explainObstacle(d, u)
	p := detect.Finding{
		Severity: cluster.SeverityInfo, Visibility: true,
		Text:    "ZooKeeper is not monitored",
		Reason:  reason,
		Effects: []cluster.Effect{{Text: "evenkeel can miss an outage of ZooKeeper, failed or slow servers, and short ISR shrinks"}},
		Advice:  advice.Join(step, advice.Or(advice.Do("hide note", "To turn this note off, use --kafka.hide-zookeeper-note."))),
	}
	if s.Unconfirmed && cluster.ControllerDenial(s) == nil {
		p.Effects = append(p.Effects, cluster.Effect{Text: "it would not notice if this cluster lost its controller"})
	}
	if cluster.CannotConfirm(s) {
		p.Effects = append(p.Effects, cannotAct)
	}
	p.SetCause("", u.Obstacle)
	d.AddFinding(p)
}

func explainObstacle(d *detect.Detector, u *cluster.UnseenZooKeeper) (reason string, step advice.Advice) {
	const id = "set ZooKeeper servers"
	setServers := advice.Do(id, "Start evenkeel with --zookeeper.servers=HOST:PORT,... as in the brokers' zookeeper.connect, "+
		"or set zookeeper.servers in its configuration.")
	switch status := zookeeper.Reason(u.Obstacle); {
	case u.Obstacle == nil:
		return "this cluster uses ZooKeeper, and zookeeper.servers is not set", setServers
	case u.Connect == "" && kafka.IsUnauthorized(u.Obstacle):
		return "evenkeel cannot read the brokers' zookeeper.connect, because its user lacks " + describeBrokerConfigs.String(),
			advice.Join(grant(d, describeBrokerConfigs), advice.Or(setServers))
	case u.Connect == "":
		return "evenkeel cannot read the brokers' zookeeper.connect", setServers
	case errors.Is(u.Obstacle, cluster.ErrForeignServer):
		return "from evenkeel's host, the brokers' zookeeper.connect (" + u.Connect + ") leads to another Kafka cluster, or to none",
			advice.Do(id, "Set zookeeper.servers to addresses that lead to this cluster's ZooKeeper.")
	case errors.Is(u.Obstacle, cluster.ErrOtherAddresses):
		return "in ZooKeeper, " + cluster.ErrOtherAddresses.Error(),
			advice.Do(id, "If evenkeel can reach a registered listener of the brokers, name it in kafka.listener, and set zookeeper.servers to %s.", u.Connect)
	case status == cluster.ReasonPermission:
		return "ZooKeeper requires authentication",
			advice.Do(id, "Set zookeeper.servers to %s, and add the credentials: see docs/connecting.md.", u.Connect)
	case status == string(cluster.ServerTLSError):
		return "ZooKeeper requires TLS", advice.Do(id, "Set zookeeper.servers to %s, and add zookeeper.tls.", u.Connect)
	default:
		return "no server in the brokers' zookeeper.connect responds to evenkeel",
			advice.Do(id, "Check that these servers are running, and let evenkeel connect to them. If they need other addresses, TLS or credentials, "+
				"adapt --zookeeper.servers=%s, or set zookeeper.servers in its configuration.", u.Connect)
	}
}

// checkUnreadConfigs adds a note while evenkeel reads no topic configs, in order to protect the brokers.
func checkUnreadConfigs(d *detect.Detector) {
	s := d.Snapshot
	if s.UnseenZooKeeper == nil {
		return
	}
	p := cluster.Problem{Severity: cluster.SeverityInfo, Visibility: true}
	switch reads := s.UnseenZooKeeper.Configs; {
	case reads.IsLost():
		p.Text = "evenkeel has stopped reading topic configs"
		p.Reason = fmt.Sprintf("a request from %s was never answered, and each further one would block a thread of a broker if ZooKeeper is down",
			humanize.InUTC(reads.Since))
		p.Effects = []cluster.Effect{{Text: "evenkeel misses config changes, and elects no leaders automatically, until a leader, an ISR or a topic changes"}}
		p.Advice = advice.Join(
			advice.Do("check ZooKeeper", "Check that ZooKeeper has a quorum."),
			advice.Do("reset unanswered requests", "If it has, delete %s in evenkeel's state directory, or restart evenkeel if it has none.", blocked.FileName),
		)
	case reads.IsSkipped && s.Summary != nil && len(s.Summary.UnderReplicated) > 0:
		p.Text = "This command has not checked whether partitions reject writes"
		p.Reason = "it cannot see ZooKeeper, and a request for min.insync.replicas would block a thread of a broker if ZooKeeper is down"
		p.Advice = advice.Do("ask an instance", "Ask a running evenkeel with --url, or set zookeeper.servers.")
	default:
		return
	}
	d.Add(p)
}
