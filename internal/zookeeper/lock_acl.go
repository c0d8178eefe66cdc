package zookeeper

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-zookeeper/zk"
)

// OpenError means that clients without a login may be able to change the state of a lock, but not Kafka's znodes.
type OpenError struct {
	Path string
	// Exists is false if the first client that writes will choose the ACL.
	Exists   bool
	HasLogin bool
}

func (e *OpenError) Error() string {
	if e.HasLogin {
		return fmt.Sprintf("znode %s is not protected by an ACL as Kafka's znodes are: "+
			"run an instance whose ZooKeeper login has the ADMIN permission on it, or delete it", e.Path)
	}
	return fmt.Sprintf("ACLs protect Kafka's znodes, so sharing through znode %s needs a ZooKeeper login: "+
		"give all instances the same zookeeper.sasl or zookeeper.auth", e.Path)
}

// CheckACL returns an [OpenError] if Kafka's znodes are closed to anonymous writers, unless this process has a login and the
// lock is closed to them too.
// Call it before [Lock.Load], so that the data is never older than the ACL that vouches for it.
func (l *Lock) CheckACL(ctx context.Context) (*OpenError, error) {
	open, err := call(ctx, l.session, l.checkACL)
	return open, wrapPath("read the ACL of", l.path, err)
}

func (l *Lock) checkACL(conn *client) (*OpenError, error) {
	acl, _, err := conn.GetACL(l.session.opts.Chroot + idsPath)
	switch {
	case errors.Is(err, zk.ErrNoAuth):
		// A znode that evenkeel may not even read is protected.
	case errors.Is(err, zk.ErrNoNode):
		// No broker has used this ZooKeeper yet.
		return nil, nil
	case err != nil:
		return nil, err
	case allowsAnonymousChanges(acl):
		return nil, nil
	}
	open := &OpenError{Path: l.path, HasLogin: l.session.opts.Auth != nil}
	// Any client can create the lock first, and give it an ACL for a login of its own.
	if !open.HasLogin {
		open.Exists, _, err = conn.Exists(l.path)
		if errors.Is(err, zk.ErrNoAuth) {
			open.Exists, err = true, nil
		}
		return open, err
	}
	// Whoever may change the parent can replace the state.
	for _, path := range []string{l.path, l.path + stateName} {
		acl, _, err := conn.GetACL(path)
		switch {
		case errors.Is(err, zk.ErrNoNode) && path == l.path:
			return open, nil
		case errors.Is(err, zk.ErrNoNode):
			// Only a client with a login can create the state below a protected parent.
		case errors.Is(err, zk.ErrNoAuth), allowsAnonymousChanges(acl):
			open.Exists = true
			return open, nil
		case err != nil:
			return nil, err
		}
	}
	return nil, nil
}

func allowsAnonymousChanges(acl []zk.ACL) bool {
	return slices.ContainsFunc(acl, func(a zk.ACL) bool { return a.Scheme == "world" && a.Perms&^zk.PermRead != 0 })
}

// Protect gives an existing lock the ACL of this process's login, and replaces the state of the given version (-1 for
// none), whose versions then begin again. The data and the ACL of the state change in one transaction, so nothing that
// an anonymous client has written ever looks protected.
func (l *Lock) Protect(ctx context.Context, data []byte, version int32) error {
	path := l.path + stateName
	if len(data) > maxRequest {
		return tooLarge(path, len(data))
	}
	var requests []any
	if version != noState {
		requests = append(requests, &zk.DeleteRequest{Path: path, Version: version})
	}
	requests = append(requests, &zk.CreateRequest{Path: path, Data: bytes.Clone(data), Acl: l.session.acl()})
	_, err := call(ctx, l.session, func(conn *client) ([]zk.MultiResponse, error) {
		const anyVersion = -1
		if _, err := conn.SetACL(l.path, l.session.acl(), anyVersion); err != nil {
			return nil, err
		}
		return conn.Multi(requests...)
	})
	return wrapPath("set the ACL of", l.path, err)
}
