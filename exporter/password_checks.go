package exporter

import (
	"context"
	"net"
	"net/http"
	"sync"
)

// passwordChecks lets each host check one password at a time. exporter-toolkit checks all of them
// one after the other, so a host that guesses over many connections would delay all others.
type passwordChecks struct {
	mu    sync.Mutex
	hosts map[checkQueue]*hostChecks
}

// checkQueue gives pauses a queue of their own, because all clients behind a proxy have the same host.
type checkQueue struct {
	host       string
	isForPause bool
}

type hostChecks struct {
	sync.Mutex     // held during a check
	requests   int // that check a password or wait for it; guarded by passwordChecks.mu
}

type checkedKey struct{}

// before wraps the handler that checks passwords.
func (p *passwordChecks) before(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, _, ok := r.BasicAuth(); !ok {
			next.ServeHTTP(w, r)
			return
		}
		checked := p.begin(r)
		defer checked()
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), checkedKey{}, checked)))
	})
}

// after wraps the handler of requests with a valid password.
func (p *passwordChecks) after(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if checked, ok := r.Context().Value(checkedKey{}).(func()); ok {
			checked()
		}
		next.ServeHTTP(w, r)
	})
}

// begin waits for the other checks of a host, and returns the function that ends this one.
func (p *passwordChecks) begin(r *http.Request) (end func()) {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		host = r.RemoteAddr // a socket without a port
	}
	queue := checkQueue{host, isForPause(r)}
	p.mu.Lock()
	h := p.hosts[queue]
	if h == nil {
		h = &hostChecks{}
		p.hosts[queue] = h
	}
	h.requests++
	p.mu.Unlock()
	h.Lock()
	return sync.OnceFunc(func() {
		h.Unlock()
		p.mu.Lock()
		defer p.mu.Unlock()
		h.requests--
		if h.requests == 0 {
			delete(p.hosts, queue)
		}
	})
}
