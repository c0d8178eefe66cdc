package alerting

import (
	"net/http"

	promconfig "github.com/prometheus/common/config"

	"github.com/evenkeel/evenkeel/alerts/notify"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// newSenders returns a sender for each Alertmanager. After a reload they send all alerts
// again, which Alertmanagers deduplicate.
func (m *Manager) newSenders(plan *Plan) (senders []*notify.Sender) {
	for _, opts := range plan.alertmanagers {
		opts.Alerts = m.notifications
		opts.GeneratorURL = plan.environment.ExternalURL.String()
		opts.IsPersistent = m.state.Persistent
		opts.Logger = m.log
		senders = append(senders, notify.New(opts))
	}
	return senders
}

// newClient returns the HTTP client for an Alertmanager. Changed files are read again.
func newClient(am config.Alertmanager) (*http.Client, error) {
	c := promconfig.HTTPClientConfig{}
	if am.TLS.Enabled {
		c.TLSConfig = am.TLS.ClientConfig()
	}
	if auth := am.BasicAuth; auth.Username != "" {
		c.BasicAuth = &auth
	}
	return config.NewHTTPClient(c, "alertmanager", promconfig.WithUserAgent("evenkeel"))
}

// redactPassword returns a function that removes the password from a text.
func redactPassword(auth promconfig.BasicAuth) func(string) string {
	return func(text string) string {
		password, err := config.ReadSecret(auth.Password, auth.PasswordFile)
		if err != nil {
			return "(response not shown: it may contain the password, which could not be read)"
		}
		return security.Redact(text, password)
	}
}

// startSenders runs the senders of the active plan until it is replaced or evenkeel stops. The
// caller must hold m.mu.
func (m *Manager) startSenders() {
	active := m.active.Load()
	for _, s := range active.senders {
		m.sending.Go(func() { s.Run(active.ctx) })
	}
}
