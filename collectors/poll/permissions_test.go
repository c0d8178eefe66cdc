package poll

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// permissionsPoller polls a cluster for which DescribeCluster returns some permissions, which may be nil.
func permissionsPoller(t *testing.T, described *cluster.Permissions) (*fakeCluster, *Poller) {
	f := newKRaft()
	f.clusterView.Permissions = described
	f.permissions = &cluster.Permissions{}
	p := kraftPoller(t, f)
	p.isCommand = false
	p.cfg.Rebalance.Mode = config.ModeAuto
	p.cfg.Poll.Interval = 15 * time.Second
	return f, p
}

func pollFor(t *testing.T, p *Poller, d time.Duration) (last *cluster.Snapshot) {
	for range d / p.cfg.Poll.Interval {
		time.Sleep(p.cfg.Poll.Interval)
		last = p.poll(t)
	}
	return last
}

func TestAlterIsNoticedWithinAMinute(t *testing.T) {
	// DescribeCluster is not sent with ZooKeeper, and lists no operations after a denial.
	for _, described := range []*cluster.Permissions{nil, {}} {
		synctest.Test(t, func(t *testing.T) {
			f, p := permissionsPoller(t, described)
			p.poll(t)
			for _, mayAlter := range []bool{true, false, true} {
				f.permissions = &cluster.Permissions{Alter: mayAlter, Describe: mayAlter}
				clustertest.Equal(t, "ALTER", pollFor(t, p, 45*time.Second).Permissions.Alter, mayAlter)
			}
			clustertest.Equal(t, "requests", len(f.calls("permissions")), 4)

			f.permissions = nil
			f.fail["permissions"] = os.ErrDeadlineExceeded
			if got := pollFor(t, p, time.Minute).Permissions; got == nil || !got.Alter {
				t.Errorf("got %+v after an error, want the last answer", got)
			}
		})
	}
}

func TestPermissionsAreNotRequestedNeedlessly(t *testing.T) {
	for name, change := range map[string]func(*fakeCluster, *Poller){
		"mode off":        func(_ *fakeCluster, p *Poller) { p.cfg.Rebalance.Mode = config.ModeOff },
		"a command":       func(_ *fakeCluster, p *Poller) { p.isCommand = true },
		"Kafka 2.3":       func(f *fakeCluster, _ *Poller) { f.identity.Reassignments = false },
		"DescribeCluster": func(f *fakeCluster, _ *Poller) { f.clusterView.Permissions = &cluster.Permissions{Describe: true} },
	} {
		synctest.Test(t, func(t *testing.T) {
			f, p := permissionsPoller(t, nil)
			change(f, p)
			pollFor(t, p, time.Minute)
			clustertest.Equal(t, name, len(f.calls("permissions")), 0)
		})
	}
}
