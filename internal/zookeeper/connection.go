package zookeeper

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/util/memory"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// connectTimeout is the time to connect to a server and log in. A session takes a commit by the leader.
const connectTimeout = 4 * time.Second

// connection is a connection with a session, which the library takes over. The library cannot open it itself: it
// supports no SASL, and does not return why a connection fails.
type connection struct {
	net.Conn
	server  string
	login   attempt
	in      *bufio.Reader
	session []byte    // id and password
	adopted time.Time // when the library requested its session; zero before
	unread  []byte    // rest of the response that the library is reading

	mu         sync.Mutex
	operations map[int32]uint32 // requests without a response, by xid
	lost       error            // why the connection was lost
	// watching counts the running calls of getAndWatch, by path.
	watching map[string]int
}

// open connects to a server, requests a session and logs in. If last is set, it continues that session.
func (s *Session) open(ctx context.Context, server string, last []byte) (*connection, error) {
	login, err := s.auth.login(server)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	conn, err := s.opts.Dial(ctx, "tcp", server)
	if err != nil {
		return nil, err
	}
	if login != noLogin && !slices.Contains(s.opts.Servers, server) {
		if err := security.CheckNetwork(conn.RemoteAddr(), s.opts.LoginNetworks); err != nil {
			_ = conn.Close()
			return nil, fmt.Errorf("%w: %w", errCredentials, err)
		}
	}
	interrupt := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	c := &connection{
		Conn:       conn,
		server:     server,
		login:      attempt{server, login.credentials},
		in:         bufio.NewReader(conn),
		operations: map[int32]uint32{},
		watching:   map[string]int{},
	}
	err = c.requestSession(s.opts.Timeout, last)
	if err == nil {
		// The library supports no SASL, and would send denied credentials again for ever.
		err = login.run(c.exchange)
		if err != nil {
			err = fmt.Errorf("authenticate: %w", err)
		}
		s.auth.remember(c.login, err)
	}
	if !interrupt() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return c, nil
}

const (
	passwordSize = 16
	sessionSize  = 8 + 4 + passwordSize // id, and password with its length
	// minGranted is the length of the response to the connect request: protocol version, timeout and session.
	minGranted = 4 + 4 + sessionSize
)

var errExpired = errors.New("session has expired")

// requestSession sends the connect request. The request lacks the flag for read-only servers, so that they refuse it:
// their data may be stale.
func (c *connection) requestSession(timeout time.Duration, last []byte) error {
	if last == nil {
		last = binary.BigEndian.AppendUint32(make([]byte, 8, sessionSize), passwordSize)
		last = last[:sessionSize]
	}
	request := make([]byte, 4+8) // protocol version and last transaction
	request = binary.BigEndian.AppendUint32(request, uint32(timeout.Milliseconds()))
	request = append(request, last...)
	_, err := c.Conn.Write(appendBytes(nil, request))
	if err != nil {
		return err
	}
	response, err := readResponse(c.in)
	switch {
	case isTimeout(err):
		return fmt.Errorf("no response to the connect request: %w", err)
	case errors.Is(err, errBadReply), errors.Is(err, errWantsTLS):
		return err
	case err != nil:
		return fmt.Errorf("%w (connection closed without granting a session; the port may require TLS, or maxClientCnxns is reached): %w", ErrNotServing, err)
	case len(response) < 4+minGranted:
		return fmt.Errorf("%w: %d bytes instead of a session", errBadReply, len(response))
	}
	c.unread = response
	granted := response[4+4:]
	c.session = granted[4 : 4+sessionSize]
	if binary.BigEndian.Uint64(c.session) == 0 {
		return errExpired
	}
	// The library panics if there is no timeout, and trusts the length of the password.
	if int32(binary.BigEndian.Uint32(granted)) <= 0 || binary.BigEndian.Uint32(c.session[8:]) != passwordSize {
		return fmt.Errorf("%w: invalid session", errBadReply)
	}
	return nil
}

// headerSize is the length of a response without its body: xid, transaction and error code.
const headerSize = 4 + 8 + 4

// readResponse returns a response with its length. It allocates memory only for what arrives.
func readResponse(r io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	if isAlert(head[:]) {
		return nil, errWantsTLS
	}
	size := binary.BigEndian.Uint32(head[:])
	if size < headerSize || size > uint32(memory.MaxResponse()) {
		return nil, fmt.Errorf("%w: not ZooKeeper's protocol, or a response of %d bytes: %q", errBadReply, size, head)
	}
	response := bytes.NewBuffer(head[:])
	_, err := io.CopyN(response, r, int64(size))
	return response.Bytes(), err
}

// exchange sends an authentication request and returns the body of the response.
func (c *connection) exchange(op uint32, body []byte) ([]byte, error) {
	request := make([]byte, 4) // xid; the library's begin with 1
	request = binary.BigEndian.AppendUint32(request, op)
	_, err := c.Conn.Write(appendBytes(nil, append(request, body...)))
	if err != nil {
		return nil, err
	}
	response, err := readResponse(c.in)
	if err != nil {
		return nil, err
	}
	if code := errorCode(response); code != 0 {
		return nil, fmt.Errorf("credentials denied, check zookeeper.auth or zookeeper.sasl (error %d): %w", code, zk.ErrAuthFailed)
	}
	return response[4+headerSize:], nil
}

func errorCode(response []byte) int32 { return int32(binary.BigEndian.Uint32(response[4+4+8:])) }

// Write sends a request of the library.
func (c *connection) Write(request []byte) (int, error) {
	if c.adopted.IsZero() { // its connect request
		c.adopted = time.Now()
		return len(request), nil
	}
	op := binary.BigEndian.Uint32(request[8:])
	c.mu.Lock()
	c.operations[int32(binary.BigEndian.Uint32(request[4:]))] = op
	// A read has its length, xid, operation and the length of its path, followed by the path and the watch flag.
	flag := len(request) - 1
	if op == getDataOp && c.watching[string(request[4*4:flag])] > 0 {
		request = append(request[:flag:flag], 1)
	}
	c.mu.Unlock()
	return c.Conn.Write(request)
}

// getAndWatch reads a znode and sets a watch, whose event only reaches handleEvent. The library's GetW would also keep
// a channel and the path, which take over 300 bytes per znode.
func (c *client) getAndWatch(path string) ([]byte, *zk.Stat, error) {
	c.connection.countWatching(path, 1)
	defer c.connection.countWatching(path, -1)
	return c.Get(path)
}

func (c *connection) countWatching(path string, change int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watching[path] += change
	if c.watching[path] == 0 {
		delete(c.watching, path)
	}
}

// settleTime is how long the library has to set the watches of an earlier connection, of which there are none. A
// response that arrives before would add one, and the library would set it twice.
const settleTime = 50 * time.Millisecond

// Read returns the next part of a response.
func (c *connection) Read(p []byte) (int, error) {
	if len(c.unread) == 0 {
		response, err := readResponse(c.in)
		time.Sleep(time.Until(c.adopted.Add(settleTime)))
		if err == nil {
			err = c.check(response)
		}
		if err != nil {
			c.mu.Lock()
			c.lost = cmp.Or(c.lost, err)
			c.mu.Unlock()
			return 0, err
		}
		c.unread = response
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// lossError returns the error of a call whose connection was lost. The library does not return the cause.
func (c *connection) lossError(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return fmt.Errorf("%w: ZooKeeper server %s: %w", errConnectionLost, c.server, cmp.Or(c.lost, err))
}

// Operations of ZooKeeper's protocol.
const (
	createOp      = 1
	getDataOp     = 4
	getChildrenOp = 12
	checkOp       = 13
	multiOp       = 14
	failedOp      = 1<<32 - 1 // only in the response to multiOp
)

// check rejects responses that would make the library panic or allocate any amount of memory: it trusts the numbers
// in them.
func (c *connection) check(response []byte) error {
	xid := int32(binary.BigEndian.Uint32(response[4:]))
	c.mu.Lock()
	op := c.operations[xid]
	delete(c.operations, xid)
	c.mu.Unlock()
	switch errorCode(response) {
	case 0:
	case authRequired:
		return errAuthRequired
	default: // without a body
		return nil
	}
	body := response[4+headerSize:]
	valid := true
	switch op {
	case getDataOp:
		valid = len(body) >= 4 && int(int32(binary.BigEndian.Uint32(body))) <= len(body) // -1 for none
	case getChildrenOp:
		valid = len(body) >= 4 && int(binary.BigEndian.Uint32(body)) <= len(body)/4
	case multiOp:
		valid = isComplete(body)
	}
	if !valid {
		return fmt.Errorf("%w: invalid response of %d bytes to operation %d", errBadReply, len(response), op)
	}
	return nil
}

// resultHeader is the length of what precedes each result of a transaction, and ends it: operation, end flag and
// error code.
const resultHeader = 4 + 1 + 4

// isComplete reports whether the response to a transaction has an end, and only results that evenkeel requests.
func isComplete(results []byte) bool {
	for len(results) >= resultHeader {
		op := binary.BigEndian.Uint32(results)
		end := results[4] != 0
		results = results[resultHeader:]
		size := 0
		switch {
		case end:
			return true
		case op == checkOp:
		case op == failedOp:
			size = 4
		case op == createOp && len(results) >= 4:
			size = 4 + int(binary.BigEndian.Uint32(results))
		default:
			return false
		}
		if size > len(results) {
			return false
		}
		results = results[size:]
	}
	return false
}
