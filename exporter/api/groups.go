package api

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Group describes a group.
type Group struct {
	Owner       string               `json:"owner,omitempty"`
	State       string               `json:"state,omitempty"`
	Type        string               `json:"type,omitempty"`     // as reported by Kafka
	Protocol    string               `json:"protocol,omitempty"` // protocol type, such as "consumer" or "connect"
	Coordinator int32                `json:"coordinator"`
	Members     *int                 `json:"members,omitempty"`
	Idle        *int                 `json:"idle_members,omitempty"`
	Quiet       bool                 `json:"quiet"`
	Verdict     cluster.GroupVerdict `json:"verdict,omitzero"`
	// CommitsChanged is when its committed offsets were last seen to change.
	CommitsChanged *time.Time `json:"commits_changed_at,omitempty"`
	// ExpectedLoss is when retention will delete messages that the group has not consumed, by topic.
	ExpectedLoss    map[string]time.Time `json:"expected_loss,omitempty"`
	ExpectedCatchUp time.Time            `json:"expected_catch_up,omitzero"` // when the lag will be 0
	// Abandoned: nobody expects it to consume.
	Abandoned bool `json:"abandoned,omitempty"`
	// BetweenRuns is true for a group without members whose messages wait no longer than in its rhythm.
	BetweenRuns bool `json:"between_runs,omitempty"`
	// AbandonedTopics have commits, but the group was only seen to consume other topics.
	AbandonedTopics []string `json:"abandoned_topics,omitempty"`
	// Exemption says why the group does not alert, although it is behind.
	Exemption    string              `json:"exemption,omitempty"`
	MemberErrors []string            `json:"member_errors,omitempty"`
	Clients      []Client            `json:"clients,omitempty"` // its members
	Topics       map[string][]Commit `json:"topics"`            // null if its committed offsets could not be read
}

// Client is a member of a group.
type Client struct {
	ID    string                `json:"client_id,omitempty"`
	Host  string                `json:"host,omitempty"`
	Tasks *cluster.StreamsTasks `json:"tasks,omitempty"`
	// InstanceID is the group.instance.id of a static member.
	InstanceID string `json:"instance_id,omitempty"`
}

// OldGroup is a group of old consumers with its offsets in ZooKeeper. A group without
// topics commits its offsets to Kafka and is also in the list of groups.
type OldGroup struct {
	Owner      string              `json:"owner,omitempty"`
	Members    *int                `json:"members,omitempty"`
	Subscribed []string            `json:"subscribed,omitempty"`
	Topics     map[string][]Commit `json:"topics"`
}

// Commit is the committed offset of a partition.
type Commit struct {
	Partition  int32    `json:"partition"`
	Committed  *int64   `json:"committed,omitempty"` // start offset of a share group
	Lag        *int64   `json:"lag,omitempty"`
	LagSeconds *float64 `json:"lag_seconds,omitempty"` // age of the oldest uncommitted message
	Status     string   `json:"status,omitempty"`
	ClientID   string   `json:"client_id,omitempty"` // of the member that consumes the partition, unless several do
	Host       string   `json:"host,omitempty"`      // of the same member
}

func describeGroups(s *cluster.Snapshot) lazyMap[Group] {
	groups, ok := s.Groups.Get()
	if !ok {
		return nil
	}
	metadata, _ := s.Metadata.Get() // groups are only read if metadata was
	all := lazyMap[Group]{}
	for i := range groups.Groups {
		g := &groups.Groups[i]
		all[g.Name] = func() Group { return describeGroup(s, g, metadata) }
	}
	return all
}

func describeGroup(s *cluster.Snapshot, g *cluster.Group, metadata *cluster.TopicMetadata) Group {
	out := Group{
		Owner:           s.Owners.Groups[g.Name],
		State:           string(g.State),
		Type:            g.Type,
		Protocol:        g.Protocol,
		Coordinator:     g.Coordinator,
		Quiet:           g.Quiet,
		Members:         optionalMembers(g.Members),
		Idle:            optionalMembers(g.Idle),
		Verdict:         g.Verdict,
		CommitsChanged:  Optional(g.CommitsChanged, !g.CommitsChanged.IsZero()),
		ExpectedLoss:    g.ExpectedLoss,
		ExpectedCatchUp: g.ExpectedCatchUp,
		Abandoned:       g.Abandoned,
		BetweenRuns:     g.Members == 0 && g.UsualWait > 0 && g.LateSince.IsZero(),
		AbandonedTopics: g.AbandonedTopics,
		Exemption:       g.Exemption,
		MemberErrors:    errorTexts(g.MemberErrors),
	}
	if !g.OffsetsUnknown {
		out.Topics = DescribeCommits(g.Topics, metadata, g.Owners())
	}
	for _, c := range g.Clients {
		client := Client{ID: c.ID, Host: c.Host, InstanceID: c.InstanceID}
		if g.Type == cluster.GroupTypeStreams {
			client.Tasks = new(c.Tasks)
		}
		out.Clients = append(out.Clients, client)
	}
	return out
}

func describeOldGroups(s *cluster.Snapshot) lazyMap[OldGroup] {
	groups, ok := s.Groups.Get()
	if !ok || groups.OldUnknown {
		return nil
	}
	metadata, _ := s.Metadata.Get()
	all := lazyMap[OldGroup]{}
	for i := range groups.Old {
		g := &groups.Old[i]
		all[g.Name] = func() OldGroup {
			return OldGroup{
				Owner:      s.Owners.Groups[g.Name],
				Members:    optionalMembers(g.Members),
				Subscribed: g.Subscribed,
				Topics:     DescribeCommits(g.Topics, metadata, nil),
			}
		}
	}
	return all
}

// DescribeCommits describes the committed offsets of a group by topic. Owners are the members that
// consume the partitions.
func DescribeCommits(
	topics []cluster.GroupOffsets,
	metadata *cluster.TopicMetadata,
	owners map[cluster.PartitionName][]*cluster.GroupClient,
) map[string][]Commit {
	all := map[string][]Commit{}
	for _, t := range topics {
		topic := metadata.Topic(t.Topic)
		add := func(c Commit) {
			clients := owners[cluster.PartitionName{Topic: t.Topic, Partition: c.Partition}]
			all[t.Topic] = append(all[t.Topic], withClient(c, clients))
		}
		for _, c := range t.Commits {
			add(Commit{
				Partition:  c.Partition,
				Committed:  optionalOffset(c.Offset),
				Lag:        Optional(t.Lag(c, topic)),
				LagSeconds: optionalSeconds(c.LagTime),
				Status:     string(c.Verdict),
			})
		}
		for _, id := range t.Uncommitted {
			add(Commit{Partition: id, Status: string(cluster.StatusUnknown)})
		}
	}
	return all
}

// withClient adds the member that consumes a partition, unless several do.
func withClient(c Commit, clients []*cluster.GroupClient) Commit {
	if len(clients) == 1 {
		c.ClientID = clients[0].ID
		c.Host = clients[0].Host
	}
	return c
}

func errorTexts(errs []error) (texts []string) {
	for _, err := range errs {
		texts = append(texts, err.Error())
	}
	return texts
}

func optionalMembers(n int) *int { return Optional(n, n != cluster.UnknownMembers) }

func optionalSeconds(a cluster.Age) *float64 { return Optional(a.Duration().Seconds(), a.Known()) }
