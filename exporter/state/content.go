package state

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/internal/encodings"
)

// content is the state file.
type content struct {
	Version  int                `json:"version"`
	ID       string             `json:"id,omitempty"`
	Clusters map[string]Cluster `json:"clusters,omitempty"`
	Alerts   evaluate.Saved     `json:"alerts,omitempty"` // of Process
}

func decode(data []byte, c *content) error {
	var header struct {
		Version int `json:"version"`
	}
	err := json.Unmarshal(data, &header)
	if err == nil && header.Version > formatVersion {
		return fmt.Errorf("written by a newer release: its format has version %d, this release reads version %d", header.Version, formatVersion)
	}
	if err == nil {
		err = json.Unmarshal(data, c)
	}
	if err != nil {
		return fmt.Errorf("not an evenkeel state file: %w", err)
	}
	if c.Version != formatVersion {
		return fmt.Errorf("not an evenkeel state file: it has version %d", c.Version)
	}
	return nil
}

// encode writes the groups one by one, because they are most of a large file.
func (c content) encode(w io.Writer) error {
	clusters := c.Clusters
	c.Clusters = nil
	out := encodings.NewJSONWriter(w, "  ")
	out.Begin(c)
	out.Key("clusters")
	out.Begin(struct{}{})
	for _, name := range slices.Sorted(maps.Keys(clusters)) {
		out.Key(name)
		encodeCluster(out, clusters[name])
	}
	out.End()
	out.End()
	return out.Finish()
}

func encodeCluster(out *encodings.JSONWriter, c Cluster) {
	groups := c.Groups
	c.Groups = nil
	out.Begin(c)
	if len(groups) > 0 {
		out.Key("groups")
		out.Begin(struct{}{})
		for _, name := range slices.Sorted(maps.Keys(groups)) {
			out.Key(name)
			out.Value(groups[name])
		}
		out.End()
	}
	out.End()
}

// countGroups counts a group twice if it has Logs, which takes as much memory as the rest of it.
func (c content) countGroups() (count int) {
	for _, cluster := range c.Clusters {
		for _, g := range cluster.Groups {
			count++
			if len(g.Logs) > 0 {
				count++
			}
		}
	}
	return count
}

// countGroups counts the groups of a file in the same way, without decoding them.
func countGroups(data []byte) (count int) {
	var outline struct {
		Clusters map[string]struct {
			Groups map[string]struct {
				Logs *struct{} `json:"logs"`
			} `json:"groups"`
		} `json:"clusters"`
	}
	// Errors are reported by decode.
	_ = json.Unmarshal(data, &outline)
	for _, cluster := range outline.Clusters {
		for _, g := range cluster.Groups {
			count++
			if g.Logs != nil {
				count++
			}
		}
	}
	return count
}
