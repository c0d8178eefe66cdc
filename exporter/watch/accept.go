package watch

import (
	"context"
	"errors"
	"fmt"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

var (
	errNoNewCluster = errors.New("there is no new cluster to accept")
	errNotRunning   = errors.New("the new cluster is not running yet: try again when its brokers are up")
	errPinned       = errors.New("ZooKeeper still leads to the former cluster: update or remove zookeeper.servers, and restart evenkeel")
)

// AcceptCluster accepts the cluster that has replaced the former one, or to which the bootstrap addresses now lead. It
// returns the ID of that cluster, which is empty before Kafka 0.10.1.
func (w *Watcher) AcceptCluster(ctx context.Context) (id string, err error) {
	s, err := w.pollAfter(ctx, w.reader.CheckBootstrapNow)
	if err != nil {
		return "", err
	}
	id, err = acceptableID(s)
	if err != nil {
		return "", err
	}
	_, err = w.pollAfter(ctx, func() {
		w.analysis.Accept(id)
		if s.Bootstrap.OtherCluster != nil {
			w.reader.FollowBootstrap()
		}
	})
	if err != nil {
		return "", err
	}
	// If both clusters have the same ID, the loss of the former topics can only be accepted once a poll has found it.
	if s.Bootstrap.OtherCluster != nil && id == s.LastClusterID {
		_, err := w.pollAfter(ctx, func() {
			w.analysis.Accept(id)
			// The problem only resolves once an address is known to lead to the watched cluster.
			w.reader.CheckBootstrapNow()
		})
		if err != nil {
			return "", err
		}
	}
	if err := w.state.Flush(); err != nil {
		return "", fmt.Errorf("the new cluster is only accepted until evenkeel restarts: %w", err)
	}
	return id, nil
}

func acceptableID(s *cluster.Snapshot) (string, error) {
	switch other := s.Bootstrap.OtherCluster; {
	case other != nil && other.IsPinnedByZooKeeper:
		return "", errPinned
	case other != nil:
		return other.ID, nil
	case !s.Reachable(), !s.Metadata.OK(), s.ZooKeeper.IsUnread:
		// This is also the state in which brokers refuse to join a cluster that has really lost its metadata.
		return "", errNotRunning
	case s.LostMetadata == nil:
		return "", errNoNewCluster
	default:
		return s.LastClusterID, nil
	}
}
