package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestAlertForUnusedGroupEndsDemo(t *testing.T) {
	ctx, fail := context.WithCancelCause(t.Context())
	defer fail(nil)
	r := &receiver{fail: fail}
	send := func(group string) {
		const body = `[{"labels": {"alertname": "KafkaConsumerGroupLagging", "consumergroup": %q}, "endsAt": "2999-01-01T00:00:00Z"}]`
		req := httptest.NewRequest(http.MethodPost, "/api/v2/alerts", strings.NewReader(fmt.Sprintf(body, group)))
		r.ServeHTTP(httptest.NewRecorder(), req)
	}
	send(activeGroup)
	if !r.isFiring() || ctx.Err() != nil {
		t.Fatalf("after an alert for the active group: firing %t, error %v", r.isFiring(), ctx.Err())
	}
	send(unusedGroup)
	if ctx.Err() == nil {
		t.Error("the demo continues after an alert for the unused group")
	}
}

func TestNotificationUsesShippedTemplate(t *testing.T) {
	got, err := notification("../../"+templateFile, &alert{Annotations: map[string]string{
		"summary": "Group a is lagging",
		"problem": "Group a has stopped",
		"action":  "Start it.",
	}})
	want := "[FIRING] Group a is lagging\nGroup a has stopped\nDo: Start it."
	if err != nil || got != want {
		t.Errorf("got %q and error %v, want %q", got, err, want)
	}
}
