// Package panics keeps a panic in one call from ending the process.
package panics

import (
	"errors"
	"fmt"
)

// Err is the error of a recovered panic.
var Err = errors.New("panic")

// Recover turns a panic into the error result of the function that defers it.
func Recover(err *error) {
	if v := recover(); v != nil {
		*err = fmt.Errorf("%w: %v", Err, v)
	}
}
