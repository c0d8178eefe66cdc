package kafka

import (
	"context"
	"encoding/base64"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// metadataTopic is the metadata log of KRaft. It has one partition.
const metadataTopic = "__cluster_metadata"

// Quorum returns the state of the controller quorum. Every KRaft broker forwards the
// request to the active controller.
func (c *Client) Quorum(ctx context.Context, n Node) (*cluster.Quorum, error) {
	return unlessDenied(c, &c.quorumDenial, maxDenialWait, func() (*cluster.Quorum, error) { return c.describeQuorum(ctx, n) })
}

func (c *Client) describeQuorum(ctx context.Context, n Node) (*cluster.Quorum, error) {
	request := kmsg.NewPtrDescribeQuorumRequest()
	topic := kmsg.DescribeQuorumRequestTopic{Topic: metadataTopic}
	topic.Partitions = []kmsg.DescribeQuorumRequestTopicPartition{{Partition: 0}}
	request.Topics = append(request.Topics, topic)
	to := c.to(n, versionRange{newest: 2})
	response, err := request.RequestWith(ctx, to)
	if err == nil {
		err = to.responseError(response.ErrorCode, response.ErrorMessage)
	}
	if err != nil {
		return nil, err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return nil, to.wrap(errNotInResponse)
	}
	p := response.Topics[0].Partitions[0]
	if err := to.responseError(p.ErrorCode, p.ErrorMessage); err != nil {
		return nil, err
	}
	// The leader is always caught up, so its own timestamp is the time of the response.
	leaderTime := int64(-1)
	for _, v := range p.CurrentVoters {
		if v.ReplicaID == p.LeaderID {
			leaderTime = max(leaderTime, v.LastCaughtUpTimestamp)
		}
	}
	return &cluster.Quorum{
		Leader:        p.LeaderID,
		Epoch:         p.LeaderEpoch,
		HighWatermark: p.HighWatermark,
		Voters:        quorumReplicas(p.CurrentVoters, leaderTime),
		Observers:     quorumReplicas(p.Observers, leaderTime),
	}, nil
}

func quorumReplicas(states []kmsg.DescribeQuorumResponseTopicPartitionReplicaState, leaderTime int64) []cluster.QuorumReplica {
	var replicas []cluster.QuorumReplica
	for _, s := range states {
		r := cluster.QuorumReplica{ID: s.ReplicaID, LogEnd: cluster.OffsetAt(s.LogEndOffset)}
		if s.ReplicaDirectoryID != [16]byte{} {
			r.Directory = base64.RawURLEncoding.EncodeToString(s.ReplicaDirectoryID[:])
		}
		if leaderTime > 0 && s.LastCaughtUpTimestamp > 0 {
			r.Behind = cluster.AgeOf(time.Duration(max(leaderTime-s.LastCaughtUpTimestamp, 0)) * time.Millisecond)
		}
		replicas = append(replicas, r)
	}
	return cluster.Unique(replicas)
}
