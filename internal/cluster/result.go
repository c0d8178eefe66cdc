package cluster

import (
	"cmp"
	"errors"
)

// errNotRead means that a poll did not get to a source.
var errNotRead = errors.New("not read in this poll")

// Result is a part of a snapshot that was either read completely or failed with an
// error. The zero value is a failed result.
type Result[T any] struct {
	value T
	err   error
	ok    bool
}

// NewResult returns a successful result. The value must not be changed afterwards.
func NewResult[T any](value T) Result[T] { return Result[T]{value: value, ok: true} }

// FailedResult returns a failed result with its error.
func FailedResult[T any](err error) Result[T] { return Result[T]{err: err} }

// Get returns the value and whether it was read. The value is shared and must not
// be changed.
func (r Result[T]) Get() (T, bool) { return r.value, r.ok }

// OK reports whether the value was read.
func (r Result[T]) OK() bool { return r.ok }

// Err returns why the value could not be read, or nil if it was read.
func (r Result[T]) Err() error {
	if r.ok {
		return nil
	}
	return cmp.Or(r.err, errNotRead)
}
