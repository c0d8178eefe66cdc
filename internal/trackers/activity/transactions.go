package activity

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ScanInterval is how often all partitions are scanned for open transactions.
const ScanInterval = 2 * time.Minute

var errNoScan = errors.New("no recent poll has read the last stable offsets")

// TransactionScan is the result of reading the last stable offsets of all partitions.
type TransactionScan struct {
	// Open contains the last stable offsets that are below the end.
	Open map[cluster.PartitionName]int64
	// Starts contains the log start offsets of these partitions that the snapshot lacks.
	Starts map[cluster.PartitionName]cluster.Offset
	// Unread contains the partitions without a result, and Err says why.
	Unread []cluster.PartitionName
	Err    error
	// MaxTimeout is transaction.max.timeout.ms, or 0 if that is unknown.
	MaxTimeout time.Duration
}

// Transactions follows open transactions from scan to scan.
type Transactions struct {
	open    map[cluster.PartitionName]cluster.OpenTransaction
	last    cluster.Transactions
	scanned time.Time
}

// NewTransactions continues with the lasting transactions of an earlier process. However long ago that was, the same
// last stable offset means the same transaction.
func NewTransactions(saved []cluster.OpenTransaction) *Transactions {
	t := &Transactions{open: map[cluster.PartitionName]cluster.OpenTransaction{}}
	for _, open := range saved {
		t.open[open.PartitionName] = open
	}
	t.last.Lasting = saved
	return t
}

// Observe returns what is known after a poll. The scan is nil if the poll has made none.
func (t *Transactions) Observe(s *cluster.Observed, scan *TransactionScan) cluster.Transactions {
	if scan != nil {
		t.add(s, scan)
	}
	if s.Finished.Sub(t.scanned) > 3*ScanInterval {
		t.last.Err = errNoScan
	}
	return t.last
}

func (t *Transactions) add(s *cluster.Observed, scan *TransactionScan) {
	metadata, _ := s.Metadata.Get()
	all := make(map[cluster.PartitionName]cluster.OpenTransaction, len(scan.Open))
	for _, name := range scan.Unread {
		if old, found := t.open[name]; found && metadata.Topic(name.Topic).HasIdentity(old.TopicID) {
			all[name] = old
		}
	}
	for name, offset := range scan.Open {
		topic := metadata.Topic(name.Topic)
		open := cluster.OpenTransaction{PartitionName: name, TopicID: topic.Identity(), Offset: offset, Since: s.Finished, Seen: s.Finished}
		old := t.open[name]
		// When retention deletes the first message of a transaction, the last stable offset follows the start of the log.
		start := cmp.Or(scan.Starts[name], topic.Partition(name.Partition).Start)
		isSame := offset == old.Offset || offset <= start.Int()
		if isSame && old.TopicID == open.TopicID && old.Since.Before(open.Since) {
			open.Since = old.Since
		}
		all[name] = open
	}
	t.open = all
	t.scanned = s.Finished
	t.last = cluster.Transactions{Open: len(all), MaxTimeout: scan.MaxTimeout, Err: scan.Err}
	for open := range maps.Values(all) {
		if open.Seen.After(open.Since) {
			t.last.Lasting = append(t.last.Lasting, open)
		}
	}
	slices.SortFunc(t.last.Lasting, func(a, b cluster.OpenTransaction) int { return a.Compare(b.PartitionName) })
}
