package zookeeper

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// topicJSON is the data of /brokers/topics/TOPIC. Adding and removing replicas exist since
// Kafka 2.4, the id since 2.8.
type topicJSON struct {
	ID         string               `json:"topic_id"`
	Partitions map[string]brokerIDs `json:"partitions"`
	Adding     map[string]brokerIDs `json:"adding_replicas"`
	Removing   map[string]brokerIDs `json:"removing_replicas"`
}

// parseTopic returns the id of a topic, if it has one, and its assignment, sorted by partition.
// Empty data means no partitions. The error says what is wrong with the data; the partitions are those
// that can be read in spite of it.
func parseTopic(data []byte) (topicID string, partitions []cluster.Partition, err error) {
	if len(data) == 0 {
		return "", nil, nil
	}
	var raw topicJSON
	err = json.Unmarshal(data, &raw)
	if _, wrongType := errors.AsType[*json.UnmarshalTypeError](err); err != nil && !wrongType { // of a field
		return "", nil, err
	}
	if raw.Partitions == nil {
		return "", nil, cmp.Or(err, errors.New("no partitions"))
	}
	partitions, damage := raw.partitions()
	return raw.ID, partitions, cmp.Or(err, damage)
}

func (raw topicJSON) partitions() (partitions []cluster.Partition, damage error) {
	partitions = make([]cluster.Partition, 0, len(raw.Partitions))
	for _, key := range slices.Sorted(maps.Keys(raw.Partitions)) {
		id, err := parseID(key)
		if err != nil {
			damage = cmp.Or(damage, fmt.Errorf("partition %w", err))
			continue
		}
		p := cluster.Partition{ID: id, Leader: cluster.NoLeader, Version: cluster.NoVersion}
		p.Replicas, err = raw.Partitions[key].required()
		if err != nil {
			damage = cmp.Or(damage, fmt.Errorf("replicas of partition %d: %w", id, err))
			p.Unreadable = p.Replicas == nil
		}
		partitions = append(partitions, p)
	}
	slices.SortFunc(partitions, func(a, b cluster.Partition) int { return int(a.ID - b.ID) })
	return partitions, cmp.Or(damage, addMoves(partitions, raw))
}

// addMoves adds the reassignments.
func addMoves(partitions []cluster.Partition, raw topicJSON) (damage error) {
	if len(raw.Adding) == 0 && len(raw.Removing) == 0 {
		return nil
	}
	for i := range partitions {
		p := &partitions[i]
		key := fmt.Sprint(p.ID)
		adding := raw.Adding[key]
		removing := raw.Removing[key]
		p.Adding = adding.ids
		p.MarkRemoving(removing.ids)
		p.Reassigning = len(adding.ids) > 0 || len(removing.ids) > 0
		if err := cmp.Or(adding.damage, removing.damage); err != nil {
			damage = cmp.Or(damage, fmt.Errorf("reassignment of partition %d: %w", p.ID, err))
		}
	}
	return damage
}

// parseReassignment parses /admin/reassign_partitions. It leaves out damaged entries; the error describes
// the first one.
func parseReassignment(data []byte) (requested cluster.Reassignments, damage error) {
	var raw struct {
		Partitions []json.RawMessage `json:"partitions"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return nil, err
	}
	requested = make(cluster.Reassignments, len(raw.Partitions))
	for _, entry := range raw.Partitions {
		name, replicas, err := parseMove(entry)
		damage = cmp.Or(damage, err)
		if replicas != nil {
			requested[name] = replicas
		}
	}
	return requested, damage
}

// parseMove parses an entry of /admin/reassign_partitions.
func parseMove(data []byte) (name cluster.PartitionName, replicas []int32, err error) {
	var raw struct {
		Topic     string    `json:"topic"`
		Partition *int32    `json:"partition"`
		Replicas  brokerIDs `json:"replicas"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return name, nil, err
	}
	if raw.Topic == "" || raw.Partition == nil || *raw.Partition < 0 {
		return name, nil, errors.New("entry without a partition")
	}
	name = cluster.PartitionName{Topic: raw.Topic, Partition: *raw.Partition}
	replicas, err = raw.Replicas.required()
	if err != nil {
		err = fmt.Errorf("replicas of %.80s: %w", strings.ToValidUTF8(name.String(), "?"), err)
	}
	return name, replicas, err
}

// stateJSON is the data of /brokers/topics/TOPIC/partitions/ID/state.
type stateJSON struct {
	Leader          *int32    `json:"leader"`
	LeaderEpoch     int32     `json:"leader_epoch"`
	ISR             brokerIDs `json:"isr"`
	ControllerEpoch int32     `json:"controller_epoch"`
}

// parseState parses the state of a partition. The ISR may be missing.
func parseState(data []byte) stateZnode {
	var raw stateJSON
	if err := json.Unmarshal(data, &raw); err != nil {
		return stateZnode{damage: err}
	}
	state := stateZnode{controllerEpoch: raw.ControllerEpoch}
	if raw.Leader == nil || *raw.Leader < cluster.NoLeader {
		state.damage = errors.New("no leader")
		return state
	}
	if raw.ISR.damage != nil {
		state.damage = fmt.Errorf("ISR: %w", raw.ISR.damage)
	}
	state.isValid = raw.ISR.damage == nil || raw.ISR.ids != nil
	state.LeaderAndISR = cluster.LeaderAndISR{Leader: *raw.Leader, LeaderEpoch: raw.LeaderEpoch, ISR: raw.ISR.ids}
	return state
}

// apply sets the state of a partition if it is valid. The error says what is wrong with the data.
func (z stateZnode) apply(p *cluster.Partition) error {
	if z.isValid {
		p.State = cluster.StateRecorded
		p.Leader = z.Leader
		p.LeaderEpoch = z.LeaderEpoch
		p.ISR = slices.Clone(z.ISR)
	}
	return z.damage
}

// brokerIDs is a list of broker IDs in the data of a znode. Damage does not make the rest of the data
// unreadable.
type brokerIDs struct {
	ids    []int32 // nil if the list is missing or unreadable
	damage error
}

// UnmarshalJSON parses a list. As in Kafka, a broker that it names several times counts once.
func (l *brokerIDs) UnmarshalJSON(data []byte) error {
	var all []int32
	l.damage = json.Unmarshal(data, &all)
	if l.damage != nil || all == nil {
		return nil
	}
	distinct := make([]int32, 0, len(all))
	for _, id := range all {
		if id < 0 {
			l.damage = fmt.Errorf("invalid broker %d", id)
			return nil
		}
		if slices.Contains(distinct, id) {
			l.damage = fmt.Errorf("broker %d is named twice", id)
			continue
		}
		distinct = append(distinct, id)
	}
	l.ids = distinct
	return nil
}

// required returns the IDs, and an error if the list is missing or damaged.
func (l brokerIDs) required() ([]int32, error) {
	if l.ids == nil && l.damage == nil {
		return nil, errors.New("missing")
	}
	return l.ids, l.damage
}
