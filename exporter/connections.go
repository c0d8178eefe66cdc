package exporter

import (
	"container/list"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
)

// connections limits the number of connections. For a new one, it closes the one that has been
// without a complete request for the longest time, so that idle and slow clients cannot lock out
// others.
type connections struct {
	max int

	mu   sync.Mutex
	open map[net.Conn]*connection
	// waiting contains each net.Conn without a protected request. The first has been waiting longest.
	waiting list.List
}

type connection struct {
	// requests counts the protected requests. HTTP/2 allows several at once.
	requests int
	waiting  *list.Element // removed from the list while there are requests
}

type connectionKey struct{}

// add implements http.Server.ConnContext.
func (c *connections) add(ctx context.Context, conn net.Conn) context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open[conn] = &connection{waiting: c.waiting.PushBack(conn)}
	if len(c.open) > c.max {
		c.remove(c.waiting.Front().Value.(net.Conn))
	}
	return context.WithValue(ctx, connectionKey{}, conn)
}

// remove closes a connection. The caller holds the lock.
func (c *connections) remove(conn net.Conn) {
	c.waiting.Remove(c.open[conn].waiting)
	delete(c.open, conn)
	if encrypted, ok := conn.(*tls.Conn); ok {
		conn = encrypted.NetConn() // closing the outer one may block
	}
	_ = conn.Close()
}

// changed implements http.Server.ConnState.
func (c *connections) changed(conn net.Conn, state http.ConnState) {
	if state != http.StateClosed && state != http.StateHijacked {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if o := c.open[conn]; o != nil {
		c.waiting.Remove(o.waiting)
		delete(c.open, conn)
	}
}

// handler protects connections while their requests are handled.
func (c *connections) handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, _ := r.Context().Value(connectionKey{}).(net.Conn)
		if c.protect(conn, r.Method == http.MethodPost && isForPause(r)) {
			defer c.release(conn)
		}
		next.ServeHTTP(w, r)
	})
}

// protect reports whether a connection stays open until it is released. Only pauses are protected in the last quarter
// of the connections, so that requests that wait cannot keep a new client from connecting.
func (c *connections) protect(conn net.Conn, isPause bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := c.open[conn]
	if o == nil {
		return false // closed
	}
	protected := len(c.open) - c.waiting.Len()
	if o.requests == 0 && protected >= c.max-c.max/4 && !isPause {
		c.waiting.MoveToBack(o.waiting)
		return false
	}
	c.waiting.Remove(o.waiting)
	o.requests++
	return true
}

func (c *connections) release(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := c.open[conn]
	if o == nil {
		return // closed
	}
	o.requests--
	if o.requests == 0 {
		o.waiting = c.waiting.PushBack(conn)
	}
}
