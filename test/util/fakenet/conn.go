package fakenet

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// bufferSize is how many bytes can be written by default before the peer has to read. [net.Pipe] has no buffer, so
// that two peers that both write would block each other.
const bufferSize = 256 << 10

// conn is one end of a connection.
type conn struct {
	addr net.Addr
	peer *conn

	// changed is shared by both ends. Its lock guards the fields below.
	changed       *sync.Cond
	unread        bytes.Buffer
	writeBuffer   int
	closed        bool
	wasReset      bool
	readDeadline  deadline
	writeDeadline deadline
}

func newPair(from, to net.Addr) (client, server *conn) {
	changed := sync.NewCond(new(sync.Mutex))
	client = &conn{addr: from, changed: changed, writeBuffer: bufferSize}
	server = &conn{addr: to, changed: changed, writeBuffer: bufferSize, peer: client}
	client.peer = server
	return client, server
}

// Read implements [net.Conn].
func (c *conn) Read(p []byte) (int, error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	for {
		switch {
		case c.closed:
			return 0, c.opError("read", net.ErrClosed)
		case c.readDeadline.hasPassed():
			return 0, c.opError("read", os.ErrDeadlineExceeded)
		case c.unread.Len() > 0 || len(p) == 0:
			c.changed.Broadcast()
			return c.unread.Read(p)
		case c.peer.closed:
			return 0, io.EOF
		}
		c.changed.Wait()
	}
}

// Write implements [net.Conn]. As with TCP, the first write to a peer that has closed the connection succeeds.
func (c *conn) Write(p []byte) (written int, err error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	for {
		switch {
		case c.closed:
			return written, c.opError("write", net.ErrClosed)
		case c.writeDeadline.hasPassed():
			return written, c.opError("write", os.ErrDeadlineExceeded)
		case c.wasReset:
			return written, c.opError("write", os.NewSyscallError("write", syscall.EPIPE))
		case c.peer.closed:
			c.wasReset = true
			return len(p), nil
		}
		n := min(len(p)-written, c.writeBuffer-c.peer.unread.Len())
		if n > 0 {
			c.peer.unread.Write(p[written : written+n])
			written += n
			c.changed.Broadcast()
		}
		if written == len(p) {
			return written, nil
		}
		c.changed.Wait()
	}
}

// Close implements [net.Conn]. The peer can still read what was written.
func (c *conn) Close() error {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	if c.closed {
		return c.opError("close", net.ErrClosed)
	}
	c.closed = true
	c.unread = bytes.Buffer{}
	c.readDeadline.stop()
	c.writeDeadline.stop()
	c.changed.Broadcast()
	return nil
}

// SetWriteBuffer is like [net.TCPConn.SetWriteBuffer].
func (c *conn) SetWriteBuffer(size int) error {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	c.writeBuffer = size
	return nil
}

// LocalAddr implements [net.Conn].
func (c *conn) LocalAddr() net.Addr { return c.addr }

// RemoteAddr implements [net.Conn].
func (c *conn) RemoteAddr() net.Addr { return c.peer.addr }

// SetDeadline implements [net.Conn].
func (c *conn) SetDeadline(at time.Time) error {
	if err := c.SetReadDeadline(at); err != nil {
		return err
	}
	return c.SetWriteDeadline(at)
}

// SetReadDeadline implements [net.Conn].
func (c *conn) SetReadDeadline(at time.Time) error { return c.setDeadline(&c.readDeadline, at) }

// SetWriteDeadline implements [net.Conn].
func (c *conn) SetWriteDeadline(at time.Time) error { return c.setDeadline(&c.writeDeadline, at) }

func (c *conn) setDeadline(d *deadline, at time.Time) error {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	if c.closed {
		return c.opError("set", net.ErrClosed)
	}
	d.stop()
	d.at = at
	if !at.IsZero() {
		d.timer = time.AfterFunc(time.Until(at), c.wake)
	}
	return nil
}

// wake makes reads and writes check their deadlines.
func (c *conn) wake() {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	c.changed.Broadcast()
}

func (c *conn) opError(op string, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Source: c.addr, Addr: c.peer.addr, Err: err}
}

// deadline is the deadline of reads or of writes. The zero value is none.
type deadline struct {
	at    time.Time
	timer *time.Timer
}

func (d *deadline) hasPassed() bool { return !d.at.IsZero() && !time.Now().Before(d.at) }

func (d *deadline) stop() {
	if d.timer != nil {
		d.timer.Stop()
	}
}
