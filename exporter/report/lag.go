package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// maxLagPolls limits the search for message ages. Each poll takes one step of a binary search per partition.
const maxLagPolls = 30

// LagOptions are the options of `evenkeel lag`. Empty names select everything.
type LagOptions struct {
	Clusters []string
	Group    string
	Owner    string
	JSON     bool
	Out      io.Writer
	Logger   *slog.Logger

	// connector replaces the network in tests.
	connector poll.Connector
}

// Lag writes the lag of all groups, or of one group per partition. If some groups cannot be read, it writes the others
// and returns an error.
func Lag(ctx context.Context, cfg *config.Config, opts LagOptions) error {
	clusters, err := selectClusters(cfg.Clusters, opts.Clusters)
	if err != nil {
		return err
	}
	clusters = slices.DeleteFunc(slices.Clone(clusters), func(c config.Cluster) bool { return !api.MatchesOwner(c.Owners, opts.Owner) })
	if len(clusters) == 0 {
		return fmt.Errorf("--owner: %w", api.UnknownOwnerError(opts.Owner))
	}
	file, err := state.ReadFor(cfg, opts.Logger)
	if err != nil {
		return err
	}
	found := make([][]api.GroupLag, len(clusters))
	errs := make([]error, len(clusters))
	var polls sync.WaitGroup
	for i, c := range clusters {
		polls.Go(func() { found[i], errs[i] = opts.read(ctx, c, file) })
	}
	polls.Wait()
	groups := slices.Concat(found...)
	// A missing group is only an error if all clusters lack it.
	failures := slices.DeleteFunc(slices.Clone(errs), func(err error) bool { return errors.Is(err, api.ErrGroupNotFound) })
	if len(failures) == 0 {
		return errors.Join(errs...)
	}
	err = errors.Join(failures...)
	if err != nil && len(groups) == 0 {
		return err
	}
	return errors.Join(err, opts.write(groups, len(clusters) > 1))
}

// read returns the selected groups of one cluster.
func (o LagOptions) read(ctx context.Context, c config.Cluster, file *state.File) ([]api.GroupLag, error) {
	if err := o.selectGroup(&c); err != nil {
		return nil, fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	poller, err := newPoller(c, file, o.Logger)
	if err != nil {
		return nil, err
	}
	defer poller.Close()
	if o.connector != nil {
		poller.UseConnector(o.connector)
	}
	groups, err := o.describe(pollAges(ctx, poller, c.Poll.Timeout/2))
	// Only a running evenkeel has watched a group for long enough to say why it does not alert.
	for i := range groups {
		groups[i].Exemption = ""
	}
	if err != nil {
		return groups, fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	return groups, nil
}

// selectGroup restricts polls to the named group, so that other groups do not use up the timestamp lookups.
func (o LagOptions) selectGroup(c *config.Cluster) (err error) {
	switch {
	case o.Group == "":
		return nil
	case !c.Groups.Match(o.Group):
		return fmt.Errorf("%w: %q is filtered out by groups.include or groups.exclude", api.ErrGroupNotFound, o.Group)
	case o.Owner != "" && c.Owners.OfGroup(o.Group) != o.Owner:
		return fmt.Errorf("%w: %q does not belong to owner %q", api.ErrGroupNotFound, o.Group, o.Owner)
	}
	// Old releases do not list groups without members.
	c.Groups.Watch = []string{o.Group}
	c.Groups.Include, err = regexp.Compile("^" + regexp.QuoteMeta(o.Group) + "$")
	return err
}

// pollAges polls until the age of all uncommitted messages is known. It starts no poll after the time limit.
func pollAges(ctx context.Context, poller *poll.Poller, limit time.Duration) *cluster.Snapshot {
	s := poller.Poll(ctx, cluster.TriggerInterval).Snapshot
	deadline := s.Started.Add(limit)
	for n := 1; n < maxLagPolls && poller.NeedsTimestamps() && time.Now().Before(deadline); n++ {
		next := poller.Poll(ctx, cluster.TriggerInterval).Snapshot
		if !next.Groups.OK() || ctx.Err() != nil {
			break
		}
		s = next
	}
	return s
}

func (o LagOptions) describe(s *cluster.Snapshot) (lags []api.GroupLag, err error) {
	groups, ok := s.Groups.Get()
	if !ok {
		return nil, fmt.Errorf("groups could not be read: %w; run evenkeel check for details", whyNoGroups(s))
	}
	if o.Group != "" {
		lag, err := api.DescribeGroupLag(s, o.Group)
		if err != nil {
			return nil, err
		}
		return []api.GroupLag{lag}, nil
	}
	inKafka := api.SummarizeGroups(s, &cluster.Groups{Groups: withAllTopics(s, groups.Groups), Old: groups.Old})
	inZooKeeper := api.SummarizeGroups(s, &cluster.Groups{Groups: withAllTopics(s, groups.InZooKeeper)})
	for _, g := range slices.Concat(inKafka, inZooKeeper) {
		if o.Owner == "" || g.Owner == o.Owner {
			lags = append(lags, api.GroupLag{Cluster: s.Cluster, PolledAt: s.Finished, GroupSummary: g})
		}
	}
	if missing := api.MissingGroups(s, groups); len(missing) > 0 {
		return lags, errors.New(strings.Join(missing, " "))
	}
	if slices.Contains(s.UnreadGroupPartitions(), true) {
		return lags, errors.New("groups may be missing because a coordinator is unavailable; run evenkeel check for details")
	}
	return lags, nil
}

// withAllTopics counts lag in topics that no member is reading, as Kafka's tool does. A single poll cannot tell a
// leftover topic from one whose consumers have died.
func withAllTopics(s *cluster.Snapshot, groups []cluster.Group) []cluster.Group {
	metadata, _ := s.Metadata.Get()
	groups = slices.Clone(groups)
	for i := range groups {
		g := &groups[i]
		for _, offsets := range g.Topics {
			if !slices.Contains(g.AbandonedTopics, offsets.Topic) {
				continue
			}
			if lag, isKnown := offsets.LagSum(metadata.Topic(offsets.Topic)); lag > 0 || !isKnown {
				g.Verdict = cluster.GroupVerdict{Status: cluster.StatusUnknown, Reason: "no member is reading topic " + offsets.Topic}
				g.LagTime = cluster.Age{}
			}
		}
		g.AbandonedTopics = nil
	}
	return groups
}

// whyNoGroups prefers the diagnosis, because the error of the groups may only say that an earlier request failed.
func whyNoGroups(s *cluster.Snapshot) error {
	if s.Metadata.OK() && s.Reachable() {
		return s.Groups.Err()
	}
	for _, p := range s.Problems {
		if p.Observed {
			return fmt.Errorf("%s: %s", p.Text, cmp.Or(p.Detail, p.Reason, s.Groups.Err().Error()))
		}
	}
	return s.Groups.Err()
}

func (o LagOptions) write(groups []api.GroupLag, showCluster bool) error {
	out := Terminal{Out: o.Out}
	if o.JSON {
		return writeJSON(out, map[string]any{"groups": append([]api.GroupLag{}, groups...)})
	}
	rows := groupRows(groups)
	if o.Group != "" {
		rows = partitionRows(groups)
	}
	if !showCluster {
		for i, row := range rows {
			rows[i] = row[1:]
		}
	}
	_, err := io.WriteString(out, formatTable(rows))
	return err
}

func groupRows(groups []api.GroupLag) [][]string {
	rows := [][]string{{"CLUSTER", "GROUP", "STATUS", "STATE", "LAG", "TIME-LAG", "MEMBERS"}}
	for _, g := range groups {
		lag := formatNumber(g.Lag)
		age := api.FormatSeconds(g.MaxLagSeconds)
		if g.NoOffsets {
			lag = ""
			age = ""
		}
		rows = append(rows, []string{g.Cluster, g.Group, string(g.Status), string(g.State), lag, age, formatNumber(g.Members)})
	}
	return rows
}

func partitionRows(groups []api.GroupLag) [][]string {
	rows := [][]string{{"CLUSTER", "TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "TIME-LAG", "CLIENT", "HOST"}}
	for _, g := range groups {
		for _, p := range g.Partitions {
			rows = append(rows, []string{
				g.Cluster, p.Topic, strconv.Itoa(int(p.Partition)),
				formatNumber(p.Committed), formatNumber(p.End), formatNumber(p.Lag), api.FormatSeconds(p.LagSeconds),
				p.ClientID, p.Host,
			})
		}
	}
	return rows
}

// formatNumber omits thousands separators, so that offsets can be pasted into other commands.
func formatNumber[T int | int64](n *T) string {
	if n == nil {
		return "unknown"
	}
	return fmt.Sprint(*n)
}
