package config

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/magiconair/properties"
)

var (
	surrogatePair = regexp.MustCompile(`(?i)\\u(d[89ab][0-9a-f]{2})\\u(d[c-f][0-9a-f]{2})`)
	lineOfError   = regexp.MustCompile(`^properties: Line (\d+)`)
)

// parseProperties parses a properties file as Kafka's tools do, and trims the values as its clients do.
func parseProperties(data []byte) (map[string]string, error) {
	if bytes.HasPrefix(data, []byte{0xff, 0xfe}) || bytes.HasPrefix(data, []byte{0xfe, 0xff}) {
		return nil, errors.New("the file is in UTF-16; save it as UTF-8")
	}
	text, isUTF8 := strings.CutPrefix(string(data), "\ufeff")
	if !isUTF8 {
		text = fromLatin1(data)
	}
	// The library continues no line that ends with CR LF or with the file, and reads each half of a pair alone.
	text = strings.ReplaceAll(text, "\r\n", "\n") + "\n"
	text = surrogatePair.ReplaceAllStringFunc(text, func(pair string) string {
		high, _ := strconv.ParseInt(pair[2:6], 16, 32)
		low, _ := strconv.ParseInt(pair[8:], 16, 32)
		return string(utf16.DecodeRune(rune(high), rune(low)))
	})
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	parsed, err := loader.LoadBytes([]byte(text))
	if err != nil {
		// The rest of the error may quote a password.
		place := "a line"
		if found := lineOfError.FindStringSubmatch(err.Error()); found != nil {
			place = "line " + found[1]
		}
		return nil, fmt.Errorf(`%s has no key, or a \u without four hexadecimal digits; write each \ of a path twice`, place)
	}
	values := parsed.Map()
	for key, value := range values {
		values[key] = strings.TrimFunc(value, func(r rune) bool { return r <= ' ' })
	}
	return values, nil
}

func fromLatin1(data []byte) string {
	runes := make([]rune, len(data))
	for i, b := range data {
		runes[i] = rune(b)
	}
	return string(runes)
}

// loginModule is the entry in sasl.jaas.config.
type loginModule struct {
	class   string
	options map[string]string
}

var (
	// jaasToken matches a comment, a text in quotes, a word or any other character.
	jaasToken  = regexp.MustCompile(`(?s)/\*.*?\*/|//[^\n]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^\s="';]+|\S`)
	jaasEscape = regexp.MustCompile(`(?s)\\([0-3][0-7]{2}|[0-7]{1,2}|.)`)
	className  = regexp.MustCompile(`^[\w$]+(\.[\w$]+)+$`)
)

// parseJAAS parses an entry such as `a.LoginModule required key="value";`. Errors contain no part of it.
func parseJAAS(text string) (loginModule, error) {
	var tokens []string
	for _, token := range jaasToken.FindAllString(text, -1) {
		if !strings.HasPrefix(token, "/*") && !strings.HasPrefix(token, "//") {
			tokens = append(tokens, token)
		}
	}
	errSyntax := errors.New(`must be one login module, as in a.LoginModule required username="NAME" password="SECRET"; ` +
		`with straight quotes, and with \ at the end of each line but the last`)
	if len(tokens) < 3 || !className.MatchString(tokens[0]) || tokens[len(tokens)-1] != ";" {
		return loginModule{}, errSyntax
	}
	module := loginModule{class: tokens[0], options: map[string]string{}}
	for option := range slices.Chunk(tokens[2:len(tokens)-1], 3) {
		if len(option) < 3 || option[1] != "=" || strings.ContainsAny(option[2][:1], "=;") {
			return loginModule{}, errSyntax
		}
		value, ok := unquoteJAAS(option[2])
		if !ok {
			return loginModule{}, errSyntax
		}
		key, _ := unquoteJAAS(option[0])
		module.options[key] = value
	}
	return module, nil
}

// unquoteJAAS reads a token as Java's StreamTokenizer does.
func unquoteJAAS(token string) (text string, ok bool) {
	if !strings.ContainsAny(token[:1], `"'`) {
		return token, !curlyQuoted.MatchString(token) && !strings.HasPrefix(token, fromLatin1([]byte("“")))
	}
	if len(token) < 2 {
		return "", false
	}
	return jaasEscape.ReplaceAllStringFunc(token[1:len(token)-1], func(escape string) string {
		if code, err := strconv.ParseUint(escape[1:], 8, 8); err == nil {
			return string(rune(code))
		}
		if i := strings.Index("abfnrtv", escape[1:]); i >= 0 {
			return "\a\b\f\n\r\t\v"[i : i+1]
		}
		return escape[1:]
	}), true
}
