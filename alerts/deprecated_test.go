package alerts_test

import (
	"bytes"
	"testing"

	"github.com/evenkeel/evenkeel/alerts"
)

// TestFormerNames uses the package as a program in another module would, without internal types.
func TestFormerNames(t *testing.T) {
	forPrometheus, err := alerts.Joined()
	if err != nil || !bytes.Contains(forPrometheus, []byte("EvenkeelAbsent")) || len(alerts.Files()) < 5 {
		t.Errorf("got %s, %v", forPrometheus, err)
	}
	own, err := alerts.Join(alerts.Evaluable())
	if err != nil || !bytes.Contains(own, []byte("EvenkeelWatchdog")) {
		t.Errorf("got %s, %v", own, err)
	}
}
