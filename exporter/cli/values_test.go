package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/internal/config"
)

// TestBooleansAreUnderstoodOrRefused gives each boolean flag each spelling, as an argument and as a variable.
func TestBooleansAreUnderstoodOrRefused(t *testing.T) {
	spellings := map[string]string{"True": "true", "1": "true", "yes": "true", "FALSE": "false", "0": "false", "off": "false", "ture": ""}
	checked := 0
	for _, command := range []string{"serve", "elect"} {
		flagsOf := func(app *kingpin.Application) []*kingpin.FlagModel {
			return append(app.Model().Flags, app.GetCommand(command).Model().Flags...)
		}
		for i, flag := range flagsOf(new(options).newApp()) {
			// The others belong to kingpin and to the web server's library.
			if !flag.IsBoolFlag() || strings.Contains(flag.Name, "help") || strings.Contains(flag.Name, "completion") || flag.Name == "version" ||
				flag.Name == "web.systemd-socket" {
				continue
			}
			checked++
			variable := "EVENKEEL_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(flag.Name))
			for text, want := range spellings {
				for env, args := range map[string][]string{"": {command, "--" + flag.Name + "=" + text}, text: {command}} {
					t.Setenv(variable, env)
					app := new(options).newApp()
					args, err := withBoolValues(app, args)
					if err == nil {
						_, err = app.Parse(args)
					}
					isRefused := err != nil && strings.Contains(err.Error(), flag.Name)
					if got := flagsOf(app)[i].Value.String(); want == "" && !isRefused || want != "" && got != want {
						t.Errorf("%v with %s=%s: got %s, %v", args, variable, env, got, err)
					}
				}
			}
			t.Setenv(variable, "")
		}
	}
	if checked < 10 {
		t.Errorf("only %d flags were checked", checked)
	}
}

func TestVariableEnablesTLS(t *testing.T) {
	t.Setenv("EVENKEEL_TLS_ENABLED", "True")
	if c, err := configured(t, "--kafka.brokers=k1:9092"); err != nil || !c.Kafka.TLS.Enabled {
		t.Errorf("got %+v, %v", c.Kafka.TLS, err)
	}
}

func TestDurationsAndCounts(t *testing.T) {
	if got := parsed(t, "check", "--wait=30").check.Wait; got != 30*time.Second {
		t.Errorf("--wait=30 is %s", got)
	}
	if got := parsed(t, "pause", "--for=1d").command.For; got != 24*time.Hour {
		t.Errorf("--for=1d is %s", got)
	}
	if got := parsed(t, "elect", "--max=010").elect.Max; got != 10 {
		t.Errorf("--max=010 is %d", got)
	}
	for _, line := range []string{"check --wait=soon", "pause --for=-1h", "elect --max=-1", "elect --broker=x", "check --restart=x"} {
		args := strings.Fields(line)
		flag, _, _ := strings.Cut(args[1], "=")
		if _, err := new(options).parse(args); err == nil || !strings.Contains(err.Error(), flag) {
			t.Errorf("%s: got error %v, want one with the flag", line, err)
		}
	}
}

func TestOutputVariable(t *testing.T) {
	for variable, want := range map[string]string{"json": "", "rules": "rules"} {
		t.Setenv("EVENKEEL_OUTPUT", variable)
		if got := parsed(t, "rules").rulesOutput; got != want {
			t.Errorf("EVENKEEL_OUTPUT=%s writes rules to %q", variable, got)
		}
	}
	if got := parsed(t, "rules", "--output=json").rulesOutput; got != "json" {
		t.Errorf("--output=json writes rules to %q", got)
	}
}

// TestCheckStart checks that config-check reads what only a start would read otherwise.
func TestCheckStart(t *testing.T) {
	const cluster = "clusters: [{name: c, kafka: {brokers: [k1:9092]"
	file := filepath.Join(t.TempDir(), "file")
	for says, c := range map[string]struct{ content, text string }{
		"kafka.sasl.password_file": {"\n\n", cluster + ", sasl: {mechanism: PLAIN, username: u, password_file: FILE}}}]"},
		"state_file":               {"{", cluster + "}}]\nstate_file: FILE"},
	} {
		if err := os.WriteFile(file, []byte(c.content), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg, err := config.Parse("f.yml", []byte(strings.ReplaceAll(c.text, "FILE", file)))
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(checkStart(cfg), checkStateFile(cfg.StateFile)); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("got error %v, want one with %s", err, says)
		}
	}
}

func TestDurationWithoutUnit(t *testing.T) {
	for args, want := range map[string]int{
		"maintenance 1 --for=30 --wait=5": 2,
		"pause --for=30":                  1,
		"pause --for=30s":                 0,
		"exclude 1 --for=0":               0,
		"elect --max=30":                  0,
	} {
		warnings := captureWarnings(t)
		warnMissingUnits(parsed(t, strings.Fields(args)...).flags)
		if strings.Count(warnings.String(), "\n") != want {
			t.Errorf("%s: got %q, want %d warnings", args, warnings, want)
		}
	}
}
