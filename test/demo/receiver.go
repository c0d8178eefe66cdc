package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"text/template"
	"time"
)

// alert is an alert in the format of the Alertmanager API.
type alert struct {
	Labels      map[string]string
	Annotations map[string]string
	EndsAt      time.Time
}

// templateFile is the notification template that users install in Alertmanager.
const templateFile = "deploy/evenkeel.tmpl"

// firingAlerts has the methods of Alertmanager's list of alerts that the template calls.
type firingAlerts []*alert

func (all firingAlerts) Firing() []*alert { return all }

func (firingAlerts) Resolved() []*alert { return nil }

// notification returns the plain text that Alertmanager sends for a firing alert with the template in file.
func notification(file string, a *alert) (string, error) {
	functions := template.FuncMap{
		"toUpper": strings.ToUpper,
		"reReplaceAll": func(pattern, replacement, text string) string {
			return regexp.MustCompile(pattern).ReplaceAllString(text, replacement)
		},
	}
	t, err := template.New("").Option("missingkey=zero").Funcs(functions).ParseFiles(file)
	if err != nil {
		return "", err
	}
	t, err = t.Parse(`{{ template "evenkeel.title" . }}` + "\n" + `{{ template "evenkeel.body" . }}`)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	err = t.Execute(&text, map[string]any{"Status": "firing", "Alerts": firingAlerts{a}})
	return strings.TrimSpace(text.String()), err
}

// receiver takes the place of Alertmanager.
type receiver struct {
	// fail ends the demo.
	fail context.CancelCauseFunc
	// lagging is the latest lag alert of activeGroup, or nil.
	lagging atomic.Pointer[alert]
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var alerts []*alert
	if err := json.NewDecoder(req.Body).Decode(&alerts); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	for _, a := range alerts {
		switch {
		case a.Labels["consumergroup"] == unusedGroup:
			r.fail(fmt.Errorf("evenkeel sent an alert for the unused group: %s", a.Annotations["summary"]))
		case a.Labels["alertname"] == "KafkaConsumerGroupLagging":
			r.lagging.Store(a)
		}
	}
}

// isFiring reports whether the lag alert has arrived and has not resolved.
func (r *receiver) isFiring() bool {
	a := r.lagging.Load()
	return a != nil && a.EndsAt.After(time.Now())
}

// showNotification prints the lag alert as a user would receive it.
func (r *receiver) showNotification() error {
	text, err := notification(templateFile, r.lagging.Load())
	if err != nil {
		return fmt.Errorf("render the notification: %w", err)
	}
	fmt.Printf("\nevenkeel sent an alert. With %s, Alertmanager turns it into this notification:\n\n", templateFile)
	for line := range strings.SplitSeq(text, "\n") {
		fmt.Println("    " + line)
	}
	return nil
}
