package config

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const notShown = "<not shown>"

// quotedInput matches the places where libraries repeat their input in errors. The first group stays.
var quotedInput = []*regexp.Regexp{
	// PEM was given instead of the name of a file.
	regexp.MustCompile(`(?s)()-----BEGIN.*`),
	// The YAML libraries quote values, and unknown keys such as password:secret.
	regexp.MustCompile("(?s)()`.*`"),
	regexp.MustCompile(`(invalid map key: ).*`),
	regexp.MustCompile(`(field )\S*[:=].*`),
	// A URL may contain a password.
	regexp.MustCompile(`(parse )".*`),
	// The shell has split properties into arguments.
	regexp.MustCompile(`(?s)(unexpected |but got )\S*=.*`),
}

// WithoutSecrets returns the error of a library without the input that it repeats, which may be a secret.
func WithoutSecrets(err error) error {
	text := err.Error()
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok && !isPath(pathErr.Path) {
		text = strings.Replace(text, pathErr.Op+" "+pathErr.Path, pathErr.Op+" "+notShown, 1)
	}
	for _, input := range quotedInput {
		text = input.ReplaceAllString(text, "${1}"+notShown)
	}
	return redactedError{text, err}
}

// isPath reports whether a name is certainly a path, and not a secret that was pasted in its place.
func isPath(name string) bool {
	if dir := filepath.Dir(name); dir != "." && dir != "/" {
		name = dir
	}
	_, err := os.Lstat(name)
	return err == nil
}

type redactedError struct {
	text  string
	cause error
}

func (e redactedError) Error() string { return e.text }

func (e redactedError) Unwrap() error { return e.cause }
