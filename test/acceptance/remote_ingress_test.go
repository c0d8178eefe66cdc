//go:build cluster && verify

package acceptance

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"slices"
	"sync"
	"testing"
	"time"

	promconfig "github.com/prometheus/common/config"

	"github.com/evenkeel/evenkeel/exporter/api"
)

// requestKind is the method and the route of a command's request.
type requestKind string

const (
	announceRequest     requestKind = "POST hold"
	electionRequest     requestKind = "POST elect"
	restartCheckRequest requestKind = "GET restart"
	// planRequest has the same route as electionRequest, but changes nothing.
	planRequest requestKind = "POST elect, without a plan"
)

// cutAfter is long enough for an election to begin its trial.
const cutAfter = 5 * time.Second

// ingress is a reverse proxy in front of evenkeel that interrupts chosen requests. It has to decrypt them to tell them
// apart. It forwards each one with TLS, and with the client's password and HTTP version.
type ingress struct {
	// proxies has a proxy per major HTTP version.
	proxies map[int]*httputil.ReverseProxy

	mu sync.Mutex
	// pendingCuts holds the requests that are still to be interrupted.
	pendingCuts []requestKind
	// longest holds the longest time that evenkeel took for a 200 response, by its major HTTP version.
	longest map[int]time.Duration
}

type clientConnKey struct{}

// startIngress starts an ingress that interrupts the first request of each kind.
func startIngress(t *testing.T, h *outsideHost, cuts ...requestKind) *ingress {
	t.Helper()
	in := &ingress{proxies: map[int]*httputil.ReverseProxy{}, pendingCuts: cuts, longest: map[int]time.Duration{}}
	target, err := url.Parse(instanceURL)
	must(t, err)
	for _, version := range []int{1, 2} {
		trust, err := promconfig.NewTLSConfig(&promconfig.TLSConfig{CAFile: h.certFile})
		must(t, err)
		in.proxies[version] = httputil.NewSingleHostReverseProxy(target)
		in.proxies[version].Transport = &http.Transport{TLSClientConfig: trust, ForceAttemptHTTP2: version == 2, DisableKeepAlives: true}
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(gatewayIP, ingressPort))
	must(t, err)
	server := &http.Server{
		Handler: in,
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, clientConnKey{}, conn.(*tls.Conn).NetConn())
		},
	}
	// If the server fails, so do the commands.
	go func() { _ = server.ServeTLS(listener, h.certFile, h.keyFile) }()
	t.Cleanup(func() { must(t, server.Close()) })
	return in
}

func (in *ingress) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	proxy := *in.proxies[r.ProtoMajor]
	if !in.takeCut(kindOf(r)) {
		started := time.Now()
		proxy.ModifyResponse = func(response *http.Response) error {
			in.record(response, time.Since(started))
			return nil
		}
		proxy.ServeHTTP(w, r)
		return
	}
	// A quick request takes effect and loses its response. A slow one loses both connections while it is running.
	ctx, cancel := context.WithTimeout(r.Context(), cutAfter)
	defer cancel()
	proxy.ServeHTTP(httptest.NewRecorder(), r.WithContext(ctx))
	// An error means that the connection is already closed.
	_ = r.Context().Value(clientConnKey{}).(net.Conn).Close()
}

func kindOf(r *http.Request) requestKind {
	kind := requestKind(r.Method + " " + path.Base(r.URL.Path))
	if kind != electionRequest {
		return kind
	}
	// evenkeel rejects an incomplete body.
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	var request api.ElectRequest
	if err := json.Unmarshal(body, &request); err != nil || request.Plan == nil {
		return planRequest
	}
	return kind
}

// takeCut reports whether to interrupt a request.
func (in *ingress) takeCut(kind requestKind) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	i := slices.Index(in.pendingCuts, kind)
	if i < 0 {
		return false
	}
	in.pendingCuts = slices.Delete(in.pendingCuts, i, i+1)
	return true
}

func (in *ingress) record(response *http.Response, took time.Duration) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if response.StatusCode == http.StatusOK {
		in.longest[response.ProtoMajor] = max(in.longest[response.ProtoMajor], took)
	}
}

// checkRequests fails the test unless all chosen requests were interrupted, and a request of each HTTP version has
// outlasted evenkeel's write timeout.
func (in *ingress) checkRequests(t *testing.T, writeTimeout time.Duration) {
	t.Helper()
	in.mu.Lock()
	defer in.mu.Unlock()
	if len(in.pendingCuts) > 0 {
		t.Errorf("these requests were not interrupted: %q", in.pendingCuts)
	}
	t.Logf("the longest requests by HTTP version: %v", in.longest)
	for version := range in.proxies {
		if in.longest[version] <= writeTimeout {
			t.Errorf("no successful HTTP/%d request took more than %s", version, writeTimeout)
		}
	}
}
