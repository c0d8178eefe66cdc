package lives

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// placementSteps choose the brokers of partitions, so that faults can be unrelated.
var placementSteps = []step{
	{text: "place topic TOPIC on brokers NODES", do: onCluster((*life).placeTopic)},
	{text: "place a partition of TOPIC like the first", do: onTopic(func(l *life, t *topic, _ arguments) {
		l.AddPartitionOn(t, t.Partitions[0].OldReplicas())
	})},
}

// placeTopic creates a topic on brokers such as 3,4,5. Each of them leads one partition, and follows the others.
func (l *life) placeTopic(a arguments) {
	var brokers []int32
	for name := range strings.SplitSeq(a["NODES"], ",") {
		id, err := strconv.ParseInt(name, 10, 32)
		if err != nil || int(id) >= len(l.Brokers) || !l.Brokers[id].Serves() {
			return
		}
		brokers = append(brokers, int32(id))
	}
	t := l.CreateTopic(a["TOPIC"], 0, len(brokers))
	if t == nil {
		return
	}
	t.Rate = usualRate
	t.MinISR = min(2, len(brokers))
	t.Retention = usualRetention
	l.truth.allowMixedTopics(t)
	for i := range brokers {
		l.AddPartitionOn(t, slices.Concat(brokers[i:], brokers[:i]))
	}
}

// messyOpenings leave faults on brokers that no random step repairs, and often add another one after their alerts have
// fired. There is one choice from each row.
var messyOpenings = [][]string{
	{"grow to 9 brokers", "grow to 9 brokers", "grow to 12 brokers"},
	{"place topic scratch on brokers 8; wait 2m"},
	{
		"kill broker 8",
		"kill broker 7",
		"kill broker 6; kill broker 7",
		"set min.insync.replicas of scratch to 2; let the replicas of broker 6 lag",
		"cut the followers off from broker 6",
	},
	{"", "", "let the replicas of broker 5 lag", "break a disk of broker 5", "stop voter 2"},
	{"wait 20m"},
	{
		"",
		"kill broker BROKER; wait 15m",
		"stop the rack of broker BROKER; wait 12m",
		"let the replicas of broker BROKER lag; wait 20m",
		"cut the followers off from broker BROKER; wait 14m",
	},
}

// messyEach is how many seeds have one that starts on a messy cluster.
const messyEach = 6

// addMess lets some lives start on a large cluster whose alerts are already firing.
func addMess(seed uint64, steps []string) []string {
	if seed%messyEach != 3 {
		return steps
	}
	random := rand.New(rand.NewPCG(seed, 5))
	var opening []string
	for _, choices := range messyOpenings {
		if lines := choose(random, choices); lines != "" {
			opening = append(opening, strings.Split(fill(random, lines, arguments{}), "; ")...)
		}
	}
	return append(opening, steps...)
}
