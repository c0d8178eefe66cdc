package zookeeper

import (
	"context"
	"maps"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// A Kubernetes Service, a load balancer or a name with several addresses leads to several
// servers: each connection may reach another one. Responses do not identify the server, and
// conf, which does, needs a connection of its own. When a response differs from the last one,
// several queries right after each other show whether they reach the same server.

const (
	// sharedTries is the number of queries to find out whether an address is shared. An
	// election causes them as well.
	sharedTries = 5
	// servingTries is how often a shared address is queried in one poll until a server serves.
	servingTries = 8
)

// ensembleStats are the statistics that make sense if each poll reads them from another server.
var ensembleStats = map[string]bool{
	"zk_quorum_size": true, "zk_znode_count": true, "zk_ephemerals_count": true, "zk_approximate_data_size": true,
	"zk_outstanding_requests": true, // high in every poll only if all servers are slow
}

// queryFirst leaves time to try a shared address again, because the connection may lead to a silent server.
func (s *server) queryFirst(ctx context.Context, dial DialFunc) cluster.Server {
	if !s.shared {
		return s.query(ctx, dial)
	}
	ctx, cancel := context.WithTimeout(ctx, serverTimeout/3)
	defer cancel()
	return s.query(ctx, dial)
}

// observe records a response. It returns whether the address is, or may be, shared by several
// servers, because this response does not fit the last one.
func (s *server) observe(server cluster.Server) (shared bool) {
	served := s.mode.Serving()
	s.mode = server.Mode
	switch {
	case s.shared:
		return true
	case server.Mode.Serving() || server.Mode == cluster.ModeNotServing:
		last := s.last
		s.last = server
		s.last.Stats = maps.Clone(server.Stats) // the caller adds to its own
		return last.Mode != "" && differs(&last, &server)
	default:
		return served && server.IsSilent()
	}
}

// queryShared returns the state of an address that may be shared, given its last response. One
// server that does not serve does not mean that the others do not.
func (s *server) queryShared(ctx context.Context, dial DialFunc, server cluster.Server) cluster.Server {
	if !s.shared {
		responses := []cluster.Server{server}
		for len(responses) < sharedTries && !fromSeveralServers(responses) && ctx.Err() == nil {
			responses = append(responses, s.query(ctx, dial))
		}
		if !fromSeveralServers(responses) {
			return responses[len(responses)-1]
		}
		s.shared = true
	}
	for try := 1; try < servingTries && !server.Mode.Serving() && ctx.Err() == nil; try++ {
		if next := s.query(ctx, dial); next.Up() || !server.Up() {
			server = next
		}
	}
	server.Shared = true
	if server.Mode.Serving() {
		server.Mode = cluster.ModeShared
	}
	return server
}

// fromSeveralServers reports whether consecutive responses come from several servers. A server
// needs an election to change its mode, which takes 200 ms at least, and its number of received
// packets only increases.
func fromSeveralServers(responses []cluster.Server) bool {
	var last *cluster.Server // that served
	interrupted := false
	for i := range responses {
		r := &responses[i]
		if !r.Mode.Serving() {
			interrupted = interrupted || last != nil && r.Mode == cluster.ModeNotServing
			continue
		}
		if last != nil && (interrupted || differs(last, r)) {
			return true
		}
		last = r
	}
	return false
}

const packetsReceived = "zk_packets_received"

// differs reports whether a response may come from another server than the last one.
func differs(last, now *cluster.Server) bool {
	return now.Mode != last.Mode || now.Address != last.Address || now.Stats[packetsReceived] < last.Stats[packetsReceived]
}

// dropServerStats removes the statistics of single servers from those of a shared address.
func dropServerStats(server *cluster.Server) {
	if server.Mode == cluster.ModeShared {
		maps.DeleteFunc(server.Stats, func(name string, _ float64) bool { return !ensembleStats[name] })
	}
}
