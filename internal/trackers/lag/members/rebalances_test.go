package members

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

const interval = 15 * time.Second

// The polls of each case find a rebalance for half an hour, unless it returns another state.
func TestLongRebalance(t *testing.T) {
	const preparing = cluster.GroupPreparing
	// replaced returns the ID of a member that gets a new one after each period.
	replaced := func(name string, since, period time.Duration) string { return fmt.Sprint(name, int(since/period)) }
	for name, c := range map[string]struct {
		poll func(since time.Duration) (cluster.GroupState, []string)
		want cluster.GroupSymptom
	}{
		"a member joins": {func(time.Duration) (cluster.GroupState, []string) {
			return preparing, []string{"a", "b", "c", "new"}
		}, cluster.LongRebalance},
		"a member leaves, and later another": {func(since time.Duration) (cluster.GroupState, []string) {
			return preparing, []string{"a", "b"}[:2-min(since/(20*time.Minute), 1)]
		}, cluster.LongRebalance},
		"Kafka keeps dropping the new member": {func(since time.Duration) (cluster.GroupState, []string) {
			return preparing, []string{"a", "b", "c", replaced("new", since, newMemberTimeout)}
		}, cluster.LongRebalance},
		"the old members leave one by one": {func(since time.Duration) (cluster.GroupState, []string) {
			return preparing, []string{"a", "b", "c"}[:3-min(since/(10*time.Minute), 2)]
		}, cluster.RebalanceLoop},
		"a member keeps returning": {func(since time.Duration) (cluster.GroupState, []string) {
			return preparing, []string{"a", "b", replaced("c", since, 2*time.Minute)}
		}, cluster.RebalanceLoop},
		"a member keeps crashing": {func(since time.Duration) (cluster.GroupState, []string) {
			return preparing, []string{"a", "b", replaced("c", since, time.Minute)}
		}, cluster.CrashLoop},
		"the same members keep starting over": {func(since time.Duration) (cluster.GroupState, []string) {
			return []cluster.GroupState{preparing, cluster.GroupCompleting}[since/time.Minute%2], []string{"a", "b", "c"}
		}, cluster.RebalanceLoop},
		"each of several rebalances is long": {func(since time.Duration) (cluster.GroupState, []string) {
			return []cluster.GroupState{cluster.GroupStable, preparing}[since/(3*time.Minute)%2], []string{"a", "b", "c"}
		}, cluster.RebalanceLoop},
		"it follows an earlier loop": {func(since time.Duration) (cluster.GroupState, []string) {
			if since < 5*time.Minute {
				return preparing, []string{"a", replaced("b", since, time.Minute)}
			}
			return []cluster.GroupState{cluster.GroupStable, preparing}[min(since/(10*time.Minute), 1)], []string{"a", "b4"}
		}, cluster.LongRebalance},
	} {
		for _, every := range []time.Duration{5 * time.Second, interval, 35 * time.Second, time.Minute} {
			var r Rebalances
			start := time.Unix(1e9, 0)
			now := start
			r.Observe(groupWith(cluster.GroupStable, "a", "b", "c"), start.Add(-every), every)
			for since := time.Duration(0); since < 30*time.Minute; since += every {
				state, members := c.poll(since)
				now = start.Add(since)
				r.Observe(groupWith(state, members...), now, every)
			}
			clustertest.Equal(t, name+", every "+every.String(), r.Symptom(now), c.want)
		}
	}
}

func groupWith(state cluster.GroupState, members ...string) *cluster.Group {
	g := &cluster.Group{State: state}
	for _, id := range members {
		g.Clients = append(g.Clients, cluster.GroupClient{MemberID: id})
	}
	return g
}
