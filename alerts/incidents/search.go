package incidents

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// punctuation is what surrounds a word in a sentence.
const punctuation = `(),.:;"·`

// searchedTime contains the formats of the page and of the history command.
const searchedTime = "Mon " + time.DateTime + " MST"

var (
	// termPattern matches a word, or a broker with its ID.
	termPattern   = regexp.MustCompile(`(?i)broker \d+[,.:;)]*(?: |$)|\S+`)
	numberPattern = regexp.MustCompile(`^[\d,]+$`)
)

// Search contains terms that must all occur as whole words, in any case. The empty search matches everything.
type Search []string

// ParseSearch splits what a person has typed into words. "broker 7" is one term, so that no other 7 matches it.
func ParseSearch(text string) (s Search) {
	for _, term := range termPattern.FindAllString(strings.Join(strings.Fields(text), " "), -1) {
		if term = strings.Trim(term, punctuation+" "); term != "" {
			s = append(s, term)
		}
	}
	return s
}

// Matches reports whether each term is in one of the texts, or names one of the brokers.
func (s Search) Matches(brokers []int32, texts ...string) bool {
	var b strings.Builder
	for _, id := range brokers {
		fmt.Fprintf(&b, "broker %d\n", id)
	}
	b.WriteString(strings.Join(texts, "\n"))
	return !slices.ContainsFunc(s, func(term string) bool { return !containsTerm(b.String(), term) })
}

func containsTerm(text, term string) bool {
	for i := 0; i+len(term) <= len(text); i++ {
		end := i + len(term)
		if strings.EqualFold(text[i:end], term) && isWhole(text[:i], text[i:end], text[end:]) {
			return true
		}
	}
	return false
}

// isWhole reports whether a match consists of whole words, given the text around it.
func isWhole(before, match, after string) bool {
	// The 7 in 10.0.0.7 is no word, and neither is the 03:00 in 02:03:00.
	if unicode.IsDigit(firstRune(match)) && !isBlank(lastRune(strings.TrimRight(before, punctuation))) {
		return false
	}
	// A time or an address may go on, as in 03:00:15, but a number may not.
	if numberPattern.MatchString(match) {
		return isBlank(firstRune(strings.TrimLeft(after, punctuation)))
	}
	return isBoundary(lastRune(before), firstRune(match)) && isBoundary(lastRune(match), firstRune(after))
}

// isBoundary reports whether a word ends or begins between two characters. KafkaBrokerDown has three words, and worker12 has two.
func isBoundary(left, right rune) bool {
	if unicode.IsLower(left) && unicode.IsUpper(right) {
		return true
	}
	if unicode.IsLetter(left) && unicode.IsDigit(right) {
		return true
	}
	return !unicode.In(left, unicode.Letter, unicode.Digit) || !unicode.In(right, unicode.Letter, unicode.Digit)
}

// isBlank is also true for the first or last character of an empty text.
func isBlank(r rune) bool { return r == utf8.RuneError || unicode.IsSpace(r) }

func firstRune(text string) rune {
	r, _ := utf8.DecodeRuneInString(text)
	return r
}

func lastRune(text string) rune {
	r, _ := utf8.DecodeLastRuneInString(text)
	return r
}

func (f *Filter) matchesSearch(in *Incident) bool {
	s := ParseSearch(f.Search)
	return len(s) == 0 || s.Matches(in.Brokers, in.searchedTexts()...)
}

// searchedTexts returns what an incident shows, except for its timeline, which also has the events of other subjects.
func (in *Incident) searchedTexts() []string {
	texts := []string{in.ID, in.Title, in.Severity, in.Outcome, in.Start.UTC().Format(searchedTime)}
	if in.IsPlanned {
		texts = append(texts, "planned")
	}
	if in.End.IsZero() {
		texts = append(texts, "ongoing")
	}
	if len(in.Brokers) > 1 {
		texts = append(texts, "brokers")
	}
	for _, p := range in.Problems {
		texts = append(texts, p.Title, p.Reason, p.Start.UTC().Format(searchedTime))
		texts = append(texts, p.Effects...)
	}
	for i := range in.Alerts {
		texts = append(texts, in.Alerts[i].Label())
	}
	return slices.Concat(texts, in.Peaks.Texts(), in.Groups.withNoun("group"), in.Topics.withNoun("topic"), in.Owners)
}

// withNoun returns the names and what they are, so that "topic orders" finds a topic.
func (n Names) withNoun(noun string) []string {
	if len(n.Names) == 0 {
		return nil
	}
	return append([]string{noun, noun + "s"}, n.Names...)
}
