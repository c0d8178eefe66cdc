package exporter

import (
	"cmp"
	"fmt"
	"net/http"
	"time"
)

const (
	needsLifecycle = "lifecycle API is not enabled: start evenkeel with --web.enable-lifecycle"
	needsAdminAPI  = "admin API is not enabled: start evenkeel with --web.enable-admin-api"
)

// maxQuestions limits the reading requests that wait for a poll, so that they cannot take all connections.
const maxQuestions = 32

// asQuestion guards a route that anyone may read.
func (e *Exporter) asQuestion(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		defer e.questions.Add(-1)
		if e.questions.Add(1) > maxQuestions {
			w.Header().Set("Retry-After", "5")
			http.Error(w, fmt.Sprintf("too many concurrent commands (limit %d), try again later", maxQuestions), http.StatusServiceUnavailable)
			return
		}
		allowWaiting(w)
		next(w, r)
	}
}

// asPause guards a route that pauses or resumes elections.
func (e *Exporter) asPause(next http.HandlerFunc) http.HandlerFunc {
	return e.asWrite(e.opts.EnableLifecycle || e.opts.EnableAdminAPI, needsLifecycle, next)
}

// asAdmin guards a route that polls or changes a cluster, or keeps alerts from firing.
func (e *Exporter) asAdmin(next http.HandlerFunc) http.HandlerFunc {
	return e.asWrite(e.opts.EnableAdminAPI, needsAdminAPI, next)
}

func (e *Exporter) asWrite(isEnabled bool, refusal string, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !isEnabled {
			http.Error(w, refusal, http.StatusForbidden)
			return
		}
		if reason := cmp.Or(e.whyUnauthenticated(), e.whyNotAdmin(r)); reason != "" {
			http.Error(w, reason, http.StatusForbidden)
			return
		}
		allowWaiting(w)
		next(w, r)
	}
}

// allowWaiting lifts the write deadline for a handler that waits for polls. Its first write sets a new one.
func allowWaiting(w http.ResponseWriter) {
	// A writer without deadlines needs nothing.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Time{})
}

// whyUnauthenticated returns why the web server does not authenticate its clients, or "" if it does.
func (e *Exporter) whyUnauthenticated() string {
	if e.opts.Authenticates == nil {
		return "authentication is required: start evenkeel with --web.config.file and basic_auth_users or client certificates"
	}
	authenticates, err := e.opts.Authenticates()
	switch {
	case err != nil:
		return "failed to read the web configuration: " + err.Error()
	case !authenticates:
		return "authentication is required: add basic_auth_users or required client certificates to the web configuration"
	default:
		return ""
	}
}
