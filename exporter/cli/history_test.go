package cli

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/internal/config"
)

// morning is the day after the clocks were set forward in Berlin.
func morning(t *testing.T) time.Time {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	return time.Date(2027, 3, 29, 9, 30, 0, 0, berlin)
}

func TestTypedTimes(t *testing.T) {
	for flag, want := range map[string]string{
		"--at=03:00":                       "03-29 01:00:00 local",
		"--at=3:00":                        "03-29 01:00:00 local",
		"--at=3am":                         "03-29 01:00:00 local",
		"--at= 3:15  PM ":                  "03-28 13:15:00 local",
		"--at=12am":                        "03-28 22:00:00 local",
		"--at=03:00:15":                    "03-29 01:00:15 local",
		"--at=09:30":                       "03-29 07:30:00 local",
		"--at=09:31":                       "03-28 07:31:00 local",
		"--at=yesterday 01:00":             "03-28 00:00:00 local",
		"--at=Yesterday at 3am":            "03-28 01:00:00 local",
		"--at=2027-01-03 03:00":            "01-03 02:00:00 local",
		"--at=2027-01-03T03:00":            "01-03 02:00:00 local",
		"--at=03:00 UTC":                   "03-29 03:00:00",
		"--at=8am utc":                     "03-28 08:00:00",
		"--at=23:00 -08:00":                "03-29 07:00:00",
		"--at=03:00 -0330":                 "03-29 06:30:00",
		"--at=03:00 UTC+1":                 "03-29 02:00:00",
		"--at=2027-01-03 03:00:15 UTC":     "01-03 03:00:15",
		"--at=2027-01-03T03:00:00.25Z":     "01-03 03:00:00",
		"--at=2027-01-03T03:00:00+05:30":   "01-02 21:30:00",
		"--at=03:00 CET":                   "03-29 02:00:00",
		"--at=03:00 CEST":                  "03-29 01:00:00",
		"--at=2027-01-03 03:00:00 CET":     "01-03 02:00:00",
		"--at=Sun 2027-01-03 03:00:00 UTC": "01-03 03:00:00",
		"--at=[2027-01-03 03:00:00,123]":   "01-03 02:00:00 local",
		"--since=2027-01-03 03:00:00,123":  "01-03 02:00:00 local",
		"--since=2027-01-03 CET":           "01-02 23:00:00",
		"--since=1m":                       "03-29 07:29:00",
		"--since=1H30M":                    "03-29 06:00:00",

		"--at=2027-01-03 03:00:00 CET (2027-01-03 02:00:00 UTC)": "01-03 02:00:00",

		"--since=12h":                      "03-28 19:30:00",
		"--since=7d":                       "03-22 07:30:00",
		"--since=yesterday":                "03-27 23:00:00 local",
		"--since=2027-01-03 UTC":           "01-03 00:00:00",
		"--since=2027-01-03T03:00:00-0100": "01-03 04:00:00",
	} {
		opts, err := parsed(t, "history", flag).history.options(morning(t))
		at := opts.Filter.At
		if at.IsZero() {
			at = opts.Filter.Since
		}
		got := at.UTC().Format("01-02 15:04:05")
		if opts.AssumesZone {
			got += " local"
		}
		if err != nil || got != want {
			t.Errorf("%s: got %s and error %v, want %s", flag, got, err, want)
		}
	}
}

func TestInvalidHistoryFlags(t *testing.T) {
	for flags, want := range map[string]error{
		"--at=3":                errNoTime,
		"--at=12h":              errNoTime,
		"--at=25:00":            errNoTime,
		"--at=13pm":             errNoTime,
		"--at=yesterday":        errNoTime,
		"--at=2027-01-03":       errNoTime,
		"--at=2027-02-30 03:00": errNoTime,
		"--at=03:00 CST":        errForeignZone,
		"--at=03:00 CET+1":      errNoTime,
		"--at=Sun 03:00":        errNoTime,
		"--since=1M":            errMonths,
		"--at=03:00 +25":        errNoTime,
		"--since=12":            errNoTime,
		"--since=-1h":           errNoTime,
		"--at=today 10:00":      errFutureTime,
		"--at=yesterday 02:30":  errSkippedTime,
		"--at=03:00,UTC":        errIDWithFilter,
	} {
		o := parsed(t, strings.Split("history,"+flags, ",")...)
		if _, err := o.history.options(morning(t)); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", flags, err, want)
		}
	}
}

func TestHistoryNeedsNoConfiguration(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("STATE_DIRECTORY", ".")
	writeFile(t, "state.json", `{"version": 1, "clusters": {"prod": {}}}`)
	cfg, err := storedConfiguration(config.NoClusterError{}, nil)
	if err != nil || cfg.StateFile != "state.json" || len(cfg.Clusters) != 1 || cfg.Clusters[0].Name != "prod" {
		t.Errorf("got %+v, %v", cfg, err)
	}
	if _, err := storedConfiguration(config.NoClusterError{StateFile: "missing"}, nil); !errors.Is(err, errNoStoredHistory) {
		t.Errorf("without a state file: %v", err)
	}
	writeFile(t, "state-9309.json", `{"version": 1, "clusters": {"staging": {}}}`)
	if _, err := storedConfiguration(config.NoClusterError{}, nil); !errors.Is(err, commands.ErrSeveralInstances) {
		t.Errorf("with two state files: %v", err)
	}
	cfg, err = storedConfiguration(config.NoClusterError{}, []string{"staging"})
	if err != nil || cfg.StateFile != "state-9309.json" {
		t.Errorf("with --cluster: got %+v, %v", cfg, err)
	}
}

func TestSummaryFlags(t *testing.T) {
	for flags, isValid := range map[string]bool{
		"--summary": true,
		"--summary --month=2027-03 --owner=payments": true,
		"--month=2027-03":           false,
		"--summary --month=2027-04": false,
		"--summary --since=7d":      false,
		"--summary 20270103-030000": false,
	} {
		_, err := parsed(t, strings.Fields("history "+flags)...).history.options(morning(t))
		if isValid != (err == nil) {
			t.Errorf("%s: got error %v", flags, err)
		}
	}
}
