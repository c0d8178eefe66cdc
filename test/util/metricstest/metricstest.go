// Package metricstest checks metrics in tests.
package metricstest

import (
	"strings"
	"testing"
)

// WantSeries checks that the text contains the given series, without the label kafka_cluster, and
// neither series nor families with a "!" prefix.
func WantSeries(t testing.TB, text string, want ...string) {
	t.Helper()
	text = "\n" + strings.ReplaceAll(strings.ReplaceAll(text, `{kafka_cluster="c",`, "{"), `{kafka_cluster="c"}`, "")
	for _, w := range want {
		if unwanted, absent := strings.CutPrefix(w, "!"); absent {
			if strings.Contains(text, "\n"+unwanted+" ") || strings.Contains(text, "\n"+unwanted+"{") {
				t.Errorf("unexpected metric %s", unwanted)
			}
		} else if !strings.Contains(text, "\n"+w+"\n") {
			t.Errorf("missing metric %s", w)
		}
	}
	if t.Failed() {
		t.Log(text)
	}
}
