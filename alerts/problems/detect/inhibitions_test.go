package detect

import (
	"os"
	"testing"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestOnlyTheCauseHidesStatus(t *testing.T) {
	unreachable := &Finding{Key: cluster.KeyUnreachable}
	lost := &Finding{Key: cluster.KeyEnsemble, Alert: alert.ZooKeeperQuorumLost.Name}
	atRisk := &Finding{Key: cluster.KeyEnsemble, Alert: alert.ZooKeeperQuorumAtRisk.Name}
	controller := &Finding{Key: cluster.KeyController}
	for name, c := range map[string]struct {
		cause      *Finding
		responding int
		mode       cluster.Mode
		err        error
		want       bool
	}{
		"no broker responds":             {cause: unreachable, want: true},
		"only new connections fail":      {cause: unreachable, responding: 1},
		"ZooKeeper has no quorum":        {cause: lost, want: true},
		"ZooKeeper still has a quorum":   {cause: atRisk},
		"ZooKeeper is no longer needed":  {cause: lost, mode: cluster.ModeKRaft},
		"no controller confirms":         {cause: controller, err: cluster.ErrNoController, want: true},
		"a read fails for another cause": {cause: controller, err: os.ErrDeadlineExceeded},
		"a broker is down":               {cause: &Finding{Key: cluster.BrokerKey(1)}},
	} {
		d := &Detector{Snapshot: clustertest.Unreadable(0, c.err)}
		d.Snapshot.BrokersResponding = c.responding
		d.Snapshot.Mode = c.mode
		p := &Finding{Key: cluster.KindFault.OfBroker(1)}
		clustertest.Equal(t, name, HidesStatus(d, p, c.cause), c.want)
		clustertest.Equal(t, name+", from an earlier poll", IsLeftUnchecked(d, p, c.cause), c.want)
		d.Problems = []*Finding{p}
		clustertest.Equal(t, name+", found again", IsLeftUnchecked(d, p, c.cause), false)
	}
}
