package activity

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// minGroupAbsence is how long a group must be missing to count as deleted. A coordinator that has just moved may lack a
// group for a moment.
const minGroupAbsence = 5 * time.Second

// Deletions finds the topics and groups that were deleted between two polls. It reports nothing that has vanished while
// evenkeel was not running, or could not read it.
type Deletions struct {
	// missingSince contains the groups whose deletion a later poll has yet to confirm.
	missingSince map[string]time.Time
}

// Update returns for each owner at most one event for topics, and one for groups. Previous is empty at first, and after
// the cluster was replaced.
func (d *Deletions) Update(s *cluster.Snapshot, previous *cluster.Observed, owners config.Owners) []cluster.Event {
	if !showsAllTopics(&s.Observed) || !previous.Metadata.OK() || s.LostMetadata != nil {
		d.missingSince = nil
		return nil
	}
	return slices.Concat(
		topicDeletion.eventsFor(s.RemovedTopics, owners.OfTopic),
		groupDeletion.eventsFor(d.deletedGroups(s, previous), owners.OfGroup),
	)
}

func (d *Deletions) deletedGroups(s *cluster.Snapshot, previous *cluster.Observed) (deleted []string) {
	candidates := d.missingSince
	d.missingSince = map[string]time.Time{}
	groups, ok := s.Groups.Get()
	before, wasRead := previous.Groups.Get()
	if !ok || !wasRead || groups.Limited {
		return nil
	}
	isMissing := cluster.MissingGroups(s)
	for i := range before.Groups {
		if g := &before.Groups[i]; !g.IsUnavailable && isMissing(g.Name) {
			d.missingSince[g.Name] = s.Finished
		}
	}
	for name, since := range candidates {
		switch {
		case !isMissing(name):
		case s.Finished.Sub(since) < minGroupAbsence:
			d.missingSince[name] = since
		default:
			deleted = append(deleted, name)
		}
	}
	slices.Sort(deleted)
	return deleted
}
