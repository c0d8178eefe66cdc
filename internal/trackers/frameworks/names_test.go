package frameworks

import (
	"os"
	"regexp"
	"testing"
	"time"
)

func TestRetryDelay(t *testing.T) {
	for topic, want := range map[string]time.Duration{
		"orders-retry-1800000":       30 * time.Minute,
		"orders-retry-1800000-2":     30 * time.Minute,
		"no-retry-orders-retry-1000": time.Second,
		"orders-retry-0":             0,
		"orders-retry-2":             0,
		"orders-retry-20260110":      0,
		"orders-retry":               0,
		"orders-retry-":              0,
		"orders-retry-30m":           0,
		"orders-retry-1800000-dlt":   0,
		"orders-retry-1767225600":    0,
		"orders-retry-1767225600000": 0,
		"orders-1800000":             0,
	} {
		if got := RetryDelay(topic); got != want {
			t.Errorf("%s: got %s, want %s", topic, got, want)
		}
	}
}

func TestConvention(t *testing.T) {
	for _, c := range []struct {
		convention Convention
		name, want string
	}{
		{SinkGroup, "connect-s3", "s3"},
		{SinkGroup, "connect-", ""},
		{SinkGroup, "reconnect-s3", ""},
		{MirrorHeartbeats, "east.heartbeats", "east"},
		{MirrorHeartbeats, "heartbeats", ""},
	} {
		if got := c.convention.Match(c.name); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestDocumentedDeadLetterPattern(t *testing.T) {
	page, err := os.ReadFile("../../../docs/traffic.md")
	if err != nil {
		t.Fatal(err)
	}
	pattern := regexp.MustCompile(string(regexp.MustCompile(`match: '(.*)', expect: nothing`).FindSubmatch(page)[1]))
	for topic, want := range map[string]bool{
		"orders-dlt": true, "orders.DLT": true, "dlq-orders": true, "error.orders.dlq": true, "orders_dead_letter": true, "orders-deadletters": true,
		"orders": false, "dltrace": false, "sandlq": false,
	} {
		if pattern.MatchString(topic) != want {
			t.Errorf("%s: want a match: %t", topic, want)
		}
	}
}
