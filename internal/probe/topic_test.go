package probe

import (
	"slices"
	"testing"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// TestPolicyRefusesSegments checks that the topic is created without the settings that a policy refuses.
func TestPolicyRefusesSegments(t *testing.T) {
	const createTopics = 19
	answer := func(code sarama.KError) sarama.MockResponse {
		return sarama.NewMockWrapper(&sarama.CreateTopicsResponse{Version: 2, TopicErrors: map[string]*sarama.TopicError{"probe": {Err: code}}})
	}
	broker := sarama.NewMockBroker(t, 1)
	defer broker.Close()
	broker.SetHandlerByMap(map[string]sarama.MockResponse{
		"ApiVersionsRequest":  sarama.NewMockApiVersionsResponse(t).SetApiKeys([]sarama.ApiVersionsResponseKey{{ApiKey: createTopics, MaxVersion: 2}}),
		"CreateTopicsRequest": sarama.NewMockSequence(answer(sarama.ErrPolicyViolation), answer(sarama.ErrNoError)),
	})
	p := New(Options{Config: config.Probe{Topic: "probe"}})
	defer p.client.Close()
	if err := p.createTopic(t.Context(), kafka.Node{ID: 1, Addr: broker.Addr(), Registration: 5}, [][]int32{{1, 2, 3}}); err != nil {
		t.Fatal(err)
	}
	var settings []int
	for _, r := range broker.History() {
		if request, ok := r.Request.(*sarama.CreateTopicsRequest); ok {
			settings = append(settings, len(request.TopicDetails["probe"].ConfigEntries))
		}
	}
	if !slices.Equal(settings, []int{4, 2}) {
		t.Errorf("the requests have %v settings, want all and then those for retention", settings)
	}
}
