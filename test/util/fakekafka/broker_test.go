package fakekafka

import (
	"net"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// isReported sends one request to a broker that allows elections.
func isReported(request kmsg.Request) (reported bool) {
	client, server := net.Pipe()
	go func() {
		_, _ = client.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("test")).AppendRequest(nil, request, 1))
		_ = client.Close()
	}()
	b := Broker{
		Handle: func(Request) Response { return Response{} },
		Errorf: func(string, ...any) { reported = true },
		Allow:  []kmsg.Key{kmsg.ElectLeaders},
	}
	b.Serve(server)
	return reported
}

func TestHarmfulRequestsAreReported(t *testing.T) {
	onePartition := []kmsg.ElectLeadersRequestTopic{{Topic: "orders", Partitions: []int32{0}}}
	isHarmful := map[kmsg.Request]bool{
		&kmsg.MetadataRequest{Version: 12}: false,
		&kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: new("orders")}}}: true,
		&kmsg.FindCoordinatorRequest{}:                                               true,
		&kmsg.UpdateFeaturesRequest{Version: 1, ValidateOnly: true}:                  false,
		&kmsg.UpdateFeaturesRequest{Version: 1}:                                      true,
		&kmsg.ElectLeadersRequest{Version: 2, Topics: onePartition}:                  false,
		&kmsg.ElectLeadersRequest{Version: 2, Topics: onePartition, ElectionType: 1}: true,
	}
	for version := range int16(3) {
		for _, topics := range [][]kmsg.ElectLeadersRequestTopic{nil, {}, {{Topic: "orders"}}} {
			isHarmful[&kmsg.ElectLeadersRequest{Version: version, Topics: topics}] = true
		}
	}
	for request, want := range isHarmful {
		if got := isReported(request); got != want {
			t.Errorf("%T %+[1]v: reported %t, want %t", request, got, want)
		}
	}
}
