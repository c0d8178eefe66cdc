package cluster

import (
	"errors"
	"slices"

	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// ServerMode is the mode of a ZooKeeper server.
type ServerMode string

// The modes of a ZooKeeper server. ModeShared is that of an address that leads to several
// servers, at least one of which serves. The last three are used for servers that report no mode.
const (
	ModeLeader      ServerMode = "leader"
	ModeFollower    ServerMode = "follower"
	ModeObserver    ServerMode = "observer"
	ModeStandalone  ServerMode = "standalone"
	ModeReadOnly    ServerMode = "read_only"
	ModeShared      ServerMode = "shared"
	ModeNotServing  ServerMode = "not_serving"
	ModeUnreachable ServerMode = "unreachable"
	ModeUnknown     ServerMode = "unknown"
)

// ServerModes lists all modes in display order.
var ServerModes = []ServerMode{
	ModeLeader, ModeFollower, ModeObserver, ModeStandalone, ModeReadOnly, ModeShared,
	ModeNotServing, ModeUnreachable, ModeUnknown,
}

// Serving reports whether a server in this mode serves reads and writes.
func (m ServerMode) Serving() bool {
	return slices.Contains([]ServerMode{ModeLeader, ModeFollower, ModeObserver, ModeStandalone, ModeShared}, m)
}

// ServerStatus is the result of querying a ZooKeeper server.
type ServerStatus string

// The states of a ZooKeeper server.
const (
	ServerOK           ServerStatus = "ok"
	ServerRefused      ServerStatus = "refused"
	ServerTimeout      ServerStatus = "timeout"
	ServerUnresolvable ServerStatus = "unresolvable"
	ServerTLSError     ServerStatus = "tls_error"
	ServerNotAllowed   ServerStatus = "not_allowed" // the server's whitelist does not contain srvr
	ServerNotServing   ServerStatus = "not_serving" // running, but not part of a quorum
	ServerBadReply     ServerStatus = "bad_reply"
	ServerUnknown      ServerStatus = "unknown" // evenkeel could not query the server
)

// ServerStatuses lists all states in display order.
var ServerStatuses = []ServerStatus{
	ServerOK, ServerRefused, ServerTimeout, ServerUnresolvable, ServerTLSError,
	ServerNotAllowed, ServerNotServing, ServerBadReply, ServerUnknown,
}

// Server is a configured or discovered ZooKeeper server as read by one poll.
type Server struct {
	Name    string // host:port; value of the zk_server label
	Address string // IP:port that responded; may be empty
	Mode    ServerMode
	Status  ServerStatus
	Version string             // may be empty
	Stats   map[string]float64 // by their names in mntr; no release reports all of them
	Err     error              // nil if Status is ServerOK
	Shared  bool               // the address leads to several servers
	// Zxid is the ID of the last transaction that the server has applied. It is 0 if unknown.
	Zxid uint64
	// Member is the ID of the member that has answered at this address. It is empty if that was not asked.
	Member     string
	Discovered bool // it is not configured
	// HasJustFailed is true if a leader or follower has fallen silent so recently that the others may not have noticed.
	HasJustFailed bool
	// MayHaveJustFailed is true if the server has never answered, and evenkeel has only just begun to query it.
	MayHaveJustFailed bool
}

// ErrNoCluster is the error if ZooKeeper has none of Kafka's data.
var ErrNoCluster = errors.New("no Kafka cluster is registered")

// These errors say why a server in the brokers' zookeeper.connect is not monitored, although it has answered.
var (
	ErrForeignServer  = errors.New("the server holds another Kafka cluster, or none")
	ErrOtherAddresses = errors.New("the brokers have registered other addresses or protocols than those that evenkeel uses")
)

// Epoch is the upper half of the zxid, and rises with each leader election. It is 0 if unknown.
func (s *Server) Epoch() int64 { return int64(s.Zxid >> 32) }

// Up reports whether the server sent any valid response.
func (s *Server) Up() bool {
	return s.Status == ServerOK || s.Status == ServerNotServing || s.Status == ServerNotAllowed
}

// Ensemble is the set of ZooKeeper servers: the configured ones in their order, and then the discovered ones.
type Ensemble struct {
	Chroot  string // of Kafka, such as /kafka; "" for the root
	Servers []Server
	Members []Member // from /zookeeper/config (ZooKeeper 3.5 and later); nil if unknown
	// Served is true if a server answered a request in a session. Without a quorum, servers
	// grant none.
	Served bool
	// Stuck is true if a server that says that it serves did not answer what takes the leader, such
	// as to grant a session, and no server has done so since.
	Stuck bool
	// Optional is true if all brokers have migrated to KRaft, so that ZooKeeper may be stopped.
	// Without a quorum, nothing else is known about the ensemble then.
	Optional bool
	// IsFound is true if the servers are those in a broker's zookeeper.connect, because none are configured.
	IsFound bool
}

// ServingVoters returns the number of serving leaders, followers and standalone servers that have
// a vote. A server that is configured with two addresses is counted once. The number is unknown
// unless the leader reports it, or all voters are configured and allow srvr.
func (e *Ensemble) ServingVoters() (n int, known bool) {
	if e.Retired() {
		return 0, false
	}
	n, known = e.countedByLeader()
	if known {
		return n, true
	}
	return e.countVoters(), !e.HasMode(ModeUnknown) && !e.incomplete()
}

// countedByLeader returns how many voters are in sync according to the leader, itself included.
// It is unknown if the leader counts servers without a vote as well: those with weight 0, and
// before ZooKeeper 3.6 also those that were removed from the ensemble.
func (e *Ensemble) countedByLeader() (n int, known bool) {
	voters, votersKnown := e.Voters()
	for i := range e.Servers {
		s := &e.Servers[i]
		synced, reported := s.Stats["zk_synced_followers"]
		if s.Mode == ModeLeader && reported && (!votersKnown || int(s.Stats["zk_quorum_size"]) == voters) {
			n = 1 + int(synced-s.Stats["zk_synced_non_voting_followers"])
			// The leader counts a hung follower until syncLimit expires.
			return min(n, max(n, e.ExpectedVoters())-e.countJustFailed()), true
		}
	}
	return 0, false
}

func (e *Ensemble) countJustFailed() int {
	return lists.Count(e.Servers, func(s Server) bool {
		// evenkeel's session is younger than such a silence, and it takes a quorum to grant one.
		mayHaveFailed := s.MayHaveJustFailed && !e.Served
		hasFailed := s.HasJustFailed || mayHaveFailed
		return hasFailed && !e.HasNoVote(&s)
	})
}

// AbsentVoters returns the number of servers that may have a vote, and are known not to serve.
func (e *Ensemble) AbsentVoters() int {
	return lists.Count(e.Servers, func(s Server) bool {
		isAbsent := !s.Mode.Serving() && s.Mode != ModeUnknown
		return isAbsent && !e.HasNoVote(&s) && !e.HasLeft(&s)
	})
}

// MayHaveLostQuorum reports whether some servers are still serving although the ensemble has just lost its majority, as
// far as evenkeel can see. Until syncLimit expires, they keep their modes and even answer in a session.
func (e *Ensemble) MayHaveLostQuorum() bool {
	if !e.anyServes() || e.Stuck {
		return false
	}
	return e.countJustFailed() > 0 && 2*e.AbsentVoters() >= e.ExpectedVoters()
}

// Retired reports whether ZooKeeper has no quorum and need not have one.
func (e *Ensemble) Retired() bool {
	quorum, _ := e.HasQuorum()
	return e.Optional && !quorum
}

// incomplete reports whether there are voters that are not configured, or are behind a shared
// address.
func (e *Ensemble) incomplete() bool {
	if e.HasMode(ModeShared) {
		return true
	}
	if voters, known := e.Voters(); known {
		possibleVoters := slices.DeleteFunc(slices.Clone(e.Servers), func(s Server) bool { return s.Mode == ModeObserver || e.IsOutdated(&s) })
		return len(possibleVoters) < voters
	}
	// Servers only serve with a leader, and a leader only with followers.
	withoutLeader := e.anyServes() && !e.HasMode(ModeUnreachable, ModeUnknown, ModeLeader, ModeStandalone)
	onlyLeader := len(e.Servers) == 1 && e.Servers[0].Mode == ModeLeader
	return withoutLeader || onlyLeader
}

// HasMode reports whether any server is in one of the modes.
func (e *Ensemble) HasMode(modes ...ServerMode) bool {
	return slices.ContainsFunc(e.Servers, func(s Server) bool { return slices.Contains(modes, s.Mode) })
}

func (e *Ensemble) anyServes() bool {
	return slices.ContainsFunc(e.Servers, func(s Server) bool { return s.Mode.Serving() })
}

// IsLeader reports whether a server leads an ensemble, or runs alone.
func (s *Server) IsLeader() bool { return s.Mode == ModeLeader || s.Mode == ModeStandalone }

// Leaders returns the number of leaders and standalone servers. Other servers only serve while
// there is a leader, which may not be configured. The number is unknown if there seems to be
// none, but a server did not report its mode or is not configured.
func (e *Ensemble) Leaders() (n int, known bool) {
	n = e.countServers((*Server).IsLeader)
	if quorum, _ := e.HasQuorum(); quorum || n > 0 {
		return max(n, 1), true
	}
	return 0, !e.HasMode(ModeUnreachable, ModeUnknown) && !e.Retired() && !e.incomplete()
}

// HasQuorum returns whether any server is part of a serving quorum. What a session experiences
// counts more than what servers say. It is unknown if no server reports its mode, if most voters have just
// fallen silent, or if voters that are not configured may form a quorum.
func (e *Ensemble) HasQuorum() (quorum, known bool) {
	if e.MayHaveLostQuorum() {
		return false, false
	}
	if e.Served {
		return true, true
	}
	if e.CommitsNothing() {
		return false, !e.Optional
	}
	if e.anyServes() {
		return true, true
	}
	notServing := lists.Count(e.Servers, func(s Server) bool { return s.Mode == ModeNotServing || s.Mode == ModeReadOnly })
	shared := slices.ContainsFunc(e.Servers, func(s Server) bool { return s.Shared })
	voters, _ := e.Voters()
	othersMayServe := !shared && len(e.Servers) < voters && voters-notServing > voters/2
	return false, notServing > 0 && !othersMayServe && !e.Optional
}

// CommitsNothing reports whether servers say that they serve, but the leader does not answer.
func (e *Ensemble) CommitsNothing() bool {
	return e.Stuck && e.anyServes()
}

// Voters returns the number of voting members, from the ensemble's configuration or from
// zk_quorum_size (ZooKeeper 3.6 and later).
func (e *Ensemble) Voters() (n int, known bool) {
	n = lists.Count(e.Members, Member.IsVoting)
	if n > 0 {
		return n, true
	}
	for i := range e.Servers {
		if v, ok := e.Servers[i].Stats["zk_quorum_size"]; ok && v > 0 {
			return int(v), true
		}
	}
	return 0, false
}

// ExpectedVoters returns the number of voting members. If the ensemble does not report it, all
// configured servers that are no observers count.
func (e *Ensemble) ExpectedVoters() int {
	if n, known := e.Voters(); known {
		return n
	}
	return len(e.Servers) - e.countServers(func(s *Server) bool { return s.Mode == ModeObserver })
}

func (e *Ensemble) countServers(want func(*Server) bool) int {
	seen := make(map[string]bool, len(e.Servers))
	for i := range e.Servers {
		if want(&e.Servers[i]) {
			seen[e.Servers[i].Address] = true
		}
	}
	return len(seen)
}
