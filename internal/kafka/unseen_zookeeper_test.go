package kafka

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/test/util/fakekafka"
	"github.com/evenkeel/evenkeel/test/util/fakenet"
)

// A request that is waiting for ZooKeeper holds up no other, and is not repeated when the broker closes its connection.
func TestAwaitTopicConfigsWithoutAnswer(t *testing.T) {
	fakenet.Test(t, func(t *testing.T) {
		f := newKRaftBrokerOn(t, listenInMemory(t), func(r fakekafka.Request) fakekafka.Response {
			switch r.Key {
			case keyMetadata:
				return r.Answer(&kmsg.MetadataResponse{ControllerID: 7})
			case keyListGroups:
				return r.Answer(&kmsg.ListGroupsResponse{})
			default:
				return fakekafka.Response{}
			}
		})
		c := newClientInMemory(t, nil)
		if id, err := c.NamedController(testContext(t), f.node(0)); id != 7 || err != nil {
			t.Fatalf("NamedController = %d, %v", id, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		done := make(chan error)
		sent := 0
		go func() {
			_, _, err := c.AwaitTopicConfigs(ctx, f.node(0), func() { sent++ }, []string{"orders"}, MinISRKey)
			done <- err
		}()
		time.Sleep(10 * time.Minute)
		if _, err := c.ListGroups(testContext(t), f.node(0)); err != nil {
			t.Error(err)
		}
		f.CloseConns()
		if err := <-done; GotResponse(err) || sent != 1 || len(f.received(keyDescribeConfigs)) != 1 {
			t.Errorf("got %v after %d requests", err, len(f.received(keyDescribeConfigs)))
		}
	})
}
