//go:build simulation

package exporter

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/internal/alert"
)

// TestAlertScenes plays every scene. A fault must fire exactly one alert, which the problems name as well.
// The short rules must fire it in the same poll, and the rules of earlier releases must fire it, too.
func TestAlertScenes(t *testing.T) {
	for _, name := range alert.Names() {
		played := slices.ContainsFunc(scenes, func(sc scene) bool { return sc.alert == name })
		// The alerts on risks fire in the cases of test/lives.
		isOnRisk := alert.Defaults()[name].Disabled
		if !played && !isOnRisk && !slices.Contains(elsewhere, name) {
			t.Errorf("alert %s has no scene", name)
		}
	}
	earlier, err := filepath.Glob("../internal/cli/testdata/releases/11bad41/alerts/[egkwz]*.yml")
	if err != nil || len(earlier) != 5 {
		t.Fatalf("rules of an earlier release: %v, %v", earlier, err)
	}
	var earlierRules strings.Builder
	for _, file := range earlier {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		earlierRules.Write(data)
	}
	for _, sc := range scenes {
		t.Run(cmp.Or(sc.alert, "none"), func(t *testing.T) {
			t.Parallel()
			var want []string
			if sc.alert != "" {
				want = []string{sc.alert}
			}
			if fired := playBothForms(t, sc); !slices.Equal(fired, want) {
				t.Errorf("fired: %v, want %v", fired, want)
			}
			if !strings.Contains(earlierRules.String(), "alert: "+sc.alert+"\n") {
				return
			}
			if fired := playScene(t, sc, earlier); !slices.Contains(fired, sc.alert) {
				t.Errorf("earlier rules fired: %v, want %v", fired, want)
			}
		})
	}
}

// TestSecondFailureWithReleasedRules plays two faults that have the same alert, with rules that lack KafkaNewFailure.
func TestSecondFailureWithReleasedRules(t *testing.T) {
	t.Parallel()
	for fallback, fail := range map[string]func(*sceneSnapshot, int32){
		"KafkaBrokerDown":          (*sceneSnapshot).stop,
		"EvenkeelCollectorFailing": (*sceneSnapshot).leaveISR,
	} {
		sc := scene{polls: 2 * minutes(2), change: func(s *sceneSnapshot, poll int) {
			s.topic.MinISR = 3
			s.leaveISR(2)
			if poll >= minutes(2) {
				fail(s, 3)
			}
		}}
		for _, release := range []string{"05245d8", "0.2.0", "0.6.0", "0.7.0"} {
			files, err := filepath.Glob("../internal/cli/testdata/releases/" + release + "/alerts/[ek]*.yml")
			if err != nil {
				t.Fatal(err)
			}
			if fired := playScene(t, sc, files); !slices.Equal(fired, []string{"KafkaUnderMinISR", fallback}) {
				t.Errorf("the rules of %s fired %v, want %s as the second", release, fired, fallback)
			}
		}
		if fired := playBothForms(t, sc); !slices.Equal(fired, []string{"KafkaUnderMinISR", "KafkaNewFailure"}) {
			t.Errorf("the built-in rules fired %v", fired)
		}
	}
}
