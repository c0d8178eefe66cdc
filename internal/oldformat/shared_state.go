package oldformat

import (
	"maps"
	"slices"
	"strconv"
	"time"
)

const (
	// maxElected is how many elected partitions are stored per broker.
	maxElected = 5
	// revokedPeriod is how long the end of an entry is remembered if the entry may have had no deadline.
	revokedPeriod = 365 * day
)

// SharedState converts the state that instances share through ZooKeeper or a Kafka group. Malformed data is returned as it is.
func SharedState(data []byte) []byte { return convert(data, convertSharedState) }

func convertSharedState(state *node) {
	convertFirstElections(state)
	convertFirstLosses(state)
	// The first release only stored the deadline of an exclusion.
	for broker, until := range state.at("excluded").byKey() {
		if !until.time().IsZero() {
			state.at("excluded").set(broker, object{"until": until})
		}
	}
	convertRevoked(state)
}

// convertFirstElections converts the lists of elections and of elected partitions in the first release.
func convertFirstElections(state *node) {
	var last time.Time
	for _, run := range state.take("runs").list() {
		last = latest(last, run.at("ended").time())
		state.set("last_election", last)
	}
	for _, restored := range state.take("restored").list() {
		if restored.at("lost").isTrue() {
			continue
		}
		broker := strconv.Itoa(restored.at("broker").as[int]())
		elected := state.at("elected", broker).as[[]object]()
		byTopic := restored.at("partitions").byKey()
		for _, topic := range slices.Sorted(maps.Keys(byTopic)) {
			for _, partition := range byTopic[topic].list() {
				elected = append(elected, object{"topic": topic, "partition": partition})
			}
		}
		state.ensure("elected").set(broker, elected[max(len(elected)-maxElected, 0):])
		state.ensure("elected_at").set(broker, last)
	}
}

// convertFirstLosses groups the first release's list of lost leaderships by broker.
func convertFirstLosses(state *node) {
	byBroker := map[int32][]*node{}
	for _, loss := range state.at("losses").list() {
		broker := loss.at("broker").as[int32]()
		byBroker[broker] = append(byBroker[broker], loss.at("at"))
	}
	if state.at("losses").isList() {
		state.set("losses", byBroker)
	}
}

// convertRevoked converts the starts of ended entries to their IDs. Releases up to 0.6.0 stored them instead of the IDs,
// and those up to 0.10.0 beside them.
func convertRevoked(state *node) {
	for _, since := range state.take("revoked").list() {
		id := strconv.FormatInt(since.time().UnixNano(), 36)
		if state.at("ended", id) == nil {
			state.ensure("ended").set(id, time.Now().Add(revokedPeriod).Unix())
		}
	}
}
