package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

const timeExamples = `03:00, 3am, "yesterday 03:00", "2027-01-03 03:00 UTC" or 2027-01-03T03:00:00+01:00`

var (
	errNoTime      = errors.New("is not a time")
	errFutureTime  = errors.New("is in the future")
	errSkippedTime = errors.New("does not exist in the local time zone, because the clocks were set forward")
	errForeignZone = errors.New("is not the local time zone: write UTC or an offset such as +01:00")
	errMonths      = errors.New("could mean months or minutes: write it like 30d or 1m")
)

// typedTime is a time that a person has typed.
type typedTime struct {
	time.Time
	// assumesZone is true if the text had no zone.
	assumesZone bool
}

var (
	// timePattern matches an optional day, a time of day and an optional zone, in lower case.
	timePattern = regexp.MustCompile(`^(?:(today|yesterday|\d{4}-\d\d-\d\d)(?:t| at | ))?([\d:.,]+ ?(?:am|pm)?) ?(z|[a-z]{3,5})? ?([+-][\d:]+)?$`)
	// decorationPattern matches what surrounds a printed time: the brackets in Kafka's logs, the day of the week on the
	// page, and the same time in UTC in the output of history.
	decorationPattern = regexp.MustCompile(`^\[|\]$| \([\d :-]+ utc\)$|^(?:mon|tue|wed|thu|fri|sat|sun) (\d{4}-)`)
	monthsPattern     = regexp.MustCompile(`^[\d.]+M$`)
	// dayPattern matches a day without a time.
	dayPattern    = regexp.MustCompile(`^(today|yesterday|\d{4}-\d\d-\d\d)( [a-z]{3,5})?$`)
	offsetPattern = regexp.MustCompile(`^([+-])(0?\d|1[0-4])(?::?([0-5]\d))?$`)
	clockLayouts  = []string{"15:04", "15:04:05", "3pm", "3:04pm", "3:04:05pm"}
)

func normalizeTime(text string) string {
	return decorationPattern.ReplaceAllString(strings.ToLower(strings.Join(strings.Fields(text), " ")), "$1")
}

// parseAt parses a time in the past. Without a day, it is the most recent such time, and without a zone, it is in that of
// now. The empty text is the zero time.
func parseAt(text string, now time.Time) (typedTime, error) {
	if text == "" {
		return typedTime{}, nil
	}
	t, err := parseTime(normalizeTime(text), now)
	if errors.Is(err, errNoTime) {
		return t, fmt.Errorf("%q %w: write it like %s", text, err, timeExamples)
	}
	return t, err
}

// parseSince is like parseAt, but also accepts a duration, and a day for its midnight.
func parseSince(text string, now time.Time) (typedTime, error) {
	if text == "" {
		return typedTime{}, nil
	}
	if monthsPattern.MatchString(strings.TrimSpace(text)) {
		return typedTime{}, fmt.Errorf("%q %w", text, errMonths)
	}
	normalized := normalizeTime(text)
	// A number without a unit would mean seconds, which nobody intends here.
	hasUnit := strings.Trim(normalized, "0123456789") != ""
	if d, err := config.ParseDuration(normalized); err == nil && hasUnit {
		return typedTime{Time: now.Add(-d).Truncate(time.Second)}, nil
	}
	t, err := parseTime(dayPattern.ReplaceAllString(normalized, "$1 00:00$2"), now)
	if errors.Is(err, errNoTime) {
		return t, fmt.Errorf("%q %w or a duration: write it like 12h, 7d, 2027-01-03, %s", text, err, timeExamples)
	}
	return t, err
}

func parseTime(text string, now time.Time) (typedTime, error) {
	match := timePattern.FindStringSubmatch(text)
	if match == nil {
		return typedTime{}, errNoTime
	}
	clock, isClock := parseClock(match[2])
	if !isClock {
		return typedTime{}, errNoTime
	}
	zone, err := parseZone(match[3], match[4], now)
	if err != nil {
		return typedTime{}, err
	}
	day, isDay := parseDay(match[1], now.In(zone))
	if !isDay {
		return typedTime{}, errNoTime
	}
	t := time.Date(day.Year(), day.Month(), day.Day(), clock.Hour(), clock.Minute(), clock.Second(), 0, zone)
	if match[1] == "" && t.After(now) {
		t = time.Date(day.Year(), day.Month(), day.Day()-1, clock.Hour(), clock.Minute(), clock.Second(), 0, zone)
	}
	if t.Format(time.TimeOnly) != clock.Format(time.TimeOnly) {
		return typedTime{}, fmt.Errorf("%s %s %w", t.Format(time.DateOnly), clock.Format("15:04"), errSkippedTime)
	}
	if t.After(now) {
		return typedTime{}, fmt.Errorf("%s %w", t.Format(time.DateTime+" MST"), errFutureTime)
	}
	return typedTime{Time: t, assumesZone: match[3] == "" && match[4] == ""}, nil
}

func parseClock(text string) (time.Time, bool) {
	for _, layout := range clockLayouts {
		if clock, err := time.Parse(layout, strings.ReplaceAll(text, " ", "")); err == nil {
			return clock, true
		}
	}
	return time.Time{}, false
}

// parseZone takes the name of a zone and an offset from UTC, both of which may be empty.
func parseZone(name, offset string, now time.Time) (*time.Location, error) {
	isUTC := slices.Contains([]string{"", "z", "utc", "gmt"}, name)
	switch {
	case name == "" && offset == "":
		return now.Location(), nil
	case isUTC && offset == "":
		return time.UTC, nil
	case offset == "":
		return localZone(name, now)
	}
	match := offsetPattern.FindStringSubmatch(offset)
	if match == nil || !isUTC {
		return nil, errNoTime
	}
	// The pattern only matches numbers, and missing minutes are 0.
	hours, _ := strconv.Atoi(match[1] + match[2])
	minutes, _ := strconv.Atoi(match[1] + match[3])
	return time.FixedZone("", hours*3600+minutes*60), nil
}

// localZone returns the local summer or winter time by its abbreviation. Those of other zones are ambiguous: CST is used in
// Chicago and in Shanghai.
func localZone(abbreviation string, now time.Time) (*time.Location, error) {
	for months := range 12 {
		if name, offset := now.AddDate(0, -months, 0).Zone(); strings.EqualFold(name, abbreviation) {
			return time.FixedZone(name, offset), nil
		}
	}
	return nil, fmt.Errorf("%s %w", strings.ToUpper(abbreviation), errForeignZone)
}

// parseDay returns a time whose date is the day. The empty text is today.
func parseDay(text string, now time.Time) (time.Time, bool) {
	today := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, time.UTC)
	switch text {
	case "", "today":
		return today, true
	case "yesterday":
		return today.AddDate(0, 0, -1), true
	default:
		day, err := time.Parse(time.DateOnly, text)
		return day, err == nil
	}
}
