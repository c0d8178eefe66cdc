package lives

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
)

const removeOverride = "remove the override"

var overrideSteps = []step{
	{text: "override ALERT with FIELD VALUE", do: reload(func(s *settings, a arguments) {
		s.override = override{alert: a["ALERT"], field: strings.TrimSuffix(a["FIELD"], ":"), value: a["VALUE"]}
	})},
	{text: removeOverride, do: endOverride},
}

func endOverride(l *life, a arguments) {
	if l.settings.override.alert != "" {
		reload(func(s *settings, _ arguments) { s.override = override{} })(l, a)
	}
}

// override is an entry of alerts.overrides, if it has an alert.
type override struct{ alert, field, value string }

// The fields of an override.
const (
	enabledField   = "enabled"
	delayField     = "for"
	thresholdField = "threshold"
	severityField  = "severity"
)

func (o override) String() string { return fmt.Sprintf("%s: {%s: %s}", o.alert, o.field, o.value) }

// observeOverride notes the override in force, and forgets those whose effects have passed. A problem can be recurring
// for two delays, and a disabled alert has to count its occurrences again for up to six.
func (t *truth) observeOverride() {
	for o, last := range t.overridden {
		if time.Since(last) > 6*defaultAlerts[o.alert].After+lingering {
			delete(t.overridden, o)
		}
	}
	if o := t.settings.override; o.alert != "" {
		t.overridden[o] = time.Now()
	}
}

// overrides reports whether an override of one of some fields may affect an alert.
func (t *truth) overrides(alert string, fields ...string) bool {
	for o := range t.overridden {
		if o.alert == alertName(alert) && slices.Contains(fields, o.field) {
			return true
		}
	}
	return false
}

// longestDelay returns the built-in delay of an alert, or a longer one of an override.
func (t *truth) longestDelay(alert string) time.Duration {
	longest := recurringDelay(alert)
	for o := range t.overridden {
		if o.alert == alertName(alert) && o.field == delayField {
			longest = max(longest, arguments{"VALUE": o.value}.duration("VALUE"))
		}
	}
	return longest
}

// maySilence reports whether an override may keep a fault from alerting on time. A disabled alert suppresses no other.
func (t *truth) maySilence(f *fault) bool {
	mayOutrank := func(alert string) bool { return t.overrides(alert, delayField, thresholdField, severityField) }
	return t.overrides(f.alerts[0], enabledField) || slices.ContainsFunc(f.alerts, mayOutrank)
}

// isInformation reports whether the override in force keeps the problems of an alert from changing the health status.
func (s *settings) isInformation(alert string) bool {
	return s.override == override{alert: alert, field: severityField, value: "info"}
}

// TestOverrideExcusesOnlyItsProblem checks the oracle: beside a hidden fault, an override excuses "healthy" only if it
// makes information of a problem that is on the page.
func TestOverrideExcusesOnlyItsProblem(t *testing.T) {
	const blind = "EvenkeelCollectorFailing"
	for name, c := range map[string]struct {
		severity  string
		shown     string
		isExcused bool
	}{
		"information":              {severity: "info", shown: blind, isExcused: true},
		"another severity":         {severity: "critical", shown: blind},
		"another alert's problem":  {severity: "info", shown: "KafkaBrokerNotReady"},
		"a problem without alerts": {severity: "info"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLife(t, script{release: "4.4"})
			l.settings.override = override{alert: blind, field: severityField, value: c.severity}
			l.truth.observeOverride()
			l.truth.faults = map[string]*fault{"a hidden fault": {alerts: []string{"KafkaUnderReplicated 1"}, isHidden: true}}
			l.checkFaults(report{verdict: "healthy", problems: []api.Problem{{Alert: c.shown}}})
			if l.holds() != c.isExcused {
				t.Errorf("got the violation %v, want an excuse: %t", l.violation, c.isExcused)
			}
		})
	}
}

// overrideValues returns looser and stricter overrides for an alert.
func overrideValues(alert string) []string {
	a := defaultAlerts[alert]
	all := []string{"enabled: false", "for: 0s", "for: 1m", "for: 1h", "severity: info"}
	if a.Severity == "critical" {
		all = append(all, "severity: warning")
	} else {
		all = append(all, "severity: critical")
	}
	switch {
	case a.Unit == "":
		return all
	case alert == "KafkaDiskFilling":
		return append(all, "threshold: 0", "threshold: 50")
	case a.Threshold == 0:
		return append(all, "threshold: 1000")
	default:
		return append(all, "threshold: 1000", fmt.Sprint("threshold: ", a.Threshold/2))
	}
}

var (
	outageAlerts  = []string{"KafkaBrokerDown", "KafkaBrokerFlapping", "KafkaManyBrokersDown", offline, underMinISR}
	laggingAlerts = []string{"KafkaUnderReplicated", "KafkaISRFlapping", underMinISR}
)

// alertsOfSteps contains the alerts that some steps tend to cause.
var alertsOfSteps = map[string][]string{
	"stop broker BROKER":                          outageAlerts,
	"kill broker BROKER":                          outageAlerts,
	"freeze broker BROKER":                        outageAlerts,
	"stop the rack of broker BROKER":              outageAlerts,
	"let the replicas of broker BROKER lag":       laggingAlerts,
	"cut the followers off from broker BROKER":    laggingAlerts,
	"cut the link from broker BROKER to the next": laggingAlerts,
	"break a disk of broker BROKER":               {"KafkaLogDirOffline"},
	"let broker BROKER keep loading groups":       {"KafkaBrokerNotReady"},
	"cut off broker BROKER":                       {"KafkaBrokerUnreachable"},
	"let broker BROKER refuse connections":        {"KafkaBrokerUnreachable"},
	"slow down broker BROKER":                     {brokerSlow},
	"nearly fill both disks of broker BROKER":     {"KafkaDiskFilling"},
	"stop voter VOTER":                            {"KafkaQuorumAtRisk", "ZooKeeperQuorumAtRisk"},
	"stop a controller":                           {"KafkaQuorumAtRisk"},
	"stop two controllers":                        {"KafkaNoController"},
	"stop two ZooKeeper servers":                  {"ZooKeeperQuorumLost"},
	electVoter:                                    {controllerFlapping},
	"let REQUEST requests FAIL":                   {"KafkaStatusUnknown", "EvenkeelCollectorFailing"},
}

// addOverride overrides the alert of a fault in half of the lives, before the fault or a few steps into it. It prefers
// an intermittent fault, and leaves the other steps as they are.
func addOverride(seed uint64, steps []string) []string {
	random := rand.New(rand.NewPCG(seed, 2))
	var faults []int
	for i, line := range steps {
		if alertsOfLine(line) == nil {
			continue
		}
		if intermittentStep(line) != nil {
			faults = []int{i}
			break
		}
		faults = append(faults, i)
	}
	if len(faults) == 0 || random.IntN(2) == 0 {
		return steps
	}
	at := choose(random, faults)
	alert := choose(random, alertsOfLine(steps[at]))
	at = min(at+choose(random, []int{0, 0, 2, 3}), len(steps))
	return slices.Insert(steps, at, fmt.Sprintf("override %s with %s", alert, choose(random, overrideValues(alert))))
}

func alertsOfLine(line string) []string {
	if intermittentStep(line) != nil {
		_, line, _ = strings.Cut(line, ": ")
	}
	return alertsOfSteps[findStep(line).text]
}
