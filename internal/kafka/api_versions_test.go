package kafka

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

// ApiVersions must not be sent to Kafka 0.9, where it loses the requests of other clients.
func TestAPIVersionsNotSentToKafka09(t *testing.T) {
	for _, tt := range []struct {
		name           string
		registration   int
		detectResponse func() fakekafka.Response
		want           string // the release
		succeeds       bool
	}{
		{"0.9 by its registration", 2, metadataV0Response, "0.9", true},
		{"0.9 at a bootstrap address", 0, metadataV0Response, "0.9", true},
		{"garbage", 0, func() fakekafka.Response { return fakekafka.Response{Body: []byte("garbage")} }, "", false},
		{"unknown format", 0, func() fakekafka.Response { return new(message).int32(1 << 30).response() }, "", false},
		{"trailing data after v1", 0, func() fakekafka.Response {
			a := metadataV1Response()
			a.Body = append(a.Body, 0)
			return a
		}, "", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
				if r.Key != keyListOffsets || r.Version != 0 {
					t.Errorf("request %d, version %d was sent", r.Key, r.Version)
				}
				return emptyListOffsets()
			})
			f.detectResponse = tt.detectResponse
			c := newTestClient(t)
			for range 3 {
				_, err := c.Probe(testContext(t), f.node(tt.registration))
				if (err == nil) != tt.succeeds {
					t.Fatalf("Probe: %v", err)
				}
				f.CloseConns() // reconnect for the next call
			}
			if got := c.Identity(f.node(tt.registration)).Release; got != tt.want {
				t.Errorf("release %q, want %q", got, tt.want)
			}
		})
	}
}

// Some services close the connection after an old version of Metadata. A broker that once answered like Kafka 0.9 is
// no such service.
func TestServiceWithoutOldMetadata(t *testing.T) {
	for _, isService := range []bool{true, false} {
		var asked, closes atomic.Bool
		closes.Store(isService)
		f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
			if r.Key != keyAPIVersions {
				return emptyListOffsets()
			}
			asked.Store(true)
			return apiVersionsResponse(map[int16]int16{keyListOffsets: 1, keyMetadata: 11})
		})
		f.detectResponse = func() fakekafka.Response {
			if closes.Load() {
				return fakekafka.Response{Close: true}
			}
			return metadataV0Response()
		}
		c := newTestClient(t)
		_, err := c.Probe(testContext(t), f.node(0))
		if err != nil {
			t.Fatal(err)
		}
		closes.Store(true)
		f.CloseConns()
		_, err = c.Probe(testContext(t), f.node(0))
		if asked.Load() != isService || (err == nil) != isService {
			t.Errorf("service %t: ApiVersions was sent: %t; error %v", isService, asked.Load(), err)
		}
	}
}

// A broker may be upgraded or downgraded.
func TestIdentityAfterReconnect(t *testing.T) {
	var old atomic.Bool
	f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
		switch {
		case r.Key != keyAPIVersions:
			return emptyListOffsets()
		case old.Load():
			t.Error("ApiVersions was sent to Kafka 0.9")
			return fakekafka.Response{Close: true}
		default:
			return apiVersionsResponse(map[int16]int16{keyListOffsets: 1, keyMetadata: 5, keyUpdateMetadata: 4})
		}
	})
	f.detectResponse = func() fakekafka.Response {
		if old.Load() {
			return metadataV0Response()
		}
		return metadataV1Response()
	}
	c := newTestClient(t)
	for i, want := range []string{"1.0", "0.9", "1.0"} {
		old.Store(i == 1)
		if _, err := c.Probe(testContext(t), f.node(2)); err != nil {
			t.Fatal(err)
		}
		got := c.Identity(f.node(2))
		if got.Release != want || got.Mode != cluster.ModeZooKeeper || got.HasAssignment == old.Load() {
			t.Errorf("%+v, want release %s", got, want)
		}
		f.CloseConns()
	}
}

// An empty list in Metadata v1 means no topics.
func TestDetectionRequestsNoTopics(t *testing.T) {
	f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
		if r.Key == keyMetadata {
			return metadataV0Response()
		}
		return emptyListOffsets()
	})
	f.detectResponse = nil
	if _, err := newTestClient(t).Probe(testContext(t), f.node(2)); err != nil {
		t.Fatal(err)
	}
	seen := f.received(keyMetadata)
	if len(seen) != 1 || seen[0].Version != 1 || string(seen[0].Body) != "\x00\x00\x00\x00" {
		t.Errorf("%+v were sent, want one request of version 1 with an empty list", seen)
	}
}

func TestAPIVersionsError(t *testing.T) {
	f := newFakeBroker(t, func(fakekafka.Request) fakekafka.Response {
		return new(message).int16(42).int8(1).int32(0).int8(0).response()
	}) // INVALID_REQUEST
	_, err := newTestClient(t).Probe(testContext(t), f.node(5))
	if Status(err) != cluster.BrokerProtocolError || !hasCode(err, sarama.ErrInvalidRequest) {
		t.Errorf("Probe: %v (%s), want the error code", err, Status(err))
	}
}

// A broker that has just started does not know which features are finalized.
func TestFeatures(t *testing.T) {
	for finalized, wantErr := range map[int16]error{0: ErrIncomplete, 25: nil} {
		response := kmsg.NewPtrApiVersionsResponse()
		response.Version = 3
		response.ApiKeys = []kmsg.ApiVersionsResponseApiKey{{ApiKey: keyAPIVersions, MaxVersion: 5}}
		response.SupportedFeatures = []kmsg.ApiVersionsResponseSupportedFeature{{Name: metadataVersion, MinVersion: 7, MaxVersion: 29}}
		if finalized > 0 {
			response.FinalizedFeatures = []kmsg.ApiVersionsResponseFinalizedFeature{{Name: metadataVersion, MaxVersionLevel: finalized, MinVersionLevel: finalized}}
		}
		f := newFakeBroker(t, func(fakekafka.Request) fakekafka.Response { return fakekafka.Response{Body: response.AppendTo(nil)} })
		got, err := newTestClient(t).Features(testContext(t), f.node(5))
		if !errors.Is(err, wantErr) || err == nil && got[metadataVersion] != (cluster.Feature{Supported: 29, Finalized: 25}) {
			t.Errorf("finalized %d: got %v, %v, want error %v", finalized, got, err, wantErr)
		}
	}
}
