package zookeeper

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"
)

const (
	// adminTimeout is short because a firewalled port does not answer at all.
	adminTimeout = time.Second
	// adminPause is how long an AdminServer that failed is not queried.
	adminPause = time.Minute
)

// adminClient ignores proxies and redirects, and does not keep connections open.
var adminClient = &http.Client{
	Transport: &http.Transport{
		DialContext:            new(net.Dialer).DialContext,
		DisableKeepAlives:      true,
		MaxResponseHeaderBytes: 16 << 10,
	},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// requestMonitor requests the mode and the statistics of mntr from a server's AdminServer. The
// version must be the one that srvr reported, if it did: if several servers run on a host, the
// port belongs to only one of them.
func requestMonitor(ctx context.Context, host string, port int, version string) (status, error) {
	from := "http://" + net.JoinHostPort(host, strconv.Itoa(port)) + "/commands/monitor"
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, from, nil)
	if err != nil {
		return status{}, err
	}
	response, err := adminClient.Do(request)
	if err != nil {
		return status{}, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return status{}, fmt.Errorf("%w: %.80q", errBadReply, response.Status)
	}
	// A truncated object is not valid JSON.
	body, err := io.ReadAll(io.LimitReader(response.Body, maxReply))
	if err != nil {
		return status{}, err
	}
	return parseMonitor(body, version)
}

// parseMonitor parses the response of /commands/monitor: an object with the names of mntr,
// without the prefix zk_. It skips values that are not finite numbers, and names with labels.
func parseMonitor(body []byte, version string) (status, error) {
	// Decoding into any would take up to fifty times the memory.
	var raw map[string]json.RawMessage
	if err := json.Unmarshal(body, &raw); err != nil {
		return status{}, fmt.Errorf("%w: %w", errBadReply, err)
	}
	if message, _ := text(raw["error"]); message != "" {
		return status{}, fmt.Errorf("%w: error %.80q", errBadReply, message)
	}
	full, ok := text(raw["version"])
	if !ok {
		return status{}, fmt.Errorf("%w: no version", errBadReply)
	}
	r := status{version: release(full), stats: make(map[string]float64, min(len(raw), maxStats))}
	if version != "" && r.version != version {
		return status{}, fmt.Errorf("%w: AdminServer has version %s, but the server has %s", errBadReply, r.version, version)
	}
	mode, _ := text(raw["server_state"])
	r.mode = serverModes[mode]
	for key, value := range raw {
		setNumber(r.stats, "zk_"+key, string(value))
	}
	return r, nil
}

func text(value json.RawMessage) (s string, ok bool) {
	ok = len(value) > 0 && value[0] == '"' && json.Unmarshal(value, &s) == nil
	return s, ok
}
