package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// alert is an alert in the format of the Alertmanager API.
type alert struct {
	Labels      map[string]string
	Annotations map[string]string
	EndsAt      time.Time
}

func (a *alert) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "    %s (%s)\n", a.Labels["alertname"], a.Labels["severity"])
	for _, name := range []string{"problem", "reason", "effects", "action", "problem_url"} {
		if text := a.Annotations[name]; text != "" {
			fmt.Fprintf(&b, "      %s: %s\n", name, strings.ReplaceAll(text, "\n", "\n        "))
		}
	}
	return b.String()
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
			r.fail(fmt.Errorf("evenkeel sent an alert for the unused group:\n%s", a))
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
