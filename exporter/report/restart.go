package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxPartitionNames limits the partitions in the text report. JSON contains all.
const maxPartitionNames = 20

// restartReport reports whether a broker can be restarted.
type restartReport struct {
	Cluster string `json:"cluster"`
	Broker  int32  `json:"broker"`
	Verdict string `json:"verdict"`          // yes, no, unknown
	Reason  string `json:"reason,omitempty"` // the most important one
	*cluster.RestartImpact

	node string // such as "broker 1"
}

// nodeName returns the name of a broker, or of a controller that is no broker. It is empty for an unknown ID.
func nodeName(s *cluster.Snapshot, id int32) string {
	switch {
	case s.Broker(id) != nil:
		return fmt.Sprintf("broker %d", id)
	case isVoter(s, id):
		return fmt.Sprintf("controller %d", id)
	default:
		return ""
	}
}

func isVoter(s *cluster.Snapshot, id int32) bool {
	quorum, _ := s.Quorum.Get()
	return quorum.Voter(id) != nil
}

// unreadNodes returns why the snapshot may lack a broker or controller, nil if it has all.
func unreadNodes(s *cluster.Snapshot) error {
	switch {
	case !s.Registrations.OK():
		return errors.New("registered brokers could not be read")
	case s.Mode == cluster.ModeKRaft && !s.Quorum.OK():
		return errors.New("the quorum of the controllers could not be read")
	default:
		return nil
	}
}

// restartPause is the pause between two polls while waiting.
const restartPause = 5 * time.Second

// checkRestart reports whether a broker or controller can be restarted. With opts.Wait, it polls until that is so and
// all others are back, or until the time is over.
func checkRestart(ctx context.Context, opts CheckOptions, poll func() *cluster.Snapshot) (cluster.Verdict, error) {
	id := *opts.Restart
	deadline := time.Now().Add(opts.Wait)
	lastReason := ""
	wasAllowed := false
	for {
		s := poll()
		impact := s.RestartImpact(id)
		if opts.Wait > 0 {
			impact = s.RollingRestartImpact(id)
		}
		verdict, reason := impact.Verdict()
		isAllowed := verdict == cluster.Healthy
		isMissing := nodeName(s, id) == "" && unreadNodes(s) == nil
		pause := restartPause
		switch {
		case isAllowed && !wasAllowed && isVoter(s, id):
			// Another controller may have been stopped a moment ago, which only a later poll shows.
			pause = cluster.FetchTimeout
		case isAllowed, isMissing, !time.Now().Before(deadline):
			return reportRestart(s, id, impact, opts)
		case reason != lastReason && !opts.JSON:
			fmt.Fprintf(opts.Out, "waiting to restart %s of %s: %s\n", cmp.Or(nodeName(s, id), cluster.BrokerTarget(id)), s.Cluster, reason)
		}
		lastReason = reason
		wasAllowed = isAllowed
		select {
		case <-ctx.Done():
			return cluster.Unknown, ctx.Err()
		case <-time.After(pause):
		}
	}
}

// reportRestart writes whether a broker or controller can be restarted. It returns Healthy, Critical or
// Unknown.
func reportRestart(s *cluster.Snapshot, id int32, impact *cluster.RestartImpact, opts CheckOptions) (cluster.Verdict, error) {
	node := nodeName(s, id)
	if node == "" {
		if err := unreadNodes(s); err != nil {
			return cluster.Unknown, fmt.Errorf("cluster %s: no broker or controller %d is known: %w", s.Cluster, id, err)
		}
		return cluster.Unknown, fmt.Errorf("cluster %s has no broker %d, and no such controller", s.Cluster, id)
	}
	verdict, reason := impact.Verdict()
	answers := map[cluster.Verdict]string{cluster.Healthy: "yes", cluster.Critical: "no", cluster.Unknown: "unknown"}
	r := restartReport{s.Cluster, id, answers[verdict], reason, impact, node}
	if opts.JSON {
		return verdict, writeJSON(opts.Out, r)
	}
	return verdict, r.write(opts.Out, colors(opts.Color))
}

// write writes the report as text.
func (r restartReport) write(out io.Writer, color colors) error {
	var b strings.Builder
	answer := map[string]func(string) string{"yes": color.green, "no": color.red, "unknown": color.yellow}[r.Verdict](r.Verdict)
	if r.Reason != "" {
		answer += ", " + r.Reason
	}
	fmt.Fprintf(&b, "%s of %s: %s\n", r.node, r.Cluster, answer)
	writePartitions(&b, "would go offline", r.Offline)
	writePartitions(&b, "acks=all would fail", r.UnderMinISR)
	writePartitions(&b, "no other replica", r.Unreplicated)
	if r.MoveProbe != "" {
		fmt.Fprintf(&b, "  before you remove it, move the replicas of the probe: %s\n", r.MoveProbe)
	}
	_, err := io.WriteString(out, b.String())
	return err
}

func writePartitions(b *strings.Builder, impact string, names []cluster.PartitionName) {
	if len(names) == 0 {
		return
	}
	fmt.Fprintf(b, "  %s:", impact)
	for i, name := range names {
		if i == maxPartitionNames {
			fmt.Fprintf(b, " and %d more", len(names)-maxPartitionNames)
			break
		}
		fmt.Fprintf(b, " %s", name)
	}
	b.WriteByte('\n')
}
