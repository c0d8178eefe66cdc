package zookeeper

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// lockTimeout is the session timeout: how long it takes until another process can take over.
// With the default tickTime, servers do not grant less than four seconds.
const lockTimeout = 6 * time.Second

const (
	leaderName = "/leader"
	actingName = "/acting"
	stateName  = "/state"
)

// Lock elects a leader among several processes, allows one at a time to act, and stores their
// shared state. Leader and acting are ephemeral znodes: a process loses them when its session
// ends. Lock is safe for concurrent use. Calls return by their context's deadline.
//
// A call that exceeds its deadline closes the session. The znodes are deleted after the
// session timeout.
type Lock struct {
	session *Session
	path    string // with the chroot
	self    string
}

// NewLock returns a lock at a path inside the chroot. Self identifies this process to others,
// such as "host1:9308 pid 77". The default session timeout is six seconds. NewLock does not
// connect. The caller must close the lock.
func NewLock(opts SessionOptions, path, self string) *Lock {
	opts.Timeout = cmp.Or(opts.Timeout, lockTimeout)
	opts.exclusive = true
	session := NewSession(opts)
	return &Lock{session: session, path: session.opts.Chroot + "/" + strings.Trim(path, "/"), self: self}
}

// Lead becomes the leader if there is none. It returns the leader and whether it is this
// process.
func (l *Lock) Lead(ctx context.Context) (holder string, leading bool, err error) {
	return l.claim(ctx, l.path+leaderName)
}

// Act acquires the right to act if no process has it. It returns the holder and whether it is
// this process.
func (l *Lock) Act(ctx context.Context) (holder string, acting bool, err error) {
	return l.claim(ctx, l.path+actingName)
}

// ElectPreferred is [Session.ElectPreferred] for a process that has the right to act. The election
// is only written if the session that has acquired the right still exists, and if the state has
// the given version. Otherwise it returns [cluster.ErrNotHeld] or [cluster.ErrStale].
func (l *Lock) ElectPreferred(ctx context.Context, requested map[string][]int32, version int32) (written map[string][]int32, err error) {
	return l.session.electPreferred(ctx, requested, l, version)
}

// CheckAccess returns an error if this user may not create the znodes of the lock or, if
// elections is set, preferred leader elections; see [IsUnauthorized]. It writes nothing, since its
// transactions contain a check that always fails.
func (l *Lock) CheckAccess(ctx context.Context, elections bool) error {
	if err := l.checkCreate(ctx, l.path+"/access"); err != nil || !elections {
		return err
	}
	return l.checkCreate(ctx, l.session.opts.Chroot+electionPath)
}

// impossibleVersion is a version that a new znode does not have.
const impossibleVersion = 1 << 30

func (l *Lock) checkCreate(ctx context.Context, path string) error {
	_, err := call(ctx, l.session, func(conn *client) ([]zk.MultiResponse, error) {
		return conn.Multi(&zk.CreateRequest{Path: path, Acl: l.session.acl(), Flags: zk.FlagEphemeral},
			&zk.CheckVersionRequest{Path: path, Version: impossibleVersion})
	})
	parent := path[:strings.LastIndexByte(path, '/')]
	switch {
	case errors.Is(err, zk.ErrBadVersion), errors.Is(err, zk.ErrNodeExists):
		return nil
	case errors.Is(err, zk.ErrNoNode) && parent != l.session.opts.Chroot:
		return l.checkCreate(ctx, parent) // it is created as well
	default:
		return wrapPath("CREATE below znode", cmp.Or(parent, "/"), err)
	}
}

// Holds returns nil if this process currently has the right to act, according to the leader of
// the ensemble. It returns [cluster.ErrNotHeld] if not, and other errors if that is unknown.
func (l *Lock) Holds(ctx context.Context) error {
	_, err := call(ctx, l.session, func(conn *client) (none struct{}, err error) { return none, l.holds(conn) })
	return err
}

func (l *Lock) holds(conn *client) error {
	path := l.path + actingName
	held, err := l.read(conn, path)
	switch {
	case errors.Is(err, zk.ErrNoNode):
		return fmt.Errorf("%w: %s does not exist", cluster.ErrNotHeld, path)
	case err != nil:
		return wrapPath("read", path, err)
	case !held.ours():
		return fmt.Errorf("%w: %s is held by %s", cluster.ErrNotHeld, path, held.holder())
	default:
		return nil
	}
}

// Done releases the right to act.
func (l *Lock) Done(ctx context.Context) error { return l.release(ctx, l.path+actingName) }

// Resign releases the right to act and the leadership.
func (l *Lock) Resign(ctx context.Context) error {
	return errors.Join(l.Done(ctx), l.release(ctx, l.path+leaderName))
}

// Close closes the session, which releases everything. It takes up to three seconds.
func (l *Lock) Close() { l.session.Close() }

// maxClaims is the number of attempts if the znode is deleted while being claimed.
const maxClaims = 3

// claim creates an ephemeral znode if it does not exist. It always reads the holder, since the
// response to a write may have been lost.
func (l *Lock) claim(ctx context.Context, path string) (holder string, ours bool, err error) {
	data, err := json.Marshal(claimJSON{Holder: l.self, Since: time.Now().UTC().Truncate(time.Second)})
	if err != nil {
		return "", false, err
	}
	held, err := call(ctx, l.session, func(conn *client) (held lockNode, err error) {
		for range maxClaims {
			held, err = l.read(conn, path)
			if !errors.Is(err, zk.ErrNoNode) {
				return held, err
			}
			err = l.session.create(conn, path, data, zk.FlagEphemeral)
			if err != nil && !errors.Is(err, zk.ErrNodeExists) {
				return held, err
			}
		}
		return l.read(conn, path)
	})
	if err != nil {
		return "", false, wrapPath("acquire", path, err)
	}
	if held.owner == 0 {
		return "", false, fmt.Errorf("lock %s: znode is not ephemeral, delete it", path)
	}
	return held.holder(), held.ours(), nil
}

// release deletes the znode if this session owns it. Both happen in the same session, because a client has only one.
func (l *Lock) release(ctx context.Context, path string) error {
	_, err := call(ctx, l.session, func(conn *client) (none struct{}, err error) {
		held, err := l.read(conn, path)
		if err == nil && held.ours() {
			err = conn.Delete(path, held.version)
		}
		if errors.Is(err, zk.ErrNoNode) {
			err = nil
		}
		return none, err
	})
	return wrapPath("release", path, err)
}

// claimJSON is the data of an ephemeral znode.
type claimJSON struct {
	Holder string    `json:"holder"`
	Since  time.Time `json:"since"`
}

// lockNode is an ephemeral znode and the session that read it.
type lockNode struct {
	owner   int64 // owner; 0 if the znode is not ephemeral
	session int64 // that read the znode
	version int32
	data    []byte
}

func (h lockNode) ours() bool { return h.owner != 0 && h.owner == h.session }

// maxHolder limits the length of a holder's name.
const maxHolder = 200

// holder returns the name of the holder, or its session id.
func (h lockNode) holder() string {
	var claim claimJSON
	if json.Unmarshal(h.data, &claim) != nil || claim.Holder == "" {
		return fmt.Sprintf("session 0x%x", uint64(h.owner))
	}
	return strings.ToValidUTF8(claim.Holder[:min(len(claim.Holder), maxHolder)], "?")
}

// read reads a znode after a sync.
func (l *Lock) read(conn *client, path string) (lockNode, error) {
	if _, err := conn.Sync(path); err != nil {
		return lockNode{}, err
	}
	data, stat, err := conn.Get(path)
	if err != nil {
		return lockNode{}, err
	}
	return lockNode{owner: stat.EphemeralOwner, session: conn.SessionID(), version: stat.Version, data: data}, nil
}

// noState is the version if no state was stored yet.
const noState = -1

// Load returns the state and its version, or nil and -1 if there is none. The caller owns the
// data.
func (l *Lock) Load(ctx context.Context) (data []byte, version int32, err error) {
	path := l.path + stateName
	held, err := call(ctx, l.session, func(conn *client) (lockNode, error) { return l.read(conn, path) })
	if errors.Is(err, zk.ErrNoNode) {
		return nil, noState, nil
	}
	if err != nil {
		return nil, noState, wrapPath("read", path, err)
	}
	return held.data, held.version, nil
}

// Store replaces the state of the given version (-1 for none) and returns the new version. It
// returns [cluster.ErrStale] if the version has changed, maybe by this call, whose response was lost. After
// other errors it is unknown whether the state was stored. The maximum size is 500,000 bytes. The lock does not need to be held.
func (l *Lock) Store(ctx context.Context, data []byte, version int32) (newVersion int32, err error) {
	path := l.path + stateName
	if len(data) > maxRequest {
		return version, tooLarge(path, len(data))
	}
	data = bytes.Clone(data) // a hanging call may outlast ctx
	_, err = call(ctx, l.session, func(conn *client) (none struct{}, err error) {
		if version == noState {
			err = l.session.create(conn, path, data, 0)
		} else {
			_, err = conn.Set(path, data, version)
		}
		return none, err
	})
	if errors.Is(err, zk.ErrBadVersion) || errors.Is(err, zk.ErrNodeExists) || errors.Is(err, zk.ErrNoNode) && version != noState {
		err = fmt.Errorf("%w: %w", cluster.ErrStale, err)
	}
	if err != nil {
		return version, wrapPath("write", path, err)
	}
	return version + 1, nil // versions start at 0
}
