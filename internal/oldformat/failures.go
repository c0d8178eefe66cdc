package oldformat

import (
	"slices"
	"strconv"
	"time"
)

type alertKey struct {
	Name    string `json:"name"`
	Subject string `json:"subject,omitempty"`
}

// convertFailures converts the failures of 0.8.0, and the episodes of that and earlier releases.
func convertFailures(saved *node) {
	episodes := saved.take("episodes").list()
	failures := saved.at("failures").list()
	if len(episodes) == 0 && !slices.ContainsFunc(failures, isIncomplete) {
		return
	}
	fired := readFired(saved)
	for _, failure := range failures {
		if isIncomplete(failure) {
			completeFailure(failure, &fired, saved.at("at").time())
		}
	}
	for _, episode := range episodes {
		if len(episode.at("occurrences").list()) == 0 {
			continue
		}
		failures = addEpisode(failures, episode, saved.at("current").list())
		state := episode.at("firing")
		if at := episode.at("fired").time(); state.at("active").isTrue() && !at.IsZero() {
			fired.add(newReport(state, episode.at("alert")), at)
		}
	}
	saved.set("failures", failures)
	saved.set("fired", fired)
}

// firedAlerts are the alerts that were firing when the file was written.
type firedAlerts []*node

// readFired includes the alerts that were only stored with their problems.
func readFired(saved *node) firedAlerts {
	fired := firedAlerts(saved.at("fired").list())
	at := saved.at("at").time()
	for _, problem := range saved.at("current").list() {
		for _, state := range problem.at("alerts").list() {
			if state.at("active").isTrue() && !at.Before(state.at("fires").time()) {
				fired.add(newReport(state, state.at("name")), at)
			}
		}
	}
	return fired
}

// newReport returns the state of an alert, with the name of the condition for which it has fired.
func newReport(state, condition *node) *node {
	report := newNode(state)
	report.set("for", condition)
	return report
}

func (f firedAlerts) find(key alertKey) *node {
	for _, alert := range f {
		if alert.as[alertKey]() == key {
			return alert
		}
	}
	return nil
}

// add returns the alert of a report, which it adds or completes.
func (f *firedAlerts) add(report *node, last time.Time) *node {
	key := report.as[alertKey]()
	alert := f.find(key)
	if alert == nil {
		alert = newNode(object{"name": key.Name, "subject": key.Subject, "first": report.at("fires"), "last": last})
		*f = append(*f, alert)
	}
	if alert.at("report") == nil {
		alert.set("report", report)
	}
	return alert
}

func isIncomplete(failure *node) bool {
	return failure.at("last") == nil && len(failure.at("occurrences").list()) > 0
}

func lastEnd(failure *node) time.Time {
	occurrences := failure.at("occurrences").list()
	return occurrences[len(occurrences)-1].at("end").time()
}

// stages are the alerts that stayed for each other in 0.8.0, the worst first.
var stages = []string{"KafkaOfflinePartitions", "KafkaUnderMinISR", "KafkaManyBrokersDown"}

// completeFailure adds what 0.8.0 did not store.
func completeFailure(failure *node, fired *firedAlerts, lastPoll time.Time) {
	isReported := failure.at("reported").isTrue()
	failure.set("last", lastEnd(failure))
	failure.set("own_delay", !isReported)
	if report := failure.take("report"); report.at("active").isTrue() {
		failure.set("by", report.as[alertKey]())
		fired.add(report, lastEnd(failure)).set("later", true)
		return
	}
	own := failure.at("alert").text()
	if !isReported || !slices.Contains(stages, own) || failure.at("by") != nil {
		return
	}
	for _, name := range slices.Concat([]string{own}, stages) {
		if key := (alertKey{Name: name}); fired.find(key).at("last").time().Equal(lastPoll) {
			failure.set("by", key)
			return
		}
	}
}

type failureKey struct {
	Alert   string `json:"alert"`
	Subject string `json:"subject,omitempty"`
	Name    string `json:"name"`
	Node    string `json:"node,omitempty"`
	Fault   string `json:"fault,omitempty"`
}

// isOf ignores the name of a node, which depends on whether it was seen as a broker or as a controller.
func (k failureKey) isOf(failure *node) bool {
	other := failure.as[failureKey]()
	if k.Node != "" {
		other.Name = k.Name
	}
	return k == other
}

// addEpisode gives the occurrences of an episode to its failure, which it adds if it is missing.
func addEpisode(failures []*node, episode *node, problems []*node) []*node {
	sample := episode.at("problem")
	if sample == nil {
		sample = episode.at("candidate")
	}
	problem := problemOfEpisode(episode, sample, problems)
	key := failureKey{Alert: episode.at("alert").text(), Subject: episode.at("subject").text(), Name: problem.String(), Node: nodeOf(episode)}
	i := slices.IndexFunc(failures, key.isOf)
	if i < 0 {
		added := newNode(key)
		added.set("problem", problem)
		added.set("began", episode.at("occurrences").list()[0].at("start"))
		added.set("indirect", true)
		added.set("present", episode.at("present"))
		i = len(failures)
		failures = append(failures, added)
	}
	failure := failures[i]
	for _, field := range []string{"occurrences", "earlier", "seen", "unchecked_since"} {
		failure.set(field, episode.at(field))
	}
	failure.set("last", lastEnd(episode))
	failure.set("recurring", episode.at("problem") != nil)
	failure.set("sample", sample)
	return failures
}

// nodeOf returns the broker, controller or ZooKeeper server that is the culprit of an episode, or "".
func nodeOf(episode *node) string {
	if id := episode.at("origin", "node").as[int](); id >= 0 {
		return strconv.Itoa(id)
	}
	if episode.at("alert").text() == "ZooKeeperQuorumAtRisk" {
		return episode.at("origin", "name").text()
	}
	return ""
}

// problemOfEpisode returns the problem that has shown an episode, as far as the file says.
func problemOfEpisode(episode, sample *node, problems []*node) problemKey {
	if sample != nil {
		return sample.at("key").as[problemKey]()
	}
	key := alertKey{Name: episode.at("alert").text(), Subject: episode.at("subject").text()}
	for _, problem := range problems {
		if slices.Contains(problem.at("alerts").as[[]alertKey](), key) {
			return problem.at("key").as[problemKey]()
		}
	}
	return problemKey{Subject: episode.at("origin", "name").text()}
}
