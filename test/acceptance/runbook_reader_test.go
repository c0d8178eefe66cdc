//go:build cluster && verify

package acceptance

import (
	"context"
	"fmt"
	"html"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	markdownhtml "github.com/yuin/goldmark/v2/renderer/html"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/test/testbed"
)

var (
	runbookCode = regexp.MustCompile(`(?s)<code[^>]*>(.*?)</code>`)
	// runbookCommand matches a program with arguments, unlike the name of a tool, an option or a setting.
	runbookCommand = regexp.MustCompile(`^[\w./][\w./=-]* `)
	// runbookPlaceholder also matches other words in capitals, which have no value and stay.
	runbookPlaceholder = regexp.MustCompile(`\b[A-Z][A-Z_]+\b`)
)

// commandsInHTML returns the commands in blocks of code and in the text.
func commandsInHTML(page string) (commands []string) {
	for _, code := range runbookCode.FindAllStringSubmatch(page, -1) {
		for line := range strings.Lines(html.UnescapeString(code[1])) {
			line = strings.TrimSpace(line)
			if runbookCommand.MatchString(line) {
				commands = append(commands, line)
			}
		}
	}
	return commands
}

// commandsOfRunbook returns the commands of a runbook with their placeholders.
func commandsOfRunbook(t *testing.T, alert string) []string {
	t.Helper()
	text, ok := alerts.Runbook(alert)
	if !ok {
		t.Fatalf("%s has no runbook", alert)
	}
	document := parser.New(parser.WithExtensions(extension.NewTableParser())).Parse(text)
	renderer := markdownhtml.New(markdownhtml.WithExtensions(extension.NewTableHTMLRenderer()))
	var page strings.Builder
	must(t, renderer.Render(&page, text, document))
	return commandsInHTML(page.String())
}

// runbookReader copies commands from the runbooks on the status page into a shell.
type runbookReader struct {
	*testbed.Cluster
	t          *testing.T
	evenkeel   *program
	configFile string
	// values replace the placeholders that the page leaves to the reader.
	values map[string]any
	// copied has the commands that were taken from the page, as the runbooks spell them.
	copied map[string]bool
}

// newRunbookReader starts an evenkeel for the cluster prod. connection has its keys kafka and zookeeper.
func newRunbookReader(t *testing.T, c *testbed.Cluster, connection string) *runbookReader {
	file := tempFile(t, fmt.Sprintf(
		"{state_file: %q, clusters: [{name: prod, %s, poll: %s, rebalance: {settle: 100ms}}]}",
		filepath.Join(t.TempDir(), "state.json"), connection, pollConfig))
	p := start(t, "--config.file="+file)
	p.waitForMetrics("the first poll", time.Minute, fmt.Sprint("kafka_brokers ", len(c.Brokers())))
	return &runbookReader{
		Cluster:    c,
		t:          t,
		evenkeel:   p,
		configFile: file,
		values:     map[string]any{},
		copied:     map[string]bool{},
	}
}

// inSubtest returns a reader without values that reports to a subtest.
func (r runbookReader) inSubtest(t *testing.T) *runbookReader {
	evenkeel := *r.evenkeel
	evenkeel.t = t
	r.evenkeel = &evenkeel
	r.t = t
	r.values = map[string]any{}
	return &r
}

var runbookChoice = regexp.MustCompile(`href="\.\.(/runbooks/[^"]+problem=[^"]+)"`)

// command returns the first command of a runbook that contains a text, as the page prints it and with the values.
func (r *runbookReader) command(alert, text string) string {
	r.t.Helper()
	written := commandsOfRunbook(r.t, alert)
	i := slices.IndexFunc(written, func(command string) bool { return strings.Contains(command, text) })
	if i < 0 {
		r.t.Fatalf("%s has no command with %q", alert, text)
	}
	page, err := r.evenkeel.get("/runbooks/" + alert + "?cluster=prod")
	must(r.t, err)
	// The reader chooses the worst problem.
	if choice := runbookChoice.FindStringSubmatch(page); choice != nil {
		page, err = r.evenkeel.get(html.UnescapeString(choice[1]))
		must(r.t, err)
	}
	// The problems above the runbook have commands of their own.
	_, page, _ = strings.Cut(page, ">"+alert+"</h1>")
	page, _, _ = strings.Cut(page, "</article>")
	printed := commandsInHTML(page)
	if len(printed) != len(written) {
		r.t.Fatalf("%s has the commands %q, but its page %q", alert, written, printed)
	}
	r.copied[written[i]] = true
	return runbookPlaceholder.ReplaceAllStringFunc(printed[i], func(name string) string {
		if value, ok := r.values[name]; ok {
			return fmt.Sprint(value)
		}
		return name
	})
}

// follow runs a command of a runbook; see command and shell.
func (r *runbookReader) follow(alert, text string, want ...string) string {
	r.t.Helper()
	return r.shell(r.command(alert, text), want...)
}

// shell runs a line that must exit with 0, and whose output must match the regular expressions.
func (r *runbookReader) shell(line string, want ...string) string {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), 2*time.Minute)
	defer cancel()
	environment := fmt.Sprintf("export PATH='%s':\"$PATH\" EVENKEEL_CONFIG='%s' GORACE=atexit_sleep_ms=0\n", filepath.Dir(binary), r.configFile)
	out, err := r.Shell(ctx, environment+line)
	must(r.t, err)
	r.t.Logf("$ %s\n%.1500s", line, out)
	for _, pattern := range want {
		if !regexp.MustCompile(pattern).MatchString(out) {
			r.t.Fatalf("the output does not match %q", pattern)
		}
	}
	return out
}

// exitsWith returns a line that succeeds if a command has the exit status.
func exitsWith(status int, command string) string {
	return fmt.Sprintf("%s; test $? = %d", command, status)
}

// fill takes the value of a placeholder from an output, where it is the first group of a regular expression.
func (r *runbookReader) fill(placeholder, output, pattern string) {
	r.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if match == nil {
		r.t.Fatalf("no %s: the output does not match %q", placeholder, pattern)
	}
	r.values[placeholder] = match[1]
}

// link makes a file of a server available under the name that runbooks use.
func (r *runbookReader) link(name, file string) {
	r.t.Helper()
	must(r.t, r.Paste(r.t.Context(), fmt.Sprintf("ln -sf '%s' %s", file, name)))
}

// fillClusterID reads the ID from the log directory of a broker.
func (r *runbookReader) fillClusterID(broker int) {
	r.t.Helper()
	meta := filepath.Join(r.Broker(broker).LogDirs()[0], "meta.properties")
	r.fill("CLUSTER_ID", r.shell("cat '"+meta+"'"), `cluster\.id=(\S+)`)
}
