package report

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxPartitionNames limits the partitions in the text report. JSON contains all.
const maxPartitionNames = 20

// restartReport reports whether brokers and controllers can be restarted together.
type restartReport struct {
	Cluster string `json:"cluster"`
	// Broker is nil if there are several nodes.
	Broker *int32  `json:"broker,omitempty"`
	Nodes  []int32 `json:"nodes"`
	// Servers are the addresses of ZooKeeper servers.
	Servers []string `json:"zookeeper_servers,omitempty"`
	// Verdict is yes, no or unknown.
	Verdict string `json:"verdict"`
	Reason  string `json:"reason,omitempty"`
	*cluster.RestartImpact
	cluster.Obstacle

	name    string
	verdict cluster.Verdict
}

// newRestartReport returns an error if the snapshot lacks one of the nodes.
func newRestartReport(s *cluster.Snapshot, opts CheckOptions) (*restartReport, error) {
	ids, err := opts.nodes().find(s)
	if err != nil {
		if unread := unreadNodes(s); unread != nil {
			return nil, fmt.Errorf("cluster %s: cannot find %s: %w", s.Cluster, opts.nodes(), unread)
		}
		return nil, fmt.Errorf("cluster %s has %w", s.Cluster, err)
	}
	names, err := opts.nodes().names(s, false)
	if err != nil {
		return nil, err
	}
	impact := s.RestartImpact
	if opts.Wait > 0 {
		impact = s.RollingRestartImpact
	}
	r := &restartReport{Cluster: s.Cluster, Nodes: append([]int32{}, ids...), Servers: names[len(ids):], RestartImpact: impact(ids...), name: cluster.NameNodes(s, names)}
	if len(r.Servers) > 0 {
		cluster.AddServerImpact(s, r.RestartImpact, r.Servers, opts.Wait > 0)
	}
	if len(ids) == 1 && len(r.Servers) == 0 {
		r.Broker = &ids[0]
	}
	r.Obstacle = s.RestartObstacle(ids, r.RestartImpact)
	r.verdict, r.Reason = r.RestartImpact.Verdict()
	r.Verdict = map[cluster.Verdict]string{cluster.Healthy: "yes", cluster.Critical: "no", cluster.Unknown: "unknown"}[r.verdict]
	return r, nil
}

// restartPause is the pause between two polls while waiting.
const restartPause = 5 * time.Second

// checkRestart reports whether the nodes can be restarted. With opts.Wait, it polls until that is so and all others
// are back, until the time is over, or until waiting cannot help. It returns Healthy, Critical or Unknown.
func checkRestart(ctx context.Context, opts CheckOptions, poll func() *cluster.Snapshot) (cluster.Verdict, error) {
	deadline := time.Now().Add(opts.Wait)
	lastStatus := ""
	wasAllowed := false
	for {
		s := poll()
		r, err := newRestartReport(s, opts)
		isOver := !time.Now().Before(deadline)
		isAllowed := err == nil && r.verdict == cluster.Healthy
		status := lastStatus
		pause := restartPause
		switch {
		case err != nil && isOver, err != nil && unreadNodes(s) == nil:
			return cluster.Unknown, err
		case err != nil:
			status = "waiting: " + err.Error()
		case isAllowed && !wasAllowed && s.Quorum.OK():
			// A controller may have been stopped a moment ago, which only a later poll shows.
			pause = cluster.FetchTimeout
		case s.IsSinglePoll && s.HiddenTopics:
			// A topic that was created during the poll looks hidden, too.
			pause = time.Second
		case s.IsSinglePoll && r.UnfitLeader != "" && len(s.Summary.LaggingLinks) > 0:
			// Only a second poll shows whether a link with a lagging partition replicates the others.
		case isAllowed, isOver, r.IsPermanent:
			return r.verdict, r.print(opts)
		default:
			status = fmt.Sprintf("waiting to restart %s of %s: %s", r.name, s.Cluster, r.Reason)
			if r.Repair != "" {
				status += "\n  " + r.Repair
			}
		}
		if status != lastStatus && !opts.JSON {
			fmt.Fprintln(opts.Out, status)
		}
		lastStatus = status
		wasAllowed = isAllowed
		select {
		case <-ctx.Done():
			return cluster.Unknown, ctx.Err()
		case <-time.After(pause):
		}
	}
}

// print writes the report as JSON or text.
func (r *restartReport) print(opts CheckOptions) error {
	if opts.JSON {
		return writeJSON(opts.Out, r)
	}
	var b strings.Builder
	answer := colors(opts.Color).verdict(r.Verdict)
	if r.Reason != "" {
		answer += ", " + r.Reason
	}
	fmt.Fprintf(&b, "%s of %s: %s\n", r.name, r.Cluster, answer)
	writePartitions(&b, "would go offline", r.Offline)
	writePartitions(&b, "acks=all would fail", r.UnderMinISR)
	writePartitions(&b, "no other replica", r.Unreplicated)
	writePartitions(&b, "accepted risk", r.Accepted)
	for _, id := range r.Unproven {
		fmt.Fprintf(&b, "  warning: broker %d would take over partitions, but has not proved since it started that it can lead; "+
			"evenkeel elect --broker=%[1]d tests that\n", id)
	}
	if r.Repair != "" {
		fmt.Fprintf(&b, "  %s\n", r.Repair)
	}
	if len(r.ProbeSteps) > 0 {
		b.WriteString("  before you remove it, move the probe topic's replicas:\n")
		writeAdvice(&b, "    ", advice.Advice{Steps: r.ProbeSteps})
	}
	_, err := io.WriteString(opts.Out, b.String())
	return err
}

func writePartitions(b *strings.Builder, impact string, names []cluster.PartitionName) {
	if len(names) == 0 {
		return
	}
	fmt.Fprintf(b, "  %s:", impact)
	for i, name := range names {
		if i == maxPartitionNames {
			fmt.Fprintf(b, " and %s more", cluster.Count(len(names)-maxPartitionNames))
			break
		}
		fmt.Fprintf(b, " %s", name)
	}
	b.WriteByte('\n')
}
