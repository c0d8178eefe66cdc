//go:build !linux

package testbed

import (
	"errors"
)

func mountSpace(string, int64) (func() error, error) { return nil, errors.ErrUnsupported }

func fill(string) error { return errors.ErrUnsupported }
