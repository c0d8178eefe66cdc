package report

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

const rackPrefix = "rack:"

// Nodes selects brokers and KRaft controllers. It is the value of a flag, such as 1,4,7 or rack:a.
type Nodes struct {
	IDs   []int32
	Racks []string
}

// Set adds the nodes of a list.
func (n *Nodes) Set(list string) error {
	for item := range strings.SplitSeq(list, ",") {
		item = strings.TrimSpace(item)
		if rack, found := strings.CutPrefix(item, rackPrefix); found && rack != "" {
			n.Racks = append(n.Racks, rack)
			continue
		}
		id, err := config.ParseInt(item, 0)
		if err != nil {
			return fmt.Errorf("--restart: invalid broker ID %q; write IDs or racks, such as 1,4,7 or rack:a", item)
		}
		n.IDs = append(n.IDs, int32(id))
	}
	return nil
}

func (n Nodes) String() string {
	var items []string
	for _, rack := range n.Racks {
		items = append(items, rackPrefix+rack)
	}
	for _, id := range n.IDs {
		items = append(items, strconv.Itoa(int(id)))
	}
	return strings.Join(items, ",")
}

// IsEmpty reports whether nothing is selected.
func (n Nodes) IsEmpty() bool { return len(n.IDs)+len(n.Racks) == 0 }

// find returns the sorted IDs of the nodes. The error names one that the snapshot does not have.
func (n Nodes) find(s *cluster.Snapshot) ([]int32, error) {
	for _, id := range n.IDs {
		if s.Broker(id) == nil && !isVoter(s, id) {
			return nil, fmt.Errorf("no broker %d, and no such controller", id)
		}
	}
	ids := slices.Clone(n.IDs)
	racks := s.Racks()
	for _, name := range n.Racks {
		i := slices.IndexFunc(racks, func(r cluster.Rack) bool { return r.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("no rack %q; %s", name, listRacks(racks))
		}
		ids = append(ids, racks[i].Brokers...)
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

func listRacks(racks []cluster.Rack) string {
	if len(racks) == 0 {
		return "no broker has reported a broker.rack"
	}
	var names []string
	for _, r := range racks {
		names = append(names, cluster.Printable(r.Name))
	}
	return "the racks are " + strings.Join(names, ", ")
}

// nameNodes returns a name such as "broker 1", or "brokers 1, 2 and controller 101".
func nameNodes(s *cluster.Snapshot, ids []int32) string {
	byRole := map[string][]string{}
	for _, id := range ids {
		role := "broker"
		if s.Broker(id) == nil {
			role = "controller"
		}
		byRole[role] = append(byRole[role], strconv.Itoa(int(id)))
	}
	var parts []string
	for _, role := range []string{"broker", "controller"} {
		if names := byRole[role]; len(names) > 0 {
			parts = append(parts, cluster.Names{First: names, Count: len(names)}.Of(role))
		}
	}
	return strings.Join(parts, " and ")
}

func isVoter(s *cluster.Snapshot, id int32) bool {
	quorum, _ := s.Quorum.Get()
	return quorum.Voter(id) != nil
}

// unreadNodes returns why the snapshot may lack a broker or controller, nil if it has all.
func unreadNodes(s *cluster.Snapshot) error {
	switch {
	case !s.Registrations.OK():
		return fmt.Errorf("registered brokers could not be read: %w", s.Registrations.Err())
	case s.Mode == cluster.ModeKRaft && !s.Quorum.OK():
		return errors.New("the controller quorum could not be read")
	default:
		return nil
	}
}
