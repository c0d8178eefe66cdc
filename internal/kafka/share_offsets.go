package kafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ShareGroupOffsets returns the start offsets and lags of several share groups in one request. The
// node must be their coordinator. Partitions that the group has not read yet are omitted. The
// result contains every requested group. The error is only for a failure of the request.
func (c *Client) ShareGroupOffsets(ctx context.Context, n Node, groups []string) (map[string]GroupCommits, error) {
	if len(groups) == 0 {
		return nil, nil
	}
	request := &kmsg.DescribeShareGroupOffsetsRequest{}
	for _, group := range groups {
		request.Groups = append(request.Groups, kmsg.DescribeShareGroupOffsetsRequestGroup{GroupID: group}) // of all topics
	}
	to := c.to(n, versionRange{newest: 1})
	response, err := request.RequestWith(ctx, to)
	if err != nil {
		return nil, err
	}
	offsets := missingCommits(n, groups)
	for _, g := range response.Groups {
		if err := to.codeError(g.ErrorCode, g.ErrorMessage); err != nil {
			offsets[g.GroupID] = GroupCommits{Err: &groupError{n, g.GroupID, err}}
			continue
		}
		var topics []cluster.GroupOffsets
		for _, topic := range g.Topics {
			t := cluster.GroupOffsets{Topic: topic.Topic, ShareLags: map[int32]int64{}}
			for _, p := range topic.Partitions {
				addCommit(&t, p.Partition, p.StartOffset, p.ErrorCode)
				if p.ErrorCode == 0 && p.StartOffset >= 0 && p.Lag >= 0 { // since Kafka 4.2
					t.ShareLags[p.Partition] = p.Lag
				}
			}
			topics = append(topics, t)
		}
		offsets[g.GroupID] = GroupCommits{Topics: sortCommits(topics)}
	}
	return offsets, nil
}
