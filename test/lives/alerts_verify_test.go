//go:build verify

package lives

import "testing"

// TestAlertsDemands_DisabledAlerts switches off each alert in turn. A life that holds with the alert must then miss it.
func TestAlertsDemands_DisabledAlerts(t *testing.T) {
	for alert := range demandingLives {
		t.Run(alert, func(t *testing.T) {
			t.Parallel()
			s := demandingLife(t, alert)
			if v, _ := play(t, s); v != nil {
				t.Fatalf("with the alert: %s", v)
			}
			s.disabledAlert = alert
			v, _ := play(t, s)
			if v == nil {
				t.Fatal("the life holds without the alert")
			}
			if v.kind != missingAlert+alert && v.kind != blindAndSilent+alert {
				t.Errorf("without the alert, the life fails for another reason: %s", v)
			}
		})
	}
}
