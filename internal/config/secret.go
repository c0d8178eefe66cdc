package config

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"

	promconfig "github.com/prometheus/common/config"
)

// maxSecret is the maximum size of a secret file in bytes.
const maxSecret = 64 << 10

const byteOrderMark = "\ufeff"

var blankLinesAtEnd = regexp.MustCompile(`[\r\n]\s*$`)

// ReadSecret returns inline, or the content of file if it is set, without what editors add: a byte order mark,
// and line breaks and blank lines at the end. Errors name the file but do not contain its content.
func ReadSecret(inline promconfig.Secret, file string) (string, error) {
	if file == "" {
		return string(inline), nil
	}
	data, err := readStart(file, maxSecret+1)
	if err != nil {
		return "", fmt.Errorf("secret: %w", err)
	}
	if len(data) > maxSecret {
		return "", fmt.Errorf("secret in %s: %w", file, errTooLarge)
	}
	if isUTF16(data) {
		return "", fmt.Errorf("secret in %s: the file is in UTF-16; save it as UTF-8", file)
	}
	text := blankLinesAtEnd.ReplaceAllString(strings.TrimPrefix(string(data), byteOrderMark), "")
	if text == "" {
		return "", fmt.Errorf("secret in %s: %w", file, ErrEmpty)
	}
	return text, nil
}

func isUTF16(data []byte) bool {
	return bytes.HasPrefix(data, []byte{0xff, 0xfe}) || bytes.HasPrefix(data, []byte{0xfe, 0xff})
}

var (
	// ErrEmpty is the error of a file without a secret.
	ErrEmpty    = errors.New("file is empty")
	errTooLarge = errors.New("file is larger than 64 KiB")
)
