package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/panics"
)

const (
	// serverTimeout is the time for all requests to a server in one poll.
	serverTimeout = 3 * time.Second
	// mntrPause is how long mntr is not sent to a server that does not allow it, which is the default
	// since 3.5. Servers log each attempt.
	mntrPause = 10 * time.Minute
	// maxSyncLimit is how long the other servers may take to notice a hung one. That is syncLimit times tickTime, and
	// usually 10 seconds.
	maxSyncLimit = 2 * time.Minute
)

// EnsembleOptions are the options of an Ensemble. The zero value is valid.
type EnsembleOptions struct {
	Dial DialFunc // nil for plain TCP
	// AdminPort is the port of the AdminServer, which is queried with plain HTTP if mntr is
	// not allowed. It is not used for hosts with several servers. 0 disables it.
	AdminPort int
	// Discovery has further servers to query. It may be nil.
	Discovery *Discovery
}

// Ensemble queries the configured and the discovered ZooKeeper servers.
type Ensemble struct {
	opts       EnsembleOptions
	configured []string

	mu      sync.Mutex // held by Read
	servers []*server
}

// NewEnsemble returns an ensemble of the servers, given as host:port. It does not connect.
func NewEnsemble(servers []string, opts EnsembleOptions) *Ensemble {
	if opts.Dial == nil {
		opts.Dial = defaultDial
	}
	e := &Ensemble{opts: opts, configured: servers}
	e.setServers(servers)
	return e
}

// setServers sets the servers to query, and keeps what is known about those that stay.
func (e *Ensemble) setServers(names []string) {
	before := e.servers
	e.servers = nil
	onHost := make(map[string]int)
	for _, name := range names {
		s := &server{name: name, added: time.Now()}
		if i := slices.IndexFunc(before, func(s *server) bool { return s.name == name }); i >= 0 {
			s = before[i]
			before = slices.Delete(before, i, i+1)
		}
		s.host, _, _ = net.SplitHostPort(name) // without a port, queries fail anyway
		onHost[s.host]++
		e.servers = append(e.servers, s)
	}
	for _, s := range e.servers {
		if onHost[s.host] > 1 {
			s.host = "" // the AdminServer may belong to any of them
		}
	}
}

// Read queries all servers concurrently. It returns the configured ones first, with a fault
// for each that failed, by the context's deadline and within three seconds. The caller owns
// the result. It is safe for concurrent use.
func (e *Ensemble) Read(ctx context.Context) (*cluster.Ensemble, []cluster.Fault) {
	e.mu.Lock()
	defer e.mu.Unlock()
	known := e.opts.Discovery.Known()
	e.setServers(slices.Concat(e.configured, known.Discovered()))
	out := &cluster.Ensemble{Servers: make([]cluster.Server, len(e.servers))}
	errs := make([]error, len(e.servers))
	var wg sync.WaitGroup
	for i, s := range e.servers {
		wg.Go(func() {
			out.Servers[i], errs[i] = s.read(ctx, e.opts)
			if errors.Is(errs[i], panics.Err) {
				out.Servers[i] = s.failed("", errs[i])
			}
			dropServerStats(&out.Servers[i])
			s.followSilence(&out.Servers[i])
			out.Servers[i].Member = known.Members[s.name]
			out.Servers[i].Discovered = i >= len(e.configured)
		})
	}
	wg.Wait()
	if i, found := e.findSilentLeader(out); found {
		out.Servers[i].Mode = cluster.ModeLeader
		out.Servers[i].Status = cluster.ServerOK
		out.Servers[i].Err = nil
		errs[i] = nil
	}
	var faults []cluster.Fault
	for i, err := range errs {
		if err != nil {
			faults = append(faults, cluster.Fault{Target: "ZooKeeper server " + e.servers[i].name, Reason: Reason(err), Err: err})
		}
	}
	return out, faults
}

// server is a server and what is known from earlier polls.
type server struct {
	name string
	host string // for the AdminServer; "" if it must not be queried

	mntrAfter  time.Time          // when to send mntr again, which was not allowed
	adminAfter time.Time          // when to query an AdminServer again that failed
	mode       cluster.ServerMode // of the last response

	last         cluster.Server // last response with a mode, or that it does not serve
	shared       bool           // the address belongs to several servers
	silentLeader bool           // see findSilentLeader

	// wasVoting is true if the server was a leader or a follower in the last poll.
	wasVoting bool
	// failedAt is when a poll first found such a server unreachable.
	failedAt time.Time
	// added is when evenkeel began to query the server.
	added time.Time
}

// followSilence sets HasJustFailed and MayHaveJustFailed.
func (s *server) followSilence(server *cluster.Server) {
	if server.Mode == cluster.ModeUnreachable {
		if s.wasVoting {
			s.failedAt = time.Now()
		}
		server.HasJustFailed = time.Since(s.failedAt) < maxSyncLimit
		server.MayHaveJustFailed = s.last.Mode == "" && time.Since(s.added) < maxSyncLimit
	}
	s.wasVoting = server.Mode == cluster.ModeLeader || server.Mode == cluster.ModeFollower
}

// read queries the mode and the statistics. The error may only concern the statistics.
func (s *server) read(ctx context.Context, opts EnsembleOptions) (_ cluster.Server, err error) {
	defer panics.Recover(&err)
	ctx, cancel := context.WithTimeout(ctx, serverTimeout)
	defer cancel()

	server := s.queryFirst(ctx, opts.Dial)
	if s.observe(server) {
		server = s.queryShared(ctx, opts.Dial, server)
	}
	if server.Err != nil && server.Status != cluster.ServerNotAllowed {
		return server, server.Err
	}
	if time.Now().After(s.mntrAfter) {
		err := s.mntr(ctx, opts, &server)
		if !errors.Is(err, errNotAllowed) {
			return server, err
		}
		s.mntrAfter = time.Now().Add(mntrPause)
	}
	s.admin(ctx, opts, &server)
	return server, server.Err
}

// admin adds the statistics of the AdminServer, if it is available, and the mode if no command
// reports it.
func (s *server) admin(ctx context.Context, opts EnsembleOptions, server *cluster.Server) {
	if opts.AdminPort == 0 || s.host == "" || time.Now().Before(s.adminAfter) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	// The IP address that has just answered needs no lookup, which may take longer than adminTimeout.
	ip, _, _ := net.SplitHostPort(server.Address)
	reported, err := requestMonitor(ctx, cmp.Or(ip, s.host), opts.AdminPort, server.Version)
	if err != nil {
		s.adminAfter = time.Now().Add(adminPause)
		return
	}
	if server.Status == cluster.ServerNotAllowed && reported.mode != "" {
		server.Mode = reported.mode
		server.Status = cluster.ServerOK
		server.Err = nil
		server.Version = reported.version
		server.Stats = map[string]float64{}
	}
	if server.Err == nil {
		addStats(server, reported.stats)
	}
}

// modeCommands are the commands that report the mode, in the order in which they are tried. By
// default, servers allow all (up to 3.4) or only the first one (since 3.5).
var modeCommands = []string{"srvr", "mntr", "stat"}

// query requests the mode and basic statistics with the first command that the server allows.
func (s *server) query(ctx context.Context, dial DialFunc) (server cluster.Server) {
	for _, command := range modeCommands {
		server = s.send(ctx, dial, command)
		if server.Status != cluster.ServerNotAllowed {
			break
		}
	}
	return server
}

// send sends a command that reports the mode.
func (s *server) send(ctx context.Context, dial DialFunc, command string) cluster.Server {
	reply, address, err := sendCommand(ctx, dial, s.name, command)
	var reported status
	if err == nil {
		reported, err = parseStatus(command, reply)
	}
	if err != nil {
		return s.failed(address, fmt.Errorf("%s: %w", command, err))
	}
	return cluster.Server{
		Name:    s.name,
		Address: address,
		Mode:    reported.mode,
		Status:  cluster.ServerOK,
		Version: reported.version,
		Stats:   reported.stats,
		Zxid:    reported.zxid,
	}
}

// failed returns the state of a server that did not report its mode.
func (s *server) failed(address string, err error) cluster.Server {
	server := cluster.Server{Name: s.name, Address: address, Mode: cluster.ModeUnreachable}
	server.Status = cluster.ServerStatus(Reason(err))
	if server.Status == cluster.ReasonLocal || server.Status == cluster.ReasonPanic {
		server.Status = cluster.ServerUnknown
	}
	server.Err = fmt.Errorf("query ZooKeeper server %s: %w", s.name, err)
	switch server.Status {
	case cluster.ServerNotServing:
		server.Mode = cluster.ModeNotServing
	case cluster.ServerNotAllowed, cluster.ServerBadReply, cluster.ServerUnknown:
		server.Mode = cluster.ModeUnknown
	}
	return server
}

// mntr adds further statistics.
func (s *server) mntr(ctx context.Context, opts EnsembleOptions, server *cluster.Server) error {
	reply, _, err := sendCommand(ctx, opts.Dial, s.name, "mntr")
	var reported status
	if err == nil {
		reported, err = parseMntr(reply)
	}
	if err != nil {
		return fmt.Errorf("query ZooKeeper server %s (mntr): %w", s.name, err)
	}
	addStats(server, reported.stats)
	return nil
}

// findSilentLeader returns the index of a leader that serves no clients (leaderServes=no). It
// answers like a server without a quorum, but the others follow: the only one of at least three
// servers that does not is the leader. If another server fails later, it stays the leader until
// another one is elected.
func (e *Ensemble) findSilentLeader(out *cluster.Ensemble) (leader int, found bool) {
	var candidates []int
	followers := 0
	hasLeader := false
	unclear := false
	for i := range out.Servers {
		switch out.Servers[i].Mode {
		case cluster.ModeLeader, cluster.ModeStandalone, cluster.ModeShared:
			hasLeader = true
		case cluster.ModeFollower:
			followers++
		case cluster.ModeObserver:
		case cluster.ModeNotServing:
			candidates = append(candidates, i)
		default:
			unclear = true
		}
	}
	voters, known := out.Voters()
	certain := followers >= 2 && len(candidates) == 1 && !unclear && (!known || voters == followers+1)
	for i, s := range e.servers {
		s.silentLeader = !hasLeader && followers > 0 && slices.Contains(candidates, i) && (certain || s.silentLeader)
		if s.silentLeader {
			leader = i
			found = true
		}
	}
	return leader, found
}
