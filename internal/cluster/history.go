package cluster

import "time"

// History contains the counters and times of a cluster that span several snapshots. Each part comes from one tracker.
// The counters start when the process starts.
type History struct {
	Activity
	NodeHistory
	Progress
	ReplicaHistory
}

// SavedHistory is the part of a history that the state file contains, because problems depend on it. It is immutable.
type SavedHistory struct {
	SavedActivity
	SavedNodes
	SavedProgress
	SavedReplicas
}

// Saved returns what the state file contains.
func (h *History) Saved() SavedHistory {
	return SavedHistory{h.SavedActivity, h.SavedNodes, h.SavedProgress, h.SavedReplicas}
}

// Activity is what has happened to leaders, logs and servers.
type Activity struct {
	SavedActivity

	Polls             map[Trigger]int
	Elections         int
	UncleanElections  int
	ControllerChanges int
	Truncations       map[string]int // by topic
	ModeChanges       map[string]int // by configured ZooKeeper server
	Faults            map[FaultKey]int
	Losses            []Loss // found by the last poll
	// Takeovers contains when a poll last found each broker to be the new leader of a partition.
	Takeovers map[int32]time.Time
	// DenyingSince contains since when each broker has denied leading a partition, for the oldest such partition.
	DenyingSince map[int32]time.Time
	// SuspectedCopies is like LastCopies, for the truncations that the next poll has to confirm.
	SuspectedCopies LastCopies
	// Imbalanced is how many partitions an election would give back to their preferred leader, or 0 if
	// Electable is empty. Partitions that are excluded from elections do not count.
	Imbalanced int
	// CurrentLeaders are the brokers that lead the Imbalanced partitions, and PreferredLeaders are those that should.
	// Both are sorted, and empty if the last poll could not read the ISRs.
	CurrentLeaders, PreferredLeaders []int32
}

// SavedActivity is the part of [Activity] that survives a restart.
type SavedActivity struct {
	// At is the end of the last poll. It does not go back with the clock: until the clock reaches it
	// again, the other times may lie in the future.
	At time.Time `json:"at"`
	// SlowSince contains when the request queue of each ZooKeeper server became long.
	SlowSince      map[string]time.Time `json:"slow_since,omitempty"`
	ImbalanceSince time.Time            `json:"imbalance_since,omitzero"` // zero if leadership is balanced or this is unknown
	DataLoss       DataLoss             `json:"data_loss,omitzero"`
	// LastCopies outlasts DataLossPeriod and MaxSavedAge. An entry ends when its replicas return or are removed.
	// An empty map is saved too, because a missing one marks the format of 0.6.0.
	LastCopies LastCopies `json:"last_copies,omitzero"`
	// Electable contains the imbalanced brokers, sorted. An election would give each over 10% of its preferred partitions.
	Electable []int32 `json:"electable,omitempty"`
	// ElectableSince contains for each of these brokers since when that many partitions have each been electable.
	ElectableSince map[int32]time.Time `json:"electable_since,omitempty"`
	Responses      map[int32]Responses `json:"responses,omitempty"`
	// BuiltInResponses ignores an override for the threshold of KafkaBrokerSlow. It is nil if there is none.
	BuiltInResponses map[int32]Responses `json:"built_in_responses,omitempty"`
	// BadSpells contains the brokers that have had a symptom lately.
	BadSpells map[int32]BadSpell `json:"bad_spells,omitempty"`
	// Terms contains the recent terms of ElectedController and ElectedZooKeeper, the current one last.
	Terms map[string][]Term `json:"terms,omitempty"`
	// Fsyncs follows how long each ZooKeeper server takes to sync its transaction log.
	Fsyncs map[string]CounterStreak `json:"fsyncs,omitempty"`
	// Rejections follows the connections that each ZooKeeper server rejects.
	Rejections map[string]CounterStreak `json:"rejections,omitempty"`
	// Znodes follows whether each ZooKeeper server has as many znodes as the others.
	Znodes map[string]CounterStreak `json:"znodes,omitempty"`
	// Digests follows whether the digest of each ZooKeeper server's data matches that of the others. It outlasts
	// MaxSavedAge, because an idle ensemble would not show the difference again.
	Digests map[string]CounterStreak `json:"digests,omitempty"`
}

// NodeHistory is when the brokers have registered, and how far they have proved themselves since.
type NodeHistory struct {
	SavedNodes

	// Leadership contains how far each broker has proved that it can lead.
	Leadership map[int32]Leadership
}

// SavedNodes is the part of [NodeHistory] that survives a restart.
type SavedNodes struct {
	// RegisteredSince contains when the brokers registered. Without ZooKeeper, it is the end of the
	// first poll that found them registered. It is zero for a broker that is no longer registered.
	RegisteredSince map[int32]time.Time `json:"registered_since,omitempty"`
	// Registrations contains the times in the last hour at which each broker registered again.
	Registrations map[int32][]time.Time `json:"registrations,omitempty"`
	// CatchingUp contains the brokers that have just restarted, and have not been fully in sync since.
	CatchingUp map[int32]bool `json:"catching_up,omitempty"`
	// Unproven contains the brokers that a poll found untried, and that have not proved since that they can lead. It
	// lacks those that evenkeel has merely not watched for long enough.
	Unproven map[int32]bool `json:"unproven,omitempty"`
	// TrialStarts contains the partition of each broker on trial, so that a restart does not prolong the MaxTrialPeriod.
	TrialStarts map[int32]PartitionTerm `json:"trial_starts,omitempty"`
	// Leading contains one partition for each broker that has no session in ZooKeeper. The broker has not restarted as
	// long as it leads the partition in the same epoch.
	Leading map[int32]PartitionTerm `json:"leading,omitempty"`
}

// Progress is whether the followers that are out of sync are advancing.
type Progress struct {
	SavedProgress

	// WorkingLinks contains the lagging links that have replicated other partitions, and when they were last seen to.
	WorkingLinks map[Link]time.Time
}

// SavedProgress is the part of [Progress] that survives a restart.
type SavedProgress struct {
	// StuckSince contains since when the out-of-sync replicas of a broker have made no progress.
	StuckSince map[int32]time.Time `json:"stuck_since,omitempty"`
	// StuckChecksums identifies the replicas that StuckSince refers to, with their leaders and throttles. A broker can have
	// thousands of them.
	StuckChecksums map[int32]uint32 `json:"stuck_checksums,omitempty"`
}

// ReplicaHistory is what has happened to the ISRs, and who is to blame.
type ReplicaHistory struct {
	SavedReplicas

	// ISRShrinks and ISRExpands count the ISR changes per broker.
	ISRShrinks map[int32]int
	ISRExpands map[int32]int
	// Stalls counts for each follower the episodes in which it has held back the high watermarks of a leader.
	Stalls map[int32]int
	// NewStalls contains the links that the last poll has added to Stalls, sorted.
	NewStalls []Link
	// IsLeaderBlamed says whether the present lag of a link counts for its leader.
	IsLeaderBlamed map[Link]bool
	// OutlastsRestart says whether a link has stayed stuck since its follower has returned and caught up with other leaders.
	OutlastsRestart map[Link]bool
	// BrokenLinks have replicated nothing for the built-in delay of KafkaUnderReplicated, and neither broker alone is
	// to blame. They are sorted.
	BrokenLinks []Link
	// OnlyBehind contains the followers whose recent failures were all behind one leader, and that leader. All running
	// followers of the leader are in sync now.
	OnlyBehind map[int32]int32
	// StableSince contains when each broker was last down, started, or was to blame for a stall or an ISR shrink.
	StableSince map[int32]time.Time
	// Joined contains the replicas that have joined an ISR within the settle period.
	Joined map[Replica]time.Time
}

// SavedReplicas is the part of [ReplicaHistory] that survives a restart.
type SavedReplicas struct {
	// ISRSteps contains when the ISR episodes of the last half hour were counted for each broker.
	ISRSteps map[int32][]time.Time `json:"isr_steps,omitempty"`
	// ISREpisodes contains the latest episode of each link within half an hour, sorted by link.
	ISREpisodes []ISREpisode `json:"isr_episodes,omitempty"`
	// CatchUps contains the progress of each broker that has out-of-sync replicas.
	CatchUps map[int32]CatchUp `json:"catch_ups,omitempty"`
}

// DataLossPeriod is how long a loss of messages stays a problem.
const DataLossPeriod = 15 * time.Minute

// DataLoss is the last loss of messages by an unclean election or a truncated log.
type DataLoss struct {
	At     time.Time `json:"at"` // zero if there was none
	Topics []string  `json:"topics"`
	// Messages is how many offsets were lost at least. It is 0 if only the metadata shows the loss.
	Messages int64 `json:"messages,omitempty"`
}

// FaultKey is the source and reason of a fault.
type FaultKey struct {
	Source Source
	Reason string
}

// The roles that servers are elected to.
const (
	ElectedController = "controller"
	ElectedZooKeeper  = "zookeeper"
)

// ISRStep is the period within which a broker's episodes on different links count once.
const ISRStep = 2 * time.Minute

// ISREpisode is a period in which a follower was behind a leader. Polls see it as a stall, an ISR shrink, or both.
type ISREpisode struct {
	// Link has NoLeader if the partitions went offline.
	Link Link `json:"link"`
	// Broker is the end of the link that the episode counts for. Its episodes with the same Counted count once.
	Broker  int32     `json:"broker"`
	Counted time.Time `json:"counted"`
	// Start and Last are the ends of the first and the last poll that found a stall or a shrink.
	Start time.Time `json:"start"`
	Last  time.Time `json:"last"`

	HasStalled bool `json:"stalled,omitempty"`
	HasShrunk  bool `json:"shrunk,omitempty"`
	IsOpen     bool `json:"open,omitempty"`
}

// TermsPeriod is how long a term is remembered after it has ended.
const TermsPeriod = 30 * time.Minute

// Term is a period in which one server was the active controller or the ZooKeeper leader.
type Term struct {
	Leader string `json:"leader"`
	// Epoch differs between the terms of the same leader. It is 0 if unknown.
	Epoch int64 `json:"epoch,omitempty"`
	// Start is the end of the first poll that has seen the term.
	Start time.Time `json:"start"`
	// IsAnnounced is true if the leader before was in maintenance then.
	IsAnnounced bool `json:"announced,omitempty"`
}

// PartitionTerm is a leader epoch of a partition.
type PartitionTerm struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	// Epoch is negative if the brokers do not report it.
	Epoch int32 `json:"epoch"`
	// Start is the end of the first poll that has seen the term.
	Start time.Time `json:"start"`
}

// CatchUpPeriod is how long replicas may take to catch up after a restart.
const CatchUpPeriod = 15 * time.Minute

// SlowResponses is how many slow responses make a broker slow.
const SlowResponses = 3

// Responses describes the response times of a broker.
type Responses struct {
	// Fastest stands for the network distance to the broker.
	Fastest time.Duration `json:"fastest"`
	// IsSilent is true if the last poll got no response.
	IsSilent bool `json:"silent,omitempty"`
	// Slow counts the slow responses since the broker was last fast for a while.
	Slow int `json:"slow,omitempty"`
	// At is the time of the last slow response, Took its duration, and Peers the median of the other brokers.
	At    time.Time     `json:"at,omitzero"`
	Took  time.Duration `json:"took,omitempty"`
	Peers time.Duration `json:"peers,omitempty"`
}

// ResponsesByBuiltInThreshold returns the response times as the built-in threshold of KafkaBrokerSlow counts them.
func (h *Activity) ResponsesByBuiltInThreshold() map[int32]Responses {
	if h.BuiltInResponses != nil {
		return h.BuiltInResponses
	}
	return h.Responses
}

// Loss is a partition that lost messages.
type Loss struct {
	Topic     string
	Partition int32
	Unclean   bool  // a replica that was not in sync became the leader; else the log was truncated
	OldLeader int32 // NoLeader if unknown
	NewLeader int32
	Before    Offset // last known end of the log before
	After     Offset // end of what was left, or else the lowest end since then
}

// TruncationDelay is how long a log's end must stay below its previous value to count
// as a truncation. Followers fetch the high watermark from a new leader twice a second.
const TruncationDelay = 3 * time.Second

// MaxSavedAge limits the age of saved problems, unless their alerts were firing. After a longer time without polls, a problem may
// have been resolved and started again.
const MaxSavedAge = 15 * time.Minute
