package config

import (
	"regexp"
	"slices"
	"strings"
)

// Patterns are regular expressions. A single one need not be written as a list.
type Patterns []*regexp.Regexp

// combine sets one expression that matches what any of the patterns of a key matches. Without patterns, it does nothing.
func (p Patterns) combine(key string, combined **regexp.Regexp) (err error) {
	var texts []string
	for _, pattern := range p {
		*combined = pattern
		texts = append(texts, "(?:"+pattern.String()+")")
	}
	if len(texts) > 1 {
		*combined, err = parseExpression(strings.Join(texts, "|"))
	}
	if err != nil {
		return errorAt(key, "%w", err)
	}
	return nil
}

// namesBy sorts names by what they belong to.
func namesBy[K comparable](names []string, keyOf func(name string) K) map[K][]string {
	all := map[K][]string{}
	for _, name := range names {
		key := keyOf(name)
		all[key] = append(all[key], name)
	}
	return all
}

// unmatched returns the patterns that match none of the names that a filter includes.
func (p Patterns) unmatched(names []string, f Filter) (texts []string) {
	for _, pattern := range p {
		if !slices.ContainsFunc(names, func(name string) bool { return pattern.MatchString(name) && f.Match(name) }) {
			texts = append(texts, pattern.String())
		}
	}
	return texts
}
