package oldformat

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"
)

// addLastCopies converts a loss of messages that 0.6.0 has stored without its replicas. Any broker may have the last
// copy, until the first poll finds it running.
func addLastCopies(cluster *node) {
	history := cluster.at("history")
	topics := history.at("data_loss", "topics").as[[]string]()
	if len(topics) == 0 || history.at("last_copies") != nil {
		return
	}
	slices.Sort(topics)
	for broker := range cluster.at("known_brokers").byKey() {
		history.ensure("last_copies").set(broker, topics)
	}
}

// addRestarts gives a restart to each broker that is catching up. Releases up to 0.5.0 stored none.
func addRestarts(cluster *node) {
	for broker, isCatchingUp := range cluster.at("history", "catching_up").byKey() {
		since := cluster.at("history", "registered_since", broker)
		if isCatchingUp.isTrue() && since != nil && cluster.at("restarts", broker) == nil {
			cluster.ensure("restarts").set(broker, []object{{"stopped": since, "started": since, "suspect": true}})
		}
	}
}

// addElectableSince gives each imbalanced broker the one time that releases up to 0.7.0 stored for the cluster.
func addElectableSince(history *node) {
	for _, id := range history.at("electable").as[[]int]() {
		if broker := strconv.Itoa(id); history.at("electable_since", broker) == nil {
			history.ensure("electable_since").set(broker, history.at("imbalance_since"))
		}
	}
}

// acceptedAfter is how long a cluster had to work in 0.6.0 until a loss of its metadata ended. Releases up to 0.11.0
// store an accepted loss with that time.
const acceptedAfter = time.Hour

func convertFingerprint(fingerprint *node) {
	lost := fingerprint.at("lost")
	if lost.take("working").as[time.Duration]() >= acceptedAfter {
		lost.set("accepted", true)
	}
	// Earlier releases did not store where the metadata log ended when the topics were last there.
	isIntact := lost == nil || lost.at("accepted").isTrue()
	if isIntact && fingerprint.at("intact") == nil && fingerprint.at("committed") != nil {
		fingerprint.set("intact", fingerprint.at("committed"))
	}
}

// ForRollback encodes the fingerprint of a cluster so that 0.11.0 also recognizes an accepted loss.
func ForRollback(fingerprint any) json.RawMessage {
	encoded := newNode(fingerprint)
	if lost := encoded.at("lost"); lost.at("accepted").isTrue() {
		lost.set("working", acceptedAfter)
	}
	return encoded.encode()
}

// unconfirmZooKeeper makes the servers that 0.11.0 has found show the cluster again. That release only checked the
// cluster ID, and not the addresses of the brokers.
func unconfirmZooKeeper(found *node) {
	if found.at("servers") == nil || found.at("listener").text() != "" {
		return
	}
	servers := slices.Concat(found.take("servers").as[[]string](), found.at("unconfirmed").as[[]string]())
	slices.Sort(servers)
	found.set("unconfirmed", slices.Compact(servers))
}
