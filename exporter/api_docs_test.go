package exporter

import (
	"encoding/json"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/evenkeel/evenkeel/exporter/api"
)

const (
	apiPage         = "../docs/reference/api.md"
	apiPageTemplate = "testdata/api_page.md.tmpl"
)

func readAPIPage(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile(apiPage)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

func TestAPIPageListsRoutes(t *testing.T) {
	e := newExporter(t, twoClusters, Options{})
	var served []string
	for pattern := range e.routes() {
		if e.page.Routes()[pattern] == nil || strings.Contains(pattern, "/runbooks/{") {
			served = append(served, strings.NewReplacer("{name}", "NAME", "{group...}", "GROUP", "{id}", "ID").Replace(pattern))
		}
	}
	_, table, _ := strings.Cut(readAPIPage(t), "## Routes")
	table, _, _ = strings.Cut(table, "## ")
	listed := regexp.MustCompile("(GET|POST) /[^`]*").FindAllString(table, -1)
	slices.Sort(served)
	slices.Sort(listed)
	if diff := cmp.Diff(listed, served); diff != "" {
		t.Errorf("%s (-page +code):\n%s", apiPageTemplate, diff)
	}
}

// TestAPIPageIsUpToDate compares the page with its template and the types of the responses.
func TestAPIPageIsUpToDate(t *testing.T) {
	source, err := os.ReadFile(apiPageTemplate)
	if err != nil {
		t.Fatal(err)
	}
	tables := newFieldTables(t, string(source))
	for _, response := range []any{api.Cluster{}, api.GroupLag{}, api.Incidents{}, api.Incident{}, api.Totals{}, api.History{}, api.Elections{}, api.Alerts{}} {
		tables.notation(reflect.TypeOf(response))
	}
	want := tables.page()
	if *update && !t.Failed() {
		if err := os.WriteFile(apiPage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(readAPIPage(t), want); diff != "" {
		t.Errorf("%s is out of date (edit %s or the comments of the fields, and run make update; -page +code):\n%s",
			apiPage, apiPageTemplate, diff)
	}
}

func TestAPIPageExample(t *testing.T) {
	_, example, _ := strings.Cut(readAPIPage(t), "```json")
	decoder := json.NewDecoder(strings.NewReader(example))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&api.Cluster{}); err != nil {
		t.Errorf("the example in %s: %v", apiPageTemplate, err)
	}
}
