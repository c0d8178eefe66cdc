package cluster

// Claim is a part of a problem's reason that names a cause, rules one out or describes a trend. Tests compare claims
// with what has really happened, whatever their wording.
type Claim struct {
	ID ClaimID
	// Nodes are the brokers or KRaft controllers that it is about. A claim without any is about the problem's subject.
	Nodes []int32
}

// ClaimID identifies a claim.
type ClaimID string

// These claims are about brokers.
const (
	ClaimUnregistered   ClaimID = "is not registered, or is fenced"
	ClaimResponds       ClaimID = "responds to requests"
	ClaimRefuses        ClaimID = "refuses connections"
	ClaimTimesOut       ClaimID = "does not respond in time"
	ClaimCopiesMetadata ClaimID = "copies the metadata log"
	ClaimAddressTaken   ClaimID = "has lost its address to another broker"
	ClaimStaleReplica   ClaimID = "is running, but has no complete copy of an offline partition"
	ClaimStuck          ClaimID = "has replicas that are out of sync and make no progress"
	ClaimThrottled      ClaimID = "has a throttled replica that is out of sync"
	ClaimFailedDisk     ClaimID = "has a failed log directory"
	ClaimSlow           ClaimID = "responds more slowly than the others"
	ClaimOutOfSync      ClaimID = "is running, but has replicas that are out of sync"
	ClaimCatchingUp     ClaimID = "has replicas that are catching up"
	ClaimNewReplica     ClaimID = "has a new replica that a partition needs for its minimum ISR"
	ClaimCopying        ClaimID = "is getting a replica in a reassignment"
	ClaimFewReplicas    ClaimID = "has far fewer replicas than the others"
	ClaimLoadingGroups  ClaimID = "is loading its groups"
	ClaimDisownsGroups  ClaimID = "leads a partition of the offsets topic, but does not coordinate its groups"
	ClaimOutdated       ClaimID = "serves outdated metadata"
)

// These claims are about controllers.
const (
	ClaimNoController ClaimID = "has no active controller"
	ClaimVoterBehind  ClaimID = "does not follow the quorum leader"
	ClaimElections    ClaimID = "has had several elections"
	ClaimStaleEpoch   ClaimID = "has a controller with an outdated epoch"
	ClaimNewDisk      ClaimID = "runs with a new metadata directory"
)

// These claims are about a group. Its status, its symptom and its capacity are claims too; see [ClaimOf].
const (
	ClaimNoMembers   ClaimID = "has no members"
	ClaimUnreadTopic ClaimID = "does not read one of its topics"
	ClaimLagConstant ClaimID = "has a constant time lag"
	ClaimRetention   ClaimID = "has lost unread messages to retention"
)

// ClaimOf returns the claim that a group has a status, a symptom or a capacity.
func ClaimOf[T GroupStatus | GroupSymptom | CapacityVerdict](finding T) ClaimID {
	return ClaimID(finding)
}
