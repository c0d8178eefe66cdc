package incidents

import (
	"slices"
	"strings"
)

func (f *Filter) matchesSearch(in *Incident) bool {
	words := strings.Fields(strings.ToLower(f.Search))
	if len(words) == 0 {
		return true
	}
	texts := slices.Concat([]string{in.ID, in.Title, in.Severity, in.Outcome}, in.Groups.Names, in.Topics.Names, in.Owners)
	for _, p := range in.Problems {
		texts = append(texts, p.Title, p.Reason)
	}
	text := strings.ToLower(strings.Join(texts, "\n"))
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}
