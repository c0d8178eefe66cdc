package cli

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

func TestAutoReload(t *testing.T) {
	const first = "clusters: [{name: a, kafka: {brokers: [k1:9092]}}]"
	const second = "clusters: [{name: b, kafka: {brokers: [k1:9092]}}]"
	path := filepath.Join(t.TempDir(), "evenkeel.yml")
	t.Setenv("EVENKEEL_CONFIG_AUTO_RELOAD_INTERVAL", "30s")
	synctest.Test(t, func(t *testing.T) {
		write := func(content string) {
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write(first)
		var o options
		if _, err := o.parse([]string{"--config.file=" + path}); err != nil {
			t.Fatal(err)
		}
		if _, _, err := o.configuration(); err != nil {
			t.Fatal(err)
		}
		var reloads atomic.Int32
		go o.autoReload.run(t.Context(), func() error {
			reloads.Add(1)
			_, err := config.Load(path)
			return err
		})
		for i, step := range []struct {
			content string
			reloads int32
		}{{first, 0}, {second, 1}, {"invalid", 2}, {second, 1}, {second, 0}} {
			write(step.content)
			time.Sleep(time.Minute + time.Second)
			if got := reloads.Swap(0); got != step.reloads {
				t.Errorf("step %d: %d reloads in two intervals, want %d", i, got, step.reloads)
			}
		}
	})
}
