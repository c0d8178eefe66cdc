package oldformat

import (
	"cmp"
	"slices"
	"strings"
)

type problemKey struct {
	Kind    string `json:"kind"`
	Subject string `json:"subject,omitempty"`
	Item    string `json:"item,omitempty"`
}

func (k problemKey) String() string {
	words := []string{k.Kind, k.Subject, k.Item}
	return strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), " ")
}

// convertProblems converts the problems of a cluster, with their failures.
func convertProblems(saved *node, alerts map[string]Alert) {
	if earlier := saved.take("problems").list(); len(earlier) > 0 {
		for _, problem := range earlier {
			convertProblem(problem, alerts)
		}
		saved.set("current", slices.Concat(saved.at("current").list(), earlier))
	}
	convertFailures(saved)
	for _, problem := range saved.at("current").list() {
		convertAdvice(problem)
	}
	for _, failure := range saved.at("failures").list() {
		convertAdvice(failure.at("sample"))
	}
}

var severities = map[int]string{1: "critical", 2: "warning", 3: "info"}

// convertProblem converts a problem whose key is a text, and whose severity is a number.
func convertProblem(problem *node, alerts map[string]Alert) {
	key := parseKey(problem.at("key").text())
	severity := cmp.Or(severities[problem.at("severity").as[int]()], "warning")
	problem.set("key", key)
	problem.set("severity", severity)

	name := problem.at("alert").text()
	alert, isKnown := alerts[name]
	if !isKnown || severity == "info" || len(problem.at("alerts").list()) > 0 {
		return
	}
	since := problem.at("since").time()
	state := object{"name": name, "severity": alert.Severity, "start": since, "active": true, "fires": since.Add(alert.After)}
	if alert.HasSubject {
		state["subject"] = key.Subject
	}
	problem.set("alerts", []object{state})
}

var kindsWithSubject = []string{
	"address", "bootstrap address", "broker", "disk", "fault", "group", "isr", "log directory", "registrations", "slow", "source", "writes",
}

// parseKey parses the kind, then the subject, then the item.
func parseKey(text string) problemKey {
	key := problemKey{Kind: text}
	// This is not a slow ZooKeeper server with the name "writes".
	if text == "slow writes" {
		return key
	}
	for _, kind := range kindsWithSubject {
		if subject, found := strings.CutPrefix(text, kind+" "); found {
			key = problemKey{Kind: kind, Subject: subject}
		}
	}
	if key.Kind == "disk" || key.Kind == "fault" {
		key.Subject, key.Item, _ = strings.Cut(key.Subject, " ")
	}
	return key
}

// convertAdvice converts advice that was stored as text, or as steps without IDs.
func convertAdvice(problem *node) {
	action := problem.take("action").text()
	command := problem.take("command").text()
	steps := problem.take("steps").list()
	if action == "" && len(steps) == 0 {
		return
	}
	if len(problem.at("advice", "steps").list())+len(problem.at("advice", "warnings").list()) > 0 {
		return
	}
	if len(steps) == 0 {
		steps = []*node{newNode(object{"text": action, "command": command})}
	}
	for _, step := range steps {
		// The wording of a past release cannot change.
		switch text := step.at("text").text(); {
		case strings.Contains(text, "has not been able to check this"):
			step.set("id", "clear unchecked problem")
		case step.at("command").text() == "" && strings.Contains(text, " admin.properties"):
			step.set("id", "write client config")
		}
	}
	problem.set("advice", object{"steps": steps})
}
