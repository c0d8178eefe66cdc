package config

import (
	"strings"
	"testing"
)

func TestInvalidOwners(t *testing.T) {
	for rest, key := range map[string]string{
		`{name: b}]}]`:                      "owners[1]",
		`{name: b, groups: []}]}]`:          "owners[1]",
		`{name: b, groups: [b, "("]}]}]`:    "owners[1].groups[1]",
		`{groups: b}]}]`:                    "owners[1].name",
		`{name: "b\nc", groups: b}]}]`:      "owners[1].name",
		`{name: b, topics: "("}]}]`:         "owners[1].topics",
		"]}]\nalerts: {labels: {owner: x}}": "alerts.labels.owner",
	} {
		_, err := Parse("evenkeel.yml", []byte(`clusters: [{name: a, kafka: {brokers: ["k:9092"]}, owners: [{name: a, groups: a}, `+rest))
		if err == nil || !strings.Contains(err.Error(), key+": ") {
			t.Errorf("%s: got %v, want an error for %s", rest, err, key)
		}
	}
}

func TestDefaultOwner(t *testing.T) {
	cfg, err := Parse("evenkeel.yml", []byte(`clusters:
  - {name: a, kafka: {brokers: ["k:9092"]}, labels: {owner: platform}, owners: [{name: web, groups: search}]}
  - {name: b, kafka: {brokers: ["l:9092"]}, labels: {owner: platform}}`))
	if err != nil {
		t.Fatal(err)
	}
	owners := cfg.Clusters[0].Owners
	if owners.OfGroup("search") != "web" || owners.OfGroup("other") != "platform" || owners.OfTopic("search") != "platform" {
		t.Errorf("got %v", owners)
	}
	if owners := cfg.Clusters[1].Owners; len(owners) > 0 {
		t.Errorf("the label alone added the owners %v", owners)
	}
}

func TestOwnerLists(t *testing.T) {
	cfg, err := Parse("evenkeel.yml", []byte(`clusters: [{name: a, kafka: {brokers: ["k:9092"]}, owners: [
  {name: web, groups: ['(?i)^a', ^b$], topics: [^t, ^u]}, {name: pay, groups: '^c{1,2}$'}]}]`))
	if err != nil {
		t.Fatal(err)
	}
	owners := cfg.Clusters[0].Owners
	for group, want := range map[string]string{"A": "web", "b": "web", "B": "", "cc": "pay"} {
		if got := owners.OfGroup(group); got != want {
			t.Errorf("group %s: got owner %q, want %q", group, got, want)
		}
	}
	if got := owners.OfTopic("u"); got != "web" {
		t.Errorf("topic u: got owner %q", got)
	}
}
