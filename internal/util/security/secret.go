package security

import (
	"encoding/base64"
	"encoding/hex"
	"net/url"
	"strconv"
	"strings"
)

// redacted replaces text that contains a secret.
const redacted = "(redacted: contains credentials)"

// Redact returns text, or a placeholder if text contains one of the secrets: verbatim,
// quoted, or encoded for URLs, in base64 or in hex. It does not detect parts of a secret.
// Empty secrets are ignored.
func Redact(text string, secrets ...string) string {
	for _, secret := range secrets {
		for _, encoding := range encodings(secret) {
			if encoding != "" && strings.Contains(text, encoding) {
				return redacted
			}
		}
	}
	return text
}

// RedactError returns err, or an error with the same cause and a placeholder as its text if err
// contains one of the secrets. It belongs around every error with text from a peer that gets
// credentials.
func RedactError(err error, secrets ...string) error {
	if err == nil {
		return nil
	}
	if text := err.Error(); Redact(text, secrets...) != text {
		return &redactedError{err}
	}
	return err
}

type redactedError struct{ err error }

func (e *redactedError) Error() string { return redacted }
func (e *redactedError) Unwrap() error { return e.err }

// encodings returns the ways in which a secret may be written. Some may be "".
func encodings(secret string) []string {
	quoted := strconv.Quote(secret)
	urlEncoded := url.QueryEscape(secret)
	hexEncoded := hex.EncodeToString([]byte(secret))
	all := []string{
		secret, quoted[1 : len(quoted)-1], hexEncoded, strings.ToUpper(hexEncoded),
		urlEncoded, url.PathEscape(secret), strings.ReplaceAll(urlEncoded, "+", "%20"),
	}
	for _, inner := range []string{secret, urlEncoded} {
		for shift := range 3 {
			all = append(all, inBase64(base64.RawStdEncoding, inner, shift), inBase64(base64.RawURLEncoding, inner, shift))
		}
	}
	return all
}

// inBase64 returns the base64 encoding of text at an offset of shift bytes, without the
// characters that depend on neighbouring bytes. It returns "" if the result would be too
// short to be distinctive.
func inBase64(base *base64.Encoding, text string, shift int) string {
	encoded := base.EncodeToString(append(make([]byte, shift), text...))
	from := (shift*8 + 5) / 6
	to := (shift + len(text)) * 8 / 6
	if to-from < 4 {
		return ""
	}
	return encoded[from:to]
}
