package cli

import (
	"bytes"
	"context"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/timeouts"
)

// autoReload reloads the configuration file when its content changes. It compares the content, because Kubernetes
// updates a mounted Secret by replacing a symbolic link further up.
type autoReload struct {
	interval time.Duration
	path     string
	content  []byte
}

// watch must be called before the file is first loaded, so that no change is missed.
func (a *autoReload) watch(path string) {
	if a.interval == 0 {
		return
	}
	a.path = path
	// Loading the file reports the error.
	a.content, _ = config.ReadFile(path)
}

// run calls reload after each change until ctx is done. It repeats a reload that failed, because the cause may be
// another file, such as a certificate that is mounted a little later.
func (a *autoReload) run(ctx context.Context, reload func() error) {
	if a.path == "" {
		return
	}
	var err error
	for timeouts.Sleep(ctx, a.interval) {
		content, _ := config.ReadFile(a.path)
		if err != nil || !bytes.Equal(content, a.content) {
			a.content = content
			err = reload()
		}
	}
}
