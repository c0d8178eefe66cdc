package exporter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/requests"
)

// commandTimeout limits how long a command may take to store its result.
const commandTimeout = 10 * time.Second

// serveCommand executes the command in the request's path.
func (e *Exporter) serveCommand(w http.ResponseWriter, r *http.Request) {
	command, ignored, err := commandFromRequest(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	e.execute(w, r, func(watcher *watch.Watcher) (string, error) {
		ctx, cancel := context.WithTimeout(r.Context(), commandTimeout)
		defer cancel()
		result, err := watcher.Rebalancer.Execute(ctx, command)
		local := watcher.Config.ZooKeeper == nil || watcher.Config.Rebalance.LockPath == ""
		if local && watcher.Config.Rebalance.Mode != config.ModeAuto {
			result += "; this does not apply to other instances unless you send it to them too, because this one is not in auto mode"
		}
		if len(ignored) > 0 {
			result += "; warning: ignored " + strings.Join(ignored, ", ")
		}
		return result, err
	})
}

// execute runs a command that changes the stored state of a cluster, and responds with its result.
func (e *Exporter) execute(w http.ResponseWriter, r *http.Request, run func(*watch.Watcher) (string, error)) {
	e.commands.RLock()
	defer e.commands.RUnlock()
	watcher, err := e.watcherFromRequest(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	result, err := run(watcher)
	log := e.log.With("kafka_cluster", watcher.Config.Name, "path", r.URL.Path, "user", userOf(r), "remote", r.RemoteAddr)
	if err != nil {
		log.Warn("Rebalance command rejected", "err", err)
		// Commands take 502 for the response of a proxy.
		status := http.StatusInternalServerError
		switch {
		case errors.Is(err, requests.ErrOtherMaintenance):
			status = http.StatusConflict
		case strings.HasPrefix(r.URL.Path, "/-/rebalance/"):
			status = http.StatusBadGateway
		}
		http.Error(w, err.Error(), status)
		return
	}
	log.Info("Rebalance command accepted", "result", result)
	fmt.Fprintf(w, "cluster %s: %s\n", watcher.Config.Name, result)
}

// commandParameters contains the parameters of all commands.
var commandParameters = []string{"broker", "by", "cluster", "for", "reason"}

// looksMeant matches text that may be meant to limit a command, so that it must not be ignored.
var looksMeant = regexp.MustCompile(`(?i)\b(for|id|time|(\d+[smhd])+)\b|broker|cluster|dry|duration|until|expir|ttl|hours|minutes|seconds`)

// prose matches a field of JSON or of a form that holds free text, in which any word may occur.
var prose = regexp.MustCompile(`(?is)"(reason|comment|message|description)"\s*:\s*"(\\.|[^"\\])*"|^(comment|message|description)=.*`)

func mayLimitCommand(text string) bool {
	return looksMeant.MatchString(prose.ReplaceAllString(text, ""))
}

// checkParameters parses a request, and returns what it has besides known parameters.
func checkParameters(r *http.Request) (ignored []string, err error) {
	const maxForm = 1 << 20
	if err := r.ParseForm(); err != nil {
		return nil, fmt.Errorf("invalid parameters: %w", err)
	}
	err = r.ParseMultipartForm(maxForm)
	if err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return nil, fmt.Errorf("invalid form: %w", err)
	}
	if err == nil && len(r.MultipartForm.File) > 0 {
		return nil, errors.New("the form has a file: send its content as a value")
	}
	// A form has been read by now, so any rest of the body is something else.
	rest, _ := io.ReadAll(io.LimitReader(r.Body, maxForm))
	if mayLimitCommand(string(rest)) {
		return nil, errors.New("the body is not a form: put the parameters into the query, such as ?for=2h")
	}
	if !isEmptyJSON(string(rest)) {
		ignored = append(ignored, "the body")
	}
	for _, name := range slices.Sorted(maps.Keys(r.Form)) {
		switch isKnown := slices.Contains(commandParameters, name); {
		case isKnown && len(slices.Compact(slices.Clone(r.Form[name]))) > 1:
			return nil, fmt.Errorf("parameter %s has several values: send one request for each", name)
		case isKnown:
		case mayLimitCommand(name + "=" + r.FormValue(name)):
			return nil, fmt.Errorf("unknown parameter %.40q: use a query or a form with %s", name, strings.Join(commandParameters, ", "))
		// curl sends any body as a form.
		case !isEmptyJSON(name):
			ignored = append(ignored, fmt.Sprintf("parameter %.40q", name))
		}
	}
	return ignored, nil
}

func isEmptyJSON(text string) bool { return strings.Trim(text, "{} \t\r\n") == "" }

// commandFromRequest also returns the parts of the request that have no effect.
func commandFromRequest(r *http.Request) (c requests.Command, ignored []string, err error) {
	ignored, err = checkParameters(r)
	if err != nil {
		return c, nil, err
	}
	if r.Form.Has("for") && r.FormValue("for") == "" {
		ignored = append(ignored, `the empty parameter "for"`)
	}
	c, err = commandFromForm(r)
	return c, ignored, err
}

func commandFromForm(r *http.Request) (c requests.Command, err error) {
	c = requests.Command{
		Action: requests.Action(path.Base(r.URL.Path)),
		By:     userOf(r),
		Reason: r.FormValue("reason"),
	}
	if r.FormValue("for") != "" {
		c.For, err = config.ParseDuration(r.FormValue("for"))
		if err != nil {
			return c, fmt.Errorf("invalid parameter for=%q: %w", r.FormValue("for"), err)
		}
	}
	broker, err := config.ParseInt(r.FormValue("broker"), 0)
	c.Broker = int32(broker)
	// The command line sends broker=0 and for=0s where they have no meaning.
	switch {
	case c.Action == requests.Resume && c.For > 0:
		return c, errors.New("resume does not take the for parameter: it ends the pause permanently")
	case c.Action != requests.Exclude && cmp.Or(r.FormValue("broker"), "0") != "0":
		return c, fmt.Errorf("%s applies to all brokers: use exclude for a single one", c.Action)
	case c.Action != requests.Exclude:
		return c, nil
	case err != nil:
		return c, fmt.Errorf("invalid parameter broker=%q: use a broker ID, such as broker=3", r.FormValue("broker"))
	case r.FormValue("for") == "":
		return c, errors.New("missing query parameter: for")
	}
	return c, nil
}

// userOf returns who has sent a request. Without a password, that is only a claim.
func userOf(r *http.Request) string {
	user, _, _ := r.BasicAuth()
	return cmp.Or(user, r.FormValue("by"))
}

// watcherFromRequest returns the watcher of the cluster in the parameter cluster, which may
// be missing if there is only one.
func (e *Exporter) watcherFromRequest(r *http.Request) (*watch.Watcher, error) {
	name := r.FormValue("cluster")
	w := watch.Find(e.currentWatchers(), name)
	switch {
	case w == nil && name == "":
		return nil, errors.New("missing query parameter: cluster")
	case w == nil:
		return nil, api.UnknownClusterError(name)
	case w.Rebalancer == nil:
		return nil, fmt.Errorf("this instance is shard %s: send the request to the first shard", w.Config.Shard)
	default:
		return w, nil
	}
}
