package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// status is the part of the API's response that the demo uses.
type status struct {
	Verdict  string
	Troubles []struct {
		Severity, Text string
		Alerts         []struct{}
	}
	Maintenance []struct{}
	Ensemble    struct {
		Servers []struct{ Name, Mode string }
	} `json:"zookeeper"`
	Quorum  *struct{ Leader int }
	Brokers []struct {
		ID     int
		Status string
		Ratio  *float64 `json:"leader_imbalance_ratio"`
	}
	Topics map[string][]struct {
		Leader *int
		ISR    []int
	}
	Groups map[string]group
	// OldGroups store their offsets in ZooKeeper.
	OldGroups map[string]group `json:"old_groups"`
}

type group struct {
	Abandoned bool
	Exemption string
	Topics    map[string][]struct{ Lag *int64 }
}

// await waits until done returns true for evenkeel's status.
func (w *evenkeel) await(ctx context.Context, done func(status) bool) (status, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var last error
	for {
		v, err := w.status(ctx)
		if err == nil && done(v) {
			return v, nil
		}
		last = err
		select {
		case <-ctx.Done():
			if last == nil {
				last = fmt.Errorf("last status:\n%s", v)
			}
			return v, fmt.Errorf("%w: %w", ctx.Err(), last)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func (w *evenkeel) status(ctx context.Context) (status, error) {
	var v status
	text, err := w.get(ctx, "/api/v1/clusters/demo")
	if err != nil {
		return v, err
	}
	err = json.Unmarshal(text, &v)
	return v, err
}

func (v status) isHealthy() bool {
	return v.Verdict == "healthy" && v.isr() == "2 2" && v.lag(activeGroup) != "unknown"
}

// isQuiet reports whether no alert is pending or firing.
func (v status) isQuiet() bool {
	for _, t := range v.Troubles {
		if len(t.Alerts) > 0 {
			return false
		}
	}
	return v.Verdict == "healthy"
}

// leaders returns the leaders of the topic, ordered by partition.
func (v status) leaders() string {
	var all []string
	for _, p := range v.Topics[topic] {
		if p.Leader == nil {
			all = append(all, "unknown")
		} else {
			all = append(all, fmt.Sprint(*p.Leader))
		}
	}
	return strings.Join(all, " ")
}

// isr returns the sizes of the ISRs, ordered by partition.
func (v status) isr() string {
	var all []string
	for _, p := range v.Topics[topic] {
		all = append(all, fmt.Sprint(len(p.ISR)))
	}
	return strings.Join(all, " ")
}

func (v status) lag(name string) string {
	sum := int64(0)
	partitions := slices.Concat(v.Groups[name].Topics[topic], v.OldGroups[name].Topics[topic])
	for _, p := range partitions {
		if p.Lag == nil {
			return "unknown"
		}
		sum += *p.Lag
	}
	if len(partitions) == 0 {
		return "unknown"
	}
	return fmt.Sprint(sum)
}

func (v status) status(broker int) string {
	for _, b := range v.Brokers {
		if b.ID == broker {
			return b.Status
		}
	}
	return ""
}

// ratio returns a broker's imbalance ratio, or -1 if it is unknown.
func (v status) ratio(broker int) float64 {
	for _, b := range v.Brokers {
		if b.ID == broker && b.Ratio != nil {
			return *b.Ratio
		}
	}
	return -1
}

// hasLeaderOtherThan reports whether another server leads the ZooKeeper ensemble or the KRaft quorum.
func (v status) hasLeaderOtherThan(old *testbed.Server) bool {
	if v.Quorum != nil {
		return v.Quorum.Leader >= 0 && v.Quorum.Leader != old.ID()
	}
	for _, s := range v.Ensemble.Servers {
		if s.Mode == "leader" {
			return s.Name != old.Addr()
		}
	}
	return false
}

func (v status) String() string {
	var b strings.Builder
	line := func(what, format string, args ...any) {
		fmt.Fprintf(&b, "     %-12s %s\n", what, fmt.Sprintf(format, args...))
	}
	var modes, brokers []string
	for _, s := range v.Ensemble.Servers {
		modes = append(modes, s.Mode)
	}
	for _, x := range v.Brokers {
		ratio := "unknown"
		if x.Ratio != nil {
			ratio = fmt.Sprintf("%.0f %%", *x.Ratio*100)
		}
		brokers = append(brokers, fmt.Sprintf("%d %s, imbalance %s", x.ID, x.Status, ratio))
	}
	if v.Quorum != nil {
		line("controllers", "%d is active", v.Quorum.Leader)
	} else {
		line("zookeeper", "%s", strings.Join(modes, ", "))
	}
	line("brokers", "%s", strings.Join(brokers, "; "))
	line(topic, "leaders [%s], ISR sizes [%s]", v.leaders(), v.isr())
	line(activeGroup, "lag %s", v.lag(activeGroup))
	if g := v.Groups[unusedGroup]; g.Abandoned {
		line(unusedGroup, "lag %s, no alert: %s", v.lag(unusedGroup), g.Exemption)
	}
	for _, t := range v.Troubles {
		line(t.Severity, "%s", t.Text)
	}
	return strings.TrimRight(b.String(), "\n")
}
