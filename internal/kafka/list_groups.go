package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ErrNoGroupList is returned by services that lack ListGroups.
var ErrNoGroupList = errors.New("this service does not list its groups")

// ListedGroup is a group in a ListGroups response.
type ListedGroup struct {
	Name         string
	ProtocolType string // see cluster.Group
	Type         string // such as cluster.GroupTypeClassic; "" before Kafka 3.8
}

// ListGroups returns the groups that the node coordinates, sorted by name. Kafka 0.9 only
// returns groups with members.
func (c *Client) ListGroups(ctx context.Context, n Node) ([]ListedGroup, error) {
	to := c.to(n, versionRange{newest: 5})
	response, err := kmsg.NewPtrListGroupsRequest().RequestWith(ctx, to)
	if err == nil {
		err = to.responseError(response.ErrorCode, nil) // then the list is incomplete
	}
	if errors.Is(err, ErrUnsupported) || hasCode(err, sarama.ErrUnsupportedVersion, sarama.ErrInvalidRequest) {
		return nil, fmt.Errorf("%w: %w", ErrNoGroupList, err)
	}
	if err != nil {
		return nil, err
	}
	groups := make([]ListedGroup, 0, len(response.Groups))
	for _, g := range response.Groups {
		groups = append(groups, ListedGroup{Name: g.Group, ProtocolType: g.ProtocolType, Type: g.GroupType})
	}
	slices.SortFunc(groups, func(a, b ListedGroup) int { return strings.Compare(a.Name, b.Name) })
	return groups, nil
}
