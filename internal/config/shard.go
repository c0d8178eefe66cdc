package config

import (
	"fmt"
	"hash/fnv"
	"strconv"
	"strings"
)

// Shard is the share of the groups and topics that one of several instances monitors. The
// zero Shard contains all.
type Shard struct {
	Index int // from 0, like the pods of a StatefulSet
	Of    int // number of shards; 0 and 1: no sharding
}

// ParseShard parses i/n, such as 0/3 for the first of three shards, or "" for all.
func ParseShard(text string) (Shard, error) {
	if text == "" {
		return Shard{}, nil
	}
	index, of, found := strings.Cut(text, "/")
	i, err1 := strconv.Atoi(index)
	n, err2 := strconv.Atoi(of)
	if !found || err1 != nil || err2 != nil || n < 1 || i < 0 || i >= n {
		return Shard{}, fmt.Errorf("--shard: %q is invalid; allowed: i/n with i from 0 to n-1, such as 0/3, 1/3 and 2/3", text)
	}
	return Shard{Index: i, Of: n}, nil
}

// Take sets the shard of every cluster. The configuration must not be in use yet.
func (s Shard) Take(c *Config) {
	for i := range c.Clusters {
		c.Clusters[i].Shard = s
	}
}

// Owns reports whether a group or topic belongs to the shard: whether the 32-bit FNV-1a hash
// of its name, modulo the number of shards, is the index. The hash must never change, or two
// releases would both monitor a group, or neither, during an upgrade.
func (s Shard) Owns(name string) bool {
	if s.Whole() {
		return true
	}
	h := fnv.New32a()
	_, _ = h.Write([]byte(name)) // never fails
	return h.Sum32()%uint32(s.Of) == uint32(s.Index)
}

// First reports whether this shard exports what exists only once in a cluster.
func (s Shard) First() bool { return s.Index == 0 }

// Whole reports whether there is only one shard.
func (s Shard) Whole() bool { return s.Of <= 1 }

// String returns the format of ParseShard.
func (s Shard) String() string { return fmt.Sprintf("%d/%d", s.Index, max(s.Of, 1)) }
