package kafka

import (
	"testing"

	"github.com/IBM/sarama"
)

// newMessageBroker returns a broker that leads partition 1 of the topic probe, which has a message at offset 7.
func newMessageBroker(t *testing.T, produce, fetch int16) (*sarama.MockBroker, Node) {
	t.Helper()
	broker := sarama.NewMockBroker(t, 1)
	t.Cleanup(broker.Close)
	broker.SetHandlerByMap(map[string]sarama.MockResponse{
		"ApiVersionsRequest": sarama.NewMockApiVersionsResponse(t).SetApiKeys([]sarama.ApiVersionsResponseKey{
			{ApiKey: 0, MaxVersion: produce},
			{ApiKey: 1, MaxVersion: fetch},
		}),
		"ProduceRequest": sarama.NewMockProduceResponse(t).SetError("probe", 0, sarama.ErrNotLeaderForPartition),
		"FetchRequest":   sarama.NewMockFetchResponse(t, 1).SetMessage("probe", 1, 7, sarama.StringEncoder("a")),
	})
	return broker, Node{ID: 1, Addr: broker.Addr(), Registration: 5}
}

func TestMessages(t *testing.T) {
	for _, versions := range [][2]int16{{1, 1}, {2, 3}, {9, 12}} { // Kafka 0.9, 0.10 and 3.0
		broker, n := newMessageBroker(t, versions[0], min(versions[1], 10))
		c := newTestClient(t)
		if _, err := c.Produce(testContext(t), n, "probe", 1, nil, []byte("a")); err != nil {
			t.Error(err)
		}
		if _, err := c.Produce(testContext(t), n, "probe", 0, nil, []byte("a")); !IsRejection(err) {
			t.Errorf("write to another broker's partition: %v", err)
		}
		messages, err := c.Fetch(testContext(t), n, "probe", 1, 7)
		if err != nil || len(messages) != 1 || messages[0].Offset != 7 || string(messages[0].Value) != "a" {
			t.Errorf("read %+v, %v", messages, err)
		}
		for _, r := range broker.History() {
			if _, found := r.Request.(*sarama.MetadataRequest); found {
				t.Error("it requested metadata, which may create the topic")
			}
		}
	}
}
