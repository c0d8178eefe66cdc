package zookeeper

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"math"
	"net"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxReply is the maximum length of a reply. That of mntr has about 20 kB in ZooKeeper 3.9.
const maxReply = 1 << 20

// DialFunc opens a connection to host:port, including the TLS handshake. It resolves the name
// for each call, and returns by the end of the context.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

var defaultDial DialFunc = new(net.Dialer).DialContext

// sendCommand sends a four-letter word and returns the reply and the server's IP:port.
func sendCommand(ctx context.Context, dial DialFunc, server, word string) (reply []byte, address string, err error) {
	conn, err := dial(ctx, "tcp", server)
	if errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) { // closed before it could be used
		return nil, "", fmt.Errorf("%w: %w", cluster.ErrDropped, err)
	}
	if err != nil {
		return nil, "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()

	// Do not send a newline: old servers reset the connection if there is unread input, and
	// the reply may be lost.
	_, err = io.WriteString(conn, word)
	if err == nil {
		reply, err = io.ReadAll(io.LimitReader(conn, maxReply+1))
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil // the TLS server closed the connection without close_notify
	}
	if len(reply) > 0 {
		address = conn.RemoteAddr().String()
	}
	switch {
	case isAlert(reply):
		return nil, address, errWantsTLS
	case len(reply) > maxReply:
		return nil, address, fmt.Errorf("%w: longer than %d bytes", errBadReply, maxReply)
	case err != nil && ctx.Err() != nil:
		return nil, address, fmt.Errorf("no answer in time, check whether the server is hung or requires TLS: %w", ctx.Err())
	case err != nil && len(reply) > 0:
		return nil, address, fmt.Errorf("%w: truncated after %d bytes: %w", errBadReply, len(reply), err)
	case err != nil:
		return nil, "", fmt.Errorf("%w: %w", cluster.ErrDropped, err)
	case len(reply) == 0:
		return nil, "", fmt.Errorf("%w, check that a ZooKeeper server is running there and has not reached maxClientCnxns: %w", cluster.ErrDropped, io.EOF)
	}
	return reply, address, refusal(reply)
}

// refusal returns an error if the reply says that the command was not executed.
func refusal(reply []byte) error {
	switch {
	case bytes.Contains(reply[:min(len(reply), 128)], []byte("instance is not currently serving requests")): // also from ClickHouse Keeper
		return ErrNotServing
	case bytes.Contains(reply[:min(len(reply), 128)], []byte("is not executed because it is not in the whitelist")):
		return errNotAllowed
	default:
		return nil
	}
}

// lines yields the complete lines of a reply. An incomplete last line could end in a truncated
// number.
func lines(reply []byte) iter.Seq[string] {
	return strings.Lines(string(reply[:bytes.LastIndexByte(reply, '\n')+1]))
}

// status is the reply to one of modeCommands.
type status struct {
	version string
	mode    cluster.ServerMode
	stats   map[string]float64
	zxid    uint64
}

func parseStatus(command string, reply []byte) (status, error) {
	if command != "mntr" {
		return parseSrvr(reply)
	}
	r, err := parseMntr(reply)
	if err == nil && r.mode == "" {
		err = fmt.Errorf("%w: no known zk_server_state", errBadReply)
	}
	return r, err
}

var serverModes = map[string]cluster.ServerMode{
	"leader":     cluster.ModeLeader,
	"follower":   cluster.ModeFollower,
	"observer":   cluster.ModeObserver,
	"standalone": cluster.ModeStandalone,
	"read-only":  cluster.ModeReadOnly,
}

// srvrStats maps the names of srvr to those of mntr.
var srvrStats = map[string]string{
	"Received":    "zk_packets_received",
	"Sent":        "zk_packets_sent",
	"Connections": "zk_num_alive_connections",
	"Outstanding": "zk_outstanding_requests",
	"Node count":  cluster.StatZnodes,
}

// latencyNames are the three values of srvr's latency line, in milliseconds.
var latencyNames = []string{"zk_min_latency", "zk_avg_latency", "zk_max_latency"}

// parseSrvr parses the reply to srvr, or to stat, which also lists the clients. It skips invalid
// numbers, but requires a mode.
func parseSrvr(reply []byte) (status, error) {
	r := status{stats: make(map[string]float64, 8)}
	for line := range lines(reply) {
		key, value, found := strings.Cut(line, ":")
		if !found {
			continue
		}
		value = strings.TrimSpace(value)
		key = strings.TrimSpace(key)
		switch key {
		case "Zookeeper version", "ClickHouse Keeper version":
			r.version = release(value)
		case "Mode":
			r.mode = serverModes[value]
			if r.mode == "" {
				return status{}, fmt.Errorf("%w: unknown mode %.40q", errBadReply, value)
			}
		case "Zxid":
			if zxid, err := strconv.ParseUint(value, 0, 64); err == nil {
				r.zxid = zxid
			}
		case "Latency min/avg/max":
			// Since 3.6 the average is a fraction.
			if parts := strings.Split(value, "/"); len(parts) == len(latencyNames) {
				for i, name := range latencyNames {
					setNumber(r.stats, name, parts[i])
				}
			}
		default:
			if name, ok := srvrStats[key]; ok {
				setNumber(r.stats, name, value)
			}
		}
	}
	if r.mode == "" {
		return status{}, fmt.Errorf("%w: no mode in %.40q", errBadReply, reply)
	}
	return r, nil
}

// release shortens a version: "3.4.6-1569965, built on ..." to 3.4.6, and "3.6.4--d65253dc...,
// built on ..." to 3.6.4. It returns "" for anything that does not look like a version.
func release(full string) string {
	version, _, _ := strings.Cut(full, ",")
	if i := strings.LastIndexByte(version, '-'); i >= 0 {
		version = strings.TrimRight(version[:i], "-")
	}
	odd := func(c rune) bool { return notInMetricName(c) && !strings.ContainsRune(".-+", c) }
	if len(version) > 64 || strings.ContainsFunc(version, odd) {
		return ""
	}
	return version
}

// parseMntr parses the reply to mntr: a name, a tab and a value on each line. It skips names
// with labels and values that are not finite numbers.
func parseMntr(reply []byte) (status, error) {
	r := status{stats: make(map[string]float64, 32)}
	known := false
	for line := range lines(reply) {
		name, value, found := strings.Cut(line, "\t")
		if !found || !strings.HasPrefix(name, "zk_") {
			continue
		}
		known = true
		value = strings.TrimSpace(value)
		switch name {
		case "zk_version":
			r.version = release(value)
		case "zk_server_state":
			r.mode = serverModes[value]
		default:
			setNumber(r.stats, name, value)
		}
	}
	if !known {
		return status{}, fmt.Errorf("%w: no zk_ line in %.40q", errBadReply, reply)
	}
	return r, nil
}

// maxStats is the maximum number of statistics of a server. ZooKeeper 3.9 has about 400
// without labels.
const maxStats = 2000

// unknownStat is ZooKeeper's value for an unknown size or count.
const unknownStat = -1

// prometheusStats maps the names of ZooKeeper's Prometheus metrics provider to those of the default one. Only summaries
// have other names.
var prometheusStats = map[string]string{
	"zk_fsynctime_count": cluster.StatFsyncs,
	"zk_fsynctime_sum":   cluster.StatFsyncMillis,
}

// setNumber sets a value if it is a finite number and its name is a valid metric name.
func setNumber(stats map[string]float64, name, text string) {
	v, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil || v == unknownStat || math.IsNaN(v) || math.IsInf(v, 0) {
		return
	}
	if len(stats) < maxStats && !strings.ContainsFunc(name, notInMetricName) {
		stats[cmp.Or(prometheusStats[name], name)] = v
	}
}

func notInMetricName(c rune) bool {
	return c != '_' && (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z')
}

// addStats adds the statistics of mntr or the AdminServer. Values of srvr take precedence,
// since all releases have them.
func addStats(server *cluster.Server, reported map[string]float64) {
	maps.Copy(reported, server.Stats)
	server.Stats = reported
}
