package alerting

import (
	"strings"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems"
)

var builtIn = problems.DefaultAlerts()

// annotator returns a function that adds the diagnosis of its problem to an alert. A rule of the user with the name of
// a built-in alert gets it too, except for the annotations that it sets itself.
func annotator(s *cluster.Snapshot, externalURL string) func(labels.Labels, *labels.Builder) {
	diagnoses := problems.Diagnose(s, externalURL)
	return func(alert labels.Labels, annotations *labels.Builder) {
		name := alert.Get(labels.AlertName)
		key := problems.AlertKey{Name: name, Subject: alert.Get(builtIn[name].Label)}
		for i, text := range diagnoses[key].Values() {
			annotation := problems.DiagnosisNames[i]
			own := annotations.Get(annotation)
			isFree := own == "" || own == alerts.RunbookURL(name)
			if text != "" && isFree {
				annotations.Set(annotation, strings.ToValidUTF8(text, "?"))
			}
		}
	}
}
