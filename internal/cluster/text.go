package cluster

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Partitions returns the number of partitions with the matching form of a verb, such as
// "1 partition is".
func Partitions(n int, singularVerb, pluralVerb string) string {
	return strings.TrimSpace(Plural(n, "partition "+singularVerb, "partitions "+pluralVerb))
}

// Plural returns a number with the singular or plural of what is counted.
func Plural(n int, singular, plural string) string {
	if n == 1 {
		return "1 " + singular
	}
	return fmt.Sprintf("%d %s", n, plural)
}

// Printable quotes a group name with control characters, which Kafka allows and a terminal
// could interpret.
func Printable(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return !strconv.IsPrint(r) }) || !utf8.ValidString(name) {
		return strconv.Quote(name)
	}
	return name
}

// Size returns a number of bytes with a unit, such as "1.5 GB".
func Size(bytes int64) string {
	size := float64(bytes)
	for _, unit := range []string{"bytes", "kB", "MB", "GB", "TB", "PB"} {
		// Three digits round anything above this to 1000.
		if size < 999.5 {
			return fmt.Sprintf("%.3g %s", size, unit)
		}
		size /= 1000
	}
	return fmt.Sprintf("%.3g EB", size)
}

// Duration returns a duration with its largest unit, such as "23 min".
func Duration(d time.Duration) string {
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%d s", d/time.Second)
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min", d/time.Minute)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", d/time.Hour)
	default:
		return fmt.Sprintf("%d days", d/(24*time.Hour))
	}
}

// In returns when something is expected, such as "in 5 min". The time of a forecast may have passed.
func In(d time.Duration) string {
	if d < time.Second {
		return "at any moment"
	}
	return "in " + Duration(d)
}
