package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// configPath contains the dynamic configuration from ZooKeeper 3.5. It is outside any chroot.
const configPath = "/zookeeper/config"

// Stuck is the error of a server that accepts clients, but does not answer requests that take the
// leader: to grant a session, and sync.
type Stuck struct {
	Server string
	err    error
}

func (e *Stuck) Error() string { return fmt.Sprintf("ZooKeeper server %s: %v", e.Server, e.err) }

func (e *Stuck) Unwrap() error { return e.err }

// Members returns the members of the ensemble, or nil if they are not available: before
// ZooKeeper 3.5, for a single server, or without permission. The error is Stuck if there was time
// for an answer.
func (s *Session) Members(ctx context.Context) ([]cluster.Member, error) {
	started := time.Now()
	data, err := call(ctx, s, func(conn *client) ([]byte, error) {
		if _, err := conn.Sync(configPath); err != nil { // servers answer reads without the leader
			return nil, err
		}
		data, _, err := conn.Get(configPath)
		return data, err
	})
	switch {
	case errors.Is(err, zk.ErrNoNode) || errors.Is(err, zk.ErrNoAuth):
		return nil, nil
	case isTimeout(err) && time.Since(started) > electionTime:
		return nil, &Stuck{Server: s.awaitedServer(), err: err}
	case err != nil:
		return nil, wrapPath("read", configPath, err)
	}
	members, err := parseMembers(string(data))
	if err != nil {
		return nil, wrapPath("read", configPath, fmt.Errorf("%w: %w", errBadReply, err))
	}
	return members, nil
}

// parseMembers parses the lines server.ID=ADDRESSES[:ROLE][;[[HOST:]PORT][;SECURE]] and
// weight.ID=WEIGHT. It fails if a server is invalid, since the number of members would be wrong.
func parseMembers(config string) ([]cluster.Member, error) {
	var members []cluster.Member
	withoutWeight := map[string]bool{}
	for line := range strings.Lines(config) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		kind, id, _ := strings.Cut(key, ".")
		switch kind {
		case "server":
			m, err := parseMember(value)
			if err != nil {
				return nil, err
			}
			m.ID = id
			members = append(members, m)
		case "weight":
			withoutWeight[id] = strings.TrimSpace(value) == "0"
		}
	}
	for i, m := range members {
		members[i].Voting = m.Voting && !withoutWeight[m.ID]
	}
	return members, nil
}

// parseMember parses the value of a server line: peer addresses, separated by "|" from 3.6,
// the role, and the client addresses, which only dynamic configurations contain. The one for TLS
// is ignored.
func parseMember(value string) (cluster.Member, error) {
	peers, client, _ := strings.Cut(value, ";")
	client, _, _ = strings.Cut(client, ";")
	m := cluster.Member{Voting: true}
	if rest, ok := strings.CutSuffix(peers, ":observer"); ok {
		peers = rest
		m.Voting = false
	}
	peers, _ = strings.CutSuffix(peers, ":participant")
	first, _, _ := strings.Cut(peers, "|")
	end := strings.LastIndexByte(first, ':') // end of host:port, before the election port
	host, _, err := net.SplitHostPort(first[:max(0, end)])
	if err != nil {
		return m, err
	}
	m.Host = host
	if client == "" {
		return m, nil
	}
	port := client[strings.LastIndexByte(client, ':')+1:]
	m.Port, err = strconv.Atoi(port)
	if err != nil {
		return m, err
	}
	if bound := strings.Trim(strings.TrimSuffix(strings.TrimSuffix(client, port), ":"), "[]"); bound != "" {
		if ip := net.ParseIP(bound); ip == nil || !ip.IsUnspecified() {
			m.Host = bound
		}
	}
	return m, nil
}
