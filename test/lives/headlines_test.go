//go:build simulation

package lives

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/alerts/incidents"
)

func TestHeadlines(t *testing.T) {
	const reconnect = "cut off broker 0; cut off broker 1; cut off broker 2; wait 30s; " +
		"heal the network of broker 0; heal the network of broker 1; heal the network of broker 2; "
	for name, c := range map[string]struct {
		release string
		steps   string
		filter  incidents.Filter
		// want has the severity, the title and the duration of each headline, the newest first.
		want []string
	}{
		"a broker after a break in the network": {
			release: "4.4",
			steps:   "wait 3m; " + reconnect + "wait 3m; kill broker 1; wait 15m",
			filter:  incidents.Filter{Broker: new(int32(1))},
			want: []string{
				"warning: Broker 1 (kafka1:9092) is down, 14 min so far",
				"warning: Broker 1 (kafka1:9092) is not responding, 25 s",
			},
		},
		"a crash after an election in ZooKeeper": {
			release: "2.8",
			steps:   "wait 3m; stop two ZooKeeper servers; wait 15s; start all voters; wait 1m; kill broker 1; wait 15m",
			want:    []string{"warning: Broker 1 (kafka1:9092) is down, 14 min so far", "critical: ZooKeeper has no quorum, 15 s"},
		},
		"a group that stops after an outage": {
			release: "4.4",
			steps: "give group billing a critical objective of 5m; set min.insync.replicas of orders to 3; wait 8m; " +
				"hang group billing; wait 1m; kill broker 1; wait 12m; start broker 1; start group billing; wait 6m; " +
				"stop group billing; wait 7m; start group billing; wait 4m",
			filter: incidents.Filter{Group: "billing"},
			want: []string{
				"critical: Consumer group billing is lagging, 2 min",
				"info: Consumer group billing is lagging (began in an outage: Broker 1 (kafka1:9092) is down), 13 min",
			},
		},
		"two groups with different causes": {
			release: "4.4",
			steps:   "wait 10m; stop group billing; hang group shipping at the last partition; wait 25m",
			want: []string{
				"warning: Consumer group shipping is lagging, 9 min so far",
				"warning: Consumer group billing is lagging, 9 min so far",
			},
		},
		"reassignments of different topics": {
			release: "4.4",
			steps: "grow to 4 brokers; let each move of orders take 3m; let each move of payments take 3m; wait 3m; " +
				"move a partition of orders to 3 brokers from 1 on; wait 6m; move a partition of payments to 3 brokers from 1 on; wait 6m",
			want: []string{
				"info: A reassignment is copying topic payments to broker 3 without a throttle, 3 min",
				"info: A reassignment is copying topic orders to broker 3 without a throttle, 3 min",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			watchOnCall(t, c.release, nil, c.steps, func(w *onCall) {
				list := watcherOf(w.evenkeel.exporter).Incidents().List(c.filter)
				var got []string
				for _, in := range list.Incidents {
					got = append(got, fmt.Sprintf("%s: %s, %s", in.Severity, in.Title, in.Headline.Duration(list.LastPoll)))
				}
				if !slices.Equal(got, c.want) {
					t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(c.want, "\n"))
				}
			})
		})
	}
}
