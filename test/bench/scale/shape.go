//go:build linux

package main

import (
	"fmt"
	"strconv"
	"strings"
)

// shape describes a simulated cluster. Its topics and groups are dealt out to the teams in turn.
type shape struct {
	topics             int
	partitionsPerTopic int
	groups             int
	teams              int
	// dead is the number of dead groups. They have the lowest numbers.
	dead int
}

// parseSize returns the shape that the flags describe, in a size such as 2000/100.
func parseSize(size string) (shape, error) {
	var partitions, groups int
	if _, err := fmt.Sscanf(size, "%d/%d", &partitions, &groups); err != nil {
		return shape{}, fmt.Errorf("%q is not PARTITIONS/GROUPS: %w", size, err)
	}
	if min(*topicSize, groups) < 1 || partitions < *topicSize {
		return shape{}, fmt.Errorf("%s: a cluster needs at least one topic and one group", size)
	}
	sh := shape{topics: partitions / *topicSize, partitionsPerTopic: *topicSize, groups: groups, teams: 1}
	if *groupsPerOwner > 0 {
		sh.teams = max(groups / *groupsPerOwner, 1)
	}
	if *hasDeadGroups {
		sh.dead = min(sh.topics, groups/2)
	}
	return sh, nil
}

func (sh shape) partitions() int { return sh.topics * sh.partitionsPerTopic }

func (sh shape) teamName(i int) string { return fmt.Sprintf("team-%04d", i%sh.teams) }

func (sh shape) topicName(i int) string {
	return fmt.Sprintf("%s.eu.order-events-%05d", sh.teamName(i), i)
}

func (sh shape) groupName(i int) string {
	return fmt.Sprintf("%s.eu.consumer-%05d", sh.teamName(i), i)
}

// groupNumber is the inverse of groupName.
func groupNumber(name string) int {
	i, _ := strconv.Atoi(name[strings.LastIndexByte(name, '-')+1:])
	return i
}

// topicsOf returns the topics that a group consumes. It has several only if there are more topics than groups.
func (sh shape) topicsOf(group string) (names []string) {
	for i := groupNumber(group) % sh.topics; i < sh.topics; i += sh.groups {
		names = append(names, sh.topicName(i))
	}
	return names
}
