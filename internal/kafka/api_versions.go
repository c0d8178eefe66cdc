package kafka

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func newAPIVersionsRequest() *kmsg.ApiVersionsRequest {
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName = "evenkeel"
	request.ClientSoftwareVersion = "unknown"
	return request
}

// Features returns the features of a KRaft cluster by name.
func (c *Client) Features(ctx context.Context, n Node) (map[string]cluster.Feature, error) {
	// Before version 4, responses lack the supported levels of features that can be switched off
	// (KAFKA-17011).
	to := c.to(n, versionRange{newest: 4})
	response, err := newAPIVersionsRequest().RequestWith(ctx, to)
	if err == nil {
		err = to.responseError(response.ErrorCode, nil)
	}
	if err != nil {
		return nil, err
	}
	features := featuresOf(response)
	if features[metadataVersion].Finalized == 0 { // which is at least 1
		return nil, to.wrap(ErrIncomplete)
	}
	return features, nil
}

// featuresOf returns the maximum levels of features. There are none before version 3.
func featuresOf(response *kmsg.ApiVersionsResponse) map[string]cluster.Feature {
	features := make(map[string]cluster.Feature, len(response.SupportedFeatures))
	for _, supported := range response.SupportedFeatures {
		features[supported.Name] = cluster.Feature{Supported: supported.MaxVersion}
	}
	for _, finalized := range response.FinalizedFeatures {
		f := features[finalized.Name]
		f.Finalized = finalized.MaxVersionLevel
		features[finalized.Name] = f
	}
	return features
}

// fetchAPIVersions requests the API versions that the broker supports. Kafka before 2.4
// rejects version 3 with a version 0 response, and is queried again with version 0.
func (c *brokerConn) fetchAPIVersions() error {
	request := newAPIVersionsRequest()
	request.Version = 3
	body, err := c.setupRequest(request)
	if err == nil && bytes.HasPrefix(body, []byte{0, byte(sarama.ErrUnsupportedVersion)}) {
		request.Version = 0
		body, err = c.setupRequest(request)
	}
	if err != nil {
		return err
	}
	response := kmsg.NewPtrApiVersionsResponse()
	response.Version = request.Version
	err = response.ReadFrom(body)
	if err == nil && response.ErrorCode != 0 {
		err = sarama.KError(response.ErrorCode)
	}
	if err != nil {
		return &setupError{action: apiName(request), err: err}
	}
	c.observeThrottle(response)
	c.apiVersions = make(apiVersions, len(response.ApiKeys))
	for _, key := range response.ApiKeys {
		c.apiVersions[key.ApiKey] = versionRange{oldest: key.MinVersion, newest: key.MaxVersion}
	}
	c.identity = newIdentity(c.apiVersions, featuresOf(response)[metadataVersion].Supported)
	c.identity.IsMigrating = response.ZkMigrationReady && c.identity.Mode == cluster.ModeZooKeeper
	return nil
}

// detectAPIVersions reports whether the broker is newer than Kafka 0.9 and so supports
// ApiVersions. It sends Metadata v1 for no topics, which is safe for all releases: Kafka 0.9
// answers it with a v0 response.
func (c *brokerConn) detectAPIVersions() (bool, error) {
	request := &kmsg.MetadataRequest{Version: 1, Topics: noTopics}
	body, err := c.setupRequest(request)
	if setup, ok := errors.AsType[*setupError](err); ok && closedByPeer(err) {
		setup.err = fmt.Errorf("%w; does the listener require authentication (kafka.sasl), or belong to ZooKeeper or a KRaft controller?", setup.err)
	}
	if err != nil {
		return false, err
	}
	switch {
	case hasMetadataVersion(body, 0):
		return false, nil
	case hasMetadataVersion(body, 1):
		return true, nil
	default:
		return false, &setupError{action: apiName(request), err: errors.New("response matches no known version of Metadata")}
	}
}

// hasMetadataVersion reports whether body is a complete Metadata response of the given version: if
// so, encoding it again has the same result.
func hasMetadataVersion(body []byte, version int16) bool {
	response := kmsg.NewPtrMetadataResponse()
	response.Version = version
	return response.ReadFrom(body) == nil && bytes.Equal(response.AppendTo(nil), body)
}

// setupRequest sends a request during connection setup and reports it to the observer.
func (c *brokerConn) setupRequest(request kmsg.Request) ([]byte, error) {
	body, err := c.socket.roundTrip(request)
	if err != nil {
		err = &setupError{action: apiName(request), err: err}
	}
	c.cfg.Observe(apiName(request), err)
	return body, err
}

// versionRange is a range of versions of one API.
type versionRange struct{ oldest, newest int16 }

// apiVersions are the supported versions by API key.
type apiVersions map[int16]versionRange

// apiVersions09 are the versions of Kafka 0.9, which does not support ApiVersions.
var apiVersions09 = apiVersions{
	kmsg.ListOffsets.Int16(): {}, kmsg.Metadata.Int16(): {}, kmsg.OffsetFetch.Int16(): {newest: 1},
	kmsg.DescribeGroups.Int16(): {}, kmsg.ListGroups.Int16(): {}, kmsg.Produce.Int16(): {newest: 1}, kmsg.Fetch.Int16(): {newest: 1},
}

// supports reports whether the broker supports this version of an API, or a later one.
func (s apiVersions) supports(key kmsg.Key, version int16) bool {
	known, ok := s[key.Int16()]
	return ok && known.newest >= version
}

// pick returns the newest of some versions that the broker supports.
func (s apiVersions) pick(key int16, versions versionRange) (version int16, err error) {
	known, ok := s[key]
	version = min(versions.newest, known.newest)
	if !ok || version < max(versions.oldest, known.oldest) {
		return 0, ErrUnsupported
	}
	return version, nil
}
