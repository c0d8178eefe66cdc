package report

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/act/rebalance"
)

func TestReorderWithOldInstance(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /elect", func(http.ResponseWriter, *http.Request) { t.Error("a plain election was requested") })
	old := httptest.NewServer(mux)
	defer old.Close()
	base, err := url.Parse(old.URL)
	if err != nil {
		t.Fatal(err)
	}
	s := &instance{base: base, client: old.Client()}
	o := ElectOptions{Manual: rebalance.Manual{Reorder: true}, Yes: true, Out: io.Discard, result: &electResult{}}
	if status, err := o.run(t.Context(), s); status != ElectUnknown || !errors.Is(err, errOldInstance) {
		t.Errorf("plan: status %d, %v", status, err)
	}
	if _, err := s.elect(t.Context(), o.Manual, rebalance.Decision{}); !errors.Is(err, errOldInstance) {
		t.Errorf("run: %v", err)
	}
}

func TestRefusedReorderIsNoSuccess(t *testing.T) {
	d := rebalance.Decision{At: time.Now(), Blocked: &rebalance.Block{Reason: rebalance.CannotReorder}}
	if status := emptyPlanStatus(d); status != ElectForbidden {
		t.Errorf("status %d", status)
	}
}
