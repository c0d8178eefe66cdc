//go:build verify

package rebalance

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const modelClusters = 400

// TestRebalanceModel_Mutants checks that the oracle notices when a rule is missing or too weak. Otherwise
// TestRebalanceModel_Invariants would prove nothing about it.
func TestRebalanceModel_Mutants(t *testing.T) {
	without := func(reason Reason) func(m *model) {
		return func(m *model) {
			drop := func(r rule) bool { return r.reason == reason }
			m.clusterRules = slices.DeleteFunc(slices.Clone(m.clusterRules), drop)
			m.partitionRules = slices.DeleteFunc(slices.Clone(m.partitionRules), drop)
		}
	}
	for _, reason := range Reasons {
		// The first is no rule. The others also start the settle time again, so only manual elections need them.
		if reason == MetadataUnavailable || reason == ReplicaUnavailable || reason == BrokerProblem {
			continue
		}
		t.Run("without "+string(reason), func(t *testing.T) { expectNoticed(t, reason, without(reason)) })
	}
	isUnstable := func(r rule) bool { return r.reason == ClusterUnstable }
	t.Run("new trouble is ignored", func(t *testing.T) {
		expectNoticed(t, ClusterUnstable, func(m *model) { m.clusterRules = slices.DeleteFunc(slices.Clone(m.clusterRules), isUnstable) })
	})
	t.Run("old trouble is ignored", func(t *testing.T) {
		expectNoticed(t, ClusterUnstable, func(m *model) { m.partitionRules = slices.DeleteFunc(slices.Clone(m.partitionRules), isUnstable) })
	})
	t.Run("short settle time", func(t *testing.T) { expectNoticed(t, Settling, func(m *model) { m.policy.Settle -= time.Minute }) })
	t.Run("an explicit settle is skipped", func(t *testing.T) { expectNoticed(t, Settling, func(m *model) { m.policy.TrustsRestarts = true }) })
	t.Run("crashes are trusted", func(t *testing.T) {
		expectNoticed(t, Settling, func(m *model) { m.showRestart = func(r *cluster.Restart) { r.IsSuspect = false } })
	})
	t.Run("old snapshots", func(t *testing.T) { expectNoticed(t, MetadataUnavailable, func(m *model) { m.policy.MaxAge *= 4 }) })
}

func expectNoticed(t *testing.T, reason Reason, change func(m *model)) {
	t.Helper()
	t.Parallel()
	for seed := range uint64(modelClusters) {
		m := newModel(seed)
		change(m)
		m.play()
		if strings.HasPrefix(m.failure, string(reason)+": ") {
			return
		}
	}
	t.Errorf("not noticed in %d clusters", modelClusters)
}
