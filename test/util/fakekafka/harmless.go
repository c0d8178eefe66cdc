package fakekafka

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// monitoringRequests are those that a monitor may always send.
var monitoringRequests = []kmsg.Key{
	kmsg.ApiVersions, kmsg.SASLHandshake, kmsg.SASLAuthenticate,
	kmsg.Metadata, kmsg.DescribeCluster, kmsg.DescribeQuorum, kmsg.DescribeTopicPartitions, kmsg.UpdateFeatures,
	kmsg.DescribeConfigs, kmsg.DescribeLogDirs, kmsg.ListPartitionReassignments,
	kmsg.ListOffsets, kmsg.OffsetForLeaderEpoch,
	kmsg.ListGroups, kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe, kmsg.ShareGroupDescribe, kmsg.StreamsGroupDescribe,
	kmsg.OffsetFetch, kmsg.DescribeShareGroupOffsets,
}

// checkRequest returns an error if a request could harm a cluster.
func checkRequest(r Request, allowed []kmsg.Key) error {
	if !slices.Contains(monitoringRequests, r.Key) && !slices.Contains(allowed, r.Key) {
		return errors.New("a monitor must not send this request")
	}
	switch r.Key {
	case kmsg.Metadata:
		return checkMetadata(r)
	case kmsg.UpdateFeatures:
		return checkUpdateFeatures(r)
	case kmsg.ElectLeaders:
		return checkElectLeaders(r)
	default:
		return nil
	}
}

func checkMetadata(r Request) error {
	var request kmsg.MetadataRequest
	if err := r.DecodeInto(&request); err != nil {
		return err
	}
	if len(request.Topics) > 0 {
		return errors.New("it names a topic, which the broker may create")
	}
	return nil
}

func checkUpdateFeatures(r Request) error {
	var request kmsg.UpdateFeaturesRequest
	if err := r.DecodeInto(&request); err != nil {
		return err
	}
	if !request.ValidateOnly || len(request.FeatureUpdates) > 0 {
		return errors.New("it may change a feature")
	}
	return nil
}

func checkElectLeaders(r Request) error {
	var request kmsg.ElectLeadersRequest
	if err := r.DecodeInto(&request); err != nil {
		return err
	}
	if request.ElectionType != 0 {
		return errors.New("it is not for a preferred election")
	}
	if len(request.Topics) == 0 {
		return errors.New("it is for all partitions")
	}
	for _, topic := range request.Topics {
		if topic.Topic == "" || len(topic.Partitions) == 0 {
			return errors.New("it has a topic without a name or without partitions")
		}
	}
	return nil
}
