package state

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"

	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/config"
)

// Blocked returns the store for unanswered requests that is beside the state file.
func (f *File) Blocked() *blocked.Store { return &f.blocked }

// BlockedFor returns the store for a command. If it cannot write beside the state file, or there is none, it uses the
// directory that a server would get by default. It creates nothing until the first request.
func BlockedFor(cfg *config.Config, log *slog.Logger) *blocked.Store {
	if cfg.StateFile == "" && !cfg.DefaultStateFile {
		return &blocked.Store{}
	}
	open := func() (*os.File, error) {
		if cfg.StateFile != "" {
			if file, err := openBlocked(cfg.StateFile); err == nil {
				return file, nil
			}
		}
		stateFile, err := CreateDefault()
		if err != nil {
			return nil, err
		}
		return openBlocked(stateFile)
	}
	return &blocked.Store{Open: open, Log: log}
}

func openBlocked(stateFile string) (*os.File, error) {
	// The group may run commands.
	const mode = 0o660
	path := filepath.Join(filepath.Dir(stateFile), blocked.FileName)
	file, err := os.OpenFile(path, os.O_RDWR|syscall.O_NOFOLLOW, 0)
	if !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	file, err = os.OpenFile(path, os.O_CREATE|os.O_RDWR|syscall.O_NOFOLLOW, mode)
	if err == nil {
		keepOwner(path, stateFile)
		// The umask has removed the group's permission. If this fails, its commands count in another directory.
		_ = file.Chmod(mode)
	}
	return file, err
}
