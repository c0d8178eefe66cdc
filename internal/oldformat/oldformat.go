// Package oldformat converts what earlier releases have stored to today's JSON. The code that opens a file calls it
// once, so that the live types need no fields for old formats.
//
// All releases write version 1, and a rollback can mix their formats. So each conversion recognizes its input by its
// fields, and leaves today's data alone. It names fields by their JSON keys, which stay when Go types change.
package oldformat

import "time"

// Alert has the default settings of an alert. The first releases stored problems without them.
type Alert struct {
	Severity   string
	After      time.Duration
	HasSubject bool
}

// StateFile converts a state file. Malformed data is returned as it is.
func StateFile(data []byte, alerts map[string]Alert) []byte {
	return convert(data, func(file *node) {
		for _, cluster := range file.at("clusters").byKey() {
			convertCluster(cluster, alerts)
		}
	})
}

func convertCluster(cluster *node, alerts map[string]Alert) {
	if isOfFirstRelease(cluster) {
		convertFirstCluster(cluster)
	}
	convertSharedState(cluster.at("rebalance", "state"))
	convertProblems(cluster.at("problems"), alerts)
	convertProblems(cluster.at("problems", "built_in"), alerts)
	for _, risk := range cluster.at("risks").list() {
		convertAdvice(risk)
	}
	for _, group := range cluster.at("groups").byKey() {
		convertGroup(group)
	}
	addLastCopies(cluster)
	addRestarts(cluster)
	addElectableSince(cluster.at("history"))
	convertFingerprint(cluster.at("fingerprint"))
	unconfirmZooKeeper(cluster.at("found_zookeeper"))
}
