//go:build simulation

package lives

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestIncidents(t *testing.T) {
	for name, c := range map[string]struct {
		release   string
		overrides []string
		steps     string
		// want has the severity, the title and the outcome of each incident, the newest first.
		want []string
	}{
		"a growing outage": {
			release: "3.9",
			steps: "grow to 4 brokers; wait 3m; kill broker 1; wait 3m; kill broker 2; wait 6m; kill and start evenkeel; kill broker 3; wait 6m; " +
				"start broker 3; wait 3m; start broker 1; start broker 2; wait 8m",
			want: []string{"critical: 3 of 4 brokers are down (1, 2, 3) (and 4 more problems): KafkaUnderMinISR, KafkaOfflinePartitions fired"},
		},
		"groups within their objective": {
			release: "4.4",
			steps:   "wait 10m; slow down group billing; wait 7m; start group billing; stop group shipping; wait 11m; start group shipping; wait 2m",
			want: []string{
				"info: Consumer group shipping is not committing: no alert: within its lag objective",
				"info: Consumer group billing is falling behind: no alert: within its lag objective",
			},
		},
		"planned work and a crash": {
			release: "4.4",
			steps: "poll every 1m; wait 3m; announce 1 for 1h; stop broker 1; wait 15m; start broker 1; wait 8m; " +
				"restart the brokers in ascending order, 1 at a time, for 90s each; wait 3m; kill broker 1; wait 3m; start broker 1; wait 2m",
			want: []string{
				"warning: Broker 1 (kafka1:9092) is down: no alert: it ended before the delay of KafkaBrokerDown had passed",
				"planned: Rolling restart of brokers 0, 1, 2: no alert: each node was back in time",
				"planned: Maintenance of broker 1: no alert: announced maintenance",
			},
		},
		"a crash whose partitions have new leaders": {
			release: "4.4",
			steps:   "wait 3m; kill broker 1; wait 4m",
			want:    []string{"warning: Broker 1 (kafka1:9092) is down: no alert yet: the delay of KafkaBrokerDown has not passed"},
		},
		"a clean stop of a broker whose alert is muted": {
			release: "4.4", overrides: []string{"KafkaBrokerDown: {severity: info}"},
			steps: "wait 3m; stop broker 1; wait 12m; start broker 1; wait 2m",
			want:  []string{"info: Broker 1 (kafka1:9092) is down: KafkaBrokerDown fired"},
		},
		"a crash that is announced afterwards": {
			release: "4.4",
			steps:   "wait 3m; kill broker 1; wait 4m; announce 1 for 1h; wait 10m; start broker 1; wait 2m",
			want:    []string{"warning: Broker 1 (kafka1:9092) is down: no alert: announced maintenance"},
		},
		"one controller may have crashed": {
			release: "4.4",
			steps:   "wait 3m; stop voter 1; wait 1m; start voter 1; wait 2m",
			want:    []string{"info: Downtime of controller 3001: no alert: each node was back in time"},
		},
		"a roll of the controllers": {
			release: "4.4",
			steps:   "wait 3m; roll the voters with 60s of downtime; wait 2m",
			want:    []string{"planned: Rolling restart of controllers 3000, 3001, 3002: no alert: each node was back in time"},
		},
		"an outage beside an old fault": {
			release: "2.8",
			steps:   "poll every 1m; grow to 6 brokers; wait 3m; kill broker 1; wait 70m; let the replicas of broker 2 lag; wait 5m",
			want: []string{
				"critical: Replication is lagging from broker 0 to broker 2 (and 1 more problem): KafkaUnderMinISR fired",
				"warning: Broker 1 (kafka1:9092) is down: KafkaBrokerDown fired",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			watchOnCall(t, c.release, c.overrides, c.steps, func(w *onCall) {
				var got []string
				for _, in := range w.recorded() {
					severity := in.Severity
					if in.IsPlanned {
						severity = "planned"
					}
					got = append(got, fmt.Sprintf("%s: %s: %s", severity, in.Title, in.Outcome))
				}
				if !slices.Equal(got, c.want) {
					t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(c.want, "\n"))
				}
			})
		})
	}
}
