package nodes

import (
	"syscall"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// step is a poll, some seconds after the one before.
type step struct {
	seconds time.Duration
	changes []change
}

func after(seconds time.Duration, changes ...change) step { return step{seconds, changes} }

// closedAgo is for a broker that has closed its connection some seconds before the poll started.
func closedAgo(seconds time.Duration) change {
	return func(s *cluster.Snapshot) {
		err := &cluster.ClosedError{At: s.Started.Add(-seconds * time.Second), Err: syscall.ECONNREFUSED}
		s.Brokers[0].Probe = cluster.Probe{Status: cluster.BrokerRefused, Err: err}
	}
}

func readAfter(seconds time.Duration) change {
	return func(s *cluster.Snapshot) {
		s.Outcomes[cluster.SourcePartitions] = cluster.Outcome{Finished: s.Started.Add(seconds * time.Second)}
	}
}

// also adds a partition on all brokers whose ISR is complete.
func also(leader int32) change {
	return func(s *cluster.Snapshot) {
		metadata, _ := s.Metadata.Get()
		all := []int32{0, 1, 2}
		metadata.Topics[0].Partitions = append(metadata.Topics[0].Partitions, clustertest.Part(1, all, leader, all))
	}
}

func reassigned(s *cluster.Snapshot) {
	lags(s)
	partition(s).Replicas = []int32{1, 2}
}

func offline(s *cluster.Snapshot) {
	metadata, _ := s.Metadata.Get()
	metadata.OfflineReplicasKnown = true
	partition(s).Offline = []int32{0}
}

func failedDir(s *cluster.Snapshot)  { s.Brokers[0].LogDirs = []cluster.LogDir{{Failed: true}} }
func kraft(s *cluster.Snapshot)      { s.Mode = cluster.ModeKRaft }
func reconnects(s *cluster.Snapshot) { s.Brokers[0].Probe.Connected = s.Started }

func playShutdown(steps []step) *scene {
	var g scene
	for _, s := range steps {
		g.poll(s.seconds*time.Second, s.changes...)
	}
	return &g
}

func TestControlledShutdowns(t *testing.T) {
	for name, steps := range map[string][]step{
		"down soon after its connection closed": {after(0), after(15, down, closedAgo(5))},
		"a hand-over, and a late poll":          {after(0), after(15, lags), after(30, down, closedAgo(25))},
		"only the leaders have moved so far":    {after(0), after(15, lags, also(1)), after(15, down, closedAgo(10))},
		"a hand-over, and a missed poll":        {after(0), after(15, lags), after(15, unreadable), after(15, down, closedAgo(20))},
		"a missed poll, and a hand-over":        {after(0), after(15, unreadable), after(5, lags), after(15, down, closedAgo(10))},
		"a hand-over, and a new session":        {after(0, session(1, -time.Hour)), after(15, lags), after(15, session(2, 0), reconnects)},
		"silent, but still registered":          {after(0), after(15, lags, closedAgo(10))},
		"a follower is silent and registered":   {after(0, follows), after(15, lags, closedAgo(10))},
		"a follower's replicas are offline":     {after(0, follows), after(15, lags, offline), after(15, down, closedAgo(10))},
		"it stops during a poll":                {after(0), after(15, closedAgo(-1)), after(5, down, closedAgo(4))},
		"fenced while it copies the metadata":   {after(0), after(15, lags, fenced), after(15, down, closedAgo(14))},
		"a controller failover delays a poll":   {after(0), after(15, unreadable, closedAgo(0)), after(2, down, closedAgo(2))},
		"a laggard is down at once":             {after(0, lags), after(120, down, closedAgo(1))},
	} {
		clustertest.Equal(t, name, playShutdown(steps).verdicts("0"), "orderly")
	}
}

func TestCrashes(t *testing.T) {
	// expired is a poll that comes too late to tell anything by itself.
	expired := after(15, down, closedAgo(9))
	for name, steps := range map[string][]step{
		"no poll before the session expired":  {after(0), expired},
		"a missed poll":                       {after(0), after(15, unreadable, closedAgo(0)), after(9, down, closedAgo(9))},
		"the registrations are unknown":       {after(0), after(15, lags, unreadable, closedAgo(9)), expired},
		"frozen until it is killed in a poll": {after(0), after(15, hangs), after(15, closedAgo(-1)), after(2, down, closedAgo(1))},
		"a slow poll":                         {after(0), after(15, down, closedAgo(4), readAfter(4))},
		"a short session":                     {after(0), after(15, closedAgo(0)), after(4, down, closedAgo(4))},
		"after an election":                   {after(0), after(15, follows, closedAgo(0)), expired},
		"after a reassignment":                {after(0), after(15, reassigned, also(1), closedAgo(0)), expired},
		"after an unseen election and lag":    {after(0), after(40, lags), expired},
		"after a log directory failed":        {after(0), after(15, lags, offline, failedDir), expired},
		"a follower":                          {after(0, follows), after(15, follows, closedAgo(0)), expired},
		"a follower that has begun to lag":    {after(0, follows), after(15, lags), expired},
		"a laggard":                           {after(0, lags), after(15, lags, closedAgo(0))},
		"a laggard that is still in one ISR":  {after(0, follows), after(15, lags, also(1), closedAgo(0)), expired},
		"a new laggard in KRaft mode":         {after(0, follows, kraft), after(15, lags, kraft, closedAgo(0))},
		"its leaders drop it first":           {after(0, follows), after(15, follows, closedAgo(0)), after(10, lags, closedAgo(10))},
		"in the middle of the hand-over":      {after(0), after(15, lags, also(0)), expired},
		"long after a hand-over":              {after(0), after(15, lags), after(61, down, closedAgo(9))},
		"in sync again after a hand-over":     {after(0), after(15, lags), after(15), expired},
		"it has started again unseen":         {after(0), after(20, lags, reconnects), expired},
		"it has lost its session before":      {after(0), after(15, lags, fenced, behind(0)), after(1, down, closedAgo(0))},
		"frozen or cut off between two polls": {after(0), after(15, down, closedAgo(0), behind(0))},
		"frozen while the ISRs were unknown":  {after(0), after(15, hangs, unreadable), after(15, down, closedAgo(0))},
		"frozen until a poll found it down":   {after(0), after(15, down, closedAgo(-3), readAfter(1))},
		"evenkeel has just started":           {after(0, lags), expired},
	} {
		clustertest.Equal(t, name, playShutdown(steps).verdicts("0"), "counts")
	}
}

func TestEvenkeelRestartsDuringShutdown(t *testing.T) {
	g := playShutdown([]step{after(0)})
	g.restartEvenkeel()
	g.poll(time.Second, lags, refuses)
	clustertest.Equal(t, "verdict", g.verdicts("0"), "counts")
}
