package cluster

import "testing"

func TestDescribeLinks(t *testing.T) {
	var zone []Link
	for leader := range int32(4) {
		for follower := range int32(5) {
			zone = append(zone, Link{leader, 10 + follower})
		}
	}
	for want, links := range map[string][]Link{
		"between broker 1 and broker 2":                   {{1, 2}, {2, 1}},
		"from broker 0 to brokers 10, 11, 12 and 2 more":  zone[:5],
		"on 20 links, such as from broker 0 to broker 10": zone,

		"from broker 0 to broker 3, from broker 1 to broker 3, from broker 2 to broker 3": {{0, 3}, {1, 3}, {2, 3}},
	} {
		if got := DescribeLinks(links); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
