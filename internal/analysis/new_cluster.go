package analysis

import "github.com/evenkeel/evenkeel/internal/cluster"

// observeLoss adds whether the cluster has lost its metadata. A disposable cluster starts over instead, so that nothing
// that happened to its predecessors counts against it, even if they had the same ID.
func (a *Analysis) observeLoss(s *cluster.Snapshot) {
	s.LostMetadata = a.loss.Observe(s, a.cfg.Addresses())
	if s.LostMetadata != nil && a.cfg.Disposable {
		s.LostMetadata = nil
		a.Restore(Saved{ID: a.clusterID}, s.Finished)
	}
}

// Accept stops reporting that the cluster with this ID has replaced the former one.
func (a *Analysis) Accept(id string) { a.loss.Accept(id) }
