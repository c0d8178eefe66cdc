package testbed

import (
	"context"
	"errors"
	"testing"
	"time"
)

func TestAdmission(t *testing.T) {
	t.Setenv(CacheVariable, t.TempDir())
	t.Setenv(jvmLimitEnv, "4")
	enter := func(spec Spec) *admission {
		t.Helper()
		a, err := admit(t.Context(), spec)
		if err != nil {
			t.Fatal(err)
		}
		a.endTurn()
		return a
	}
	expectWait := func(spec Spec) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		if _, err := admit(ctx, spec); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got error %v, want a cluster that waits", err)
		}
	}
	oneJVM := Spec{Kafka: "4.4.0", Brokers: 1}
	threeJVMs := Spec{OneJVM: true}
	fiveJVMs := Spec{}

	first := enter(threeJVMs)
	expectWait(threeJVMs)
	second := enter(oneJVM)
	expectWait(oneJVM)
	first.release()
	expectWait(fiveJVMs)
	second.release()
	defer enter(fiveJVMs).release()
	expectWait(oneJVM)
}
