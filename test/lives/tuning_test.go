//go:build simulation

package lives

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestTuning(t *testing.T) {
	for name, c := range map[string]struct {
		global string
		tune   func(*settings)
		fault  string
		// want is the only alert, with its severity and its team label. It fires within two polls after the delay.
		want  string
		delay time.Duration
	}{
		"a cluster's override is merged over the global one": {
			global: "KafkaBrokerDown: {severity: critical, for: 1m, labels: {team: all}}",
			tune:   func(s *settings) { s.clusterOverrides = "KafkaBrokerDown: {for: 12m}" },
			fault:  "stop broker 1",
			want:   "KafkaBrokerDown 1 critical all", delay: 12 * time.Minute,
		},
		"a cluster enables an alert, and changes its labels": {
			global: "KafkaBrokerDown: {enabled: false, labels: {team: all, severity: critical}}",
			tune: func(s *settings) {
				s.clusterOverrides = "KafkaBrokerDown: {enabled: true, for: 3m, severity: info, labels: {team: own}}"
			},
			fault: "stop broker 1",
			want:  "KafkaBrokerDown 1 info own", delay: 3 * time.Minute,
		},
		"a cluster has a lower threshold": {
			tune:  func(s *settings) { s.clusterOverrides = "KafkaManyBrokersDown: {threshold: 1}" },
			fault: "kill broker 1",
			want:  "KafkaManyBrokersDown critical", delay: 2 * time.Minute,
		},
		"the delay of a group comes first": {
			global: "KafkaConsumerGroupLagging: {for: 1h}",
			tune: func(s *settings) {
				s.clusterOverrides = "KafkaConsumerGroupLagging: {for: 30m}"
				s.objective = objective{group: "billing", severity: "critical", maxLag: 30 * time.Second, delay: "1m"}
			},
			fault: "stop group billing",
			want:  "KafkaConsumerGroupLagging billing critical", delay: 90 * time.Second,
		},
		"the delay of a topic comes first": {
			tune: func(s *settings) {
				s.traffic = trafficObjective{topic: "orders", maxSilence: 5 * time.Minute, delay: "7m"}
			},
			fault: "stop the producers of orders",
			want:  "KafkaTopicSilent orders warning", delay: 12 * time.Minute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			watchOnCall(t, "4.4", slices.DeleteFunc([]string{c.global}, func(o string) bool { return o == "" }), "wait 1m", func(w *onCall) {
				reload(func(s *settings, _ arguments) { c.tune(s) })(w.life, nil)
				w.follow([]string{"wait 6m", c.fault})
				began := time.Now()
				w.follow([]string{fmt.Sprint("wait ", c.delay+time.Minute)})
				if len(w.firing) != 1 {
					t.Errorf("got %v, want %s", w.firing, c.want)
					return
				}
				fired := w.firing[0]
				if got := strings.TrimSpace(fired.alert() + " " + fired.severity() + " " + fired.labels.Get("team")); got != c.want {
					t.Errorf("got %s, want %s", got, c.want)
				}
				if late := fired.at.Sub(began) - c.delay; late.Abs() > 2*w.settings.interval+pollTime {
					t.Errorf("fired %s after its delay", late)
				}
				// A reload that concerns another alert sends nothing.
				reload(func(s *settings, _ arguments) {
					s.clusterOverrides = strings.TrimPrefix(s.clusterOverrides+", KafkaDiskFilling: {for: 1h}", ", ")
				})(w.life, nil)
				w.follow([]string{"wait 7m"})
				if !slices.ContainsFunc(w.firing, fired.equals) {
					t.Errorf("got %v after a reload, want %v", w.firing, fired)
				}
			})
		})
	}
}
