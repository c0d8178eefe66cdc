package report

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// assignments is the file format of kafka-reassign-partitions.sh.
type assignments struct {
	Version    int          `json:"version"`
	Partitions []assignment `json:"partitions"`
}

type assignment struct {
	rebalance.Partition
	Replicas []int32 `json:"replicas"`
}

// saveOrder saves the order that a plan would change. An order that the file already has is kept, so that a second
// run does not overwrite what the first one has changed.
func (o ElectOptions) saveOrder(d rebalance.Decision) error {
	if o.OrderFile == "" || d.Reordering == nil || len(d.Reordering.Changes) == 0 {
		return nil
	}
	saved, err := readAssignments(o.OrderFile)
	if err != nil {
		return fmt.Errorf("--save-order: %w", err)
	}
	positions := map[rebalance.Partition]int{}
	for i, a := range saved.Partitions {
		positions[a.Partition] = i
	}
	for _, c := range d.Reordering.Changes {
		i, isSaved := positions[c.Partition]
		if !isSaved {
			saved.Partitions = append(saved.Partitions, assignment{c.Partition, c.Replicas})
		} else if !slices.Equal(slices.Sorted(slices.Values(saved.Partitions[i].Replicas)), slices.Sorted(slices.Values(c.Replicas))) {
			return fmt.Errorf("--save-order: %s has other replicas for %s-%d, so restoring it would move data: choose a new file", o.OrderFile, c.Topic, c.ID)
		}
	}
	// Strings and numbers can always be encoded.
	data, _ := json.Marshal(saved)
	if err := os.WriteFile(o.OrderFile, append(data, '\n'), 0o644); err != nil {
		return fmt.Errorf("--save-order: %w", err)
	}
	o.printf("saved the old order of %s in %s", api.Plural(len(saved.Partitions), "partition"), o.OrderFile)
	return nil
}

func readAssignments(path string) (assignments, error) {
	saved := assignments{Version: 1}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return saved, nil
	}
	if err != nil || len(data) == 0 {
		return saved, err
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&saved); err != nil {
		return saved, fmt.Errorf("%s is not from an earlier run (%w): choose a new file", path, err)
	}
	return saved, nil
}
