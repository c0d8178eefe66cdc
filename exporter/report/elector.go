package report

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// elector runs manual elections, and changes what blocks elections.
type elector interface {
	plan(ctx context.Context, m rebalance.Manual) (rebalance.Decision, error)
	elect(ctx context.Context, m rebalance.Manual, d rebalance.Decision) (*rebalance.Run, error)
	execute(ctx context.Context, c rebalance.Command) (result string, err error)
	loadState(ctx context.Context) (rebalance.State, error)
	announce(ctx context.Context, m rebalance.Maintenance) (result string, err error)
	close()
}

// newElector returns the running evenkeel if it can be reached, since it has observed the cluster,
// and else an elector that connects to the cluster itself.
func newElector(ctx context.Context, cfg *config.Config, c config.Cluster, log *slog.Logger) (elector, error) {
	if socket := cfg.ControlSocket(); socket != "" {
		dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		}
		if conn, err := dial(ctx, "", ""); err == nil {
			_ = conn.Close()
			s := &server{c.Name, &http.Client{Transport: &http.Transport{DialContext: dial}}}
			if !cfg.DefaultStateFile || s.monitors(ctx, c) {
				return s, nil
			}
			s.close()
		}
	}
	return newProcess(c, log)
}

// server is a running evenkeel, reached through its control socket.
type server struct {
	cluster string
	client  *http.Client
}

func (s *server) close() { s.client.CloseIdleConnections() }

// monitors reports whether the server's cluster is the configured one, and not another one of the
// same name.
func (s *server) monitors(ctx context.Context, c config.Cluster) bool {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	var addresses []string
	text, err := s.post(ctx, "addresses", url.Values{}, nil)
	if err == nil {
		err = json.Unmarshal(text, &addresses)
	}
	return err == nil && c.SharesAddress(addresses)
}

func (s *server) plan(ctx context.Context, m rebalance.Manual) (rebalance.Decision, error) {
	response, err := s.sendElect(ctx, api.ElectRequest{Manual: m})
	return response.Plan, err
}

func (s *server) elect(ctx context.Context, m rebalance.Manual, d rebalance.Decision) (*rebalance.Run, error) {
	response, err := s.sendElect(ctx, api.ElectRequest{Manual: m, Plan: &d})
	return response.Run, err
}

func (s *server) sendElect(ctx context.Context, request api.ElectRequest) (response api.ElectResponse, err error) {
	body, err := json.Marshal(request)
	if err != nil {
		return response, err
	}
	path := "elect"
	// On the usual path, an older instance would ignore Reorder and run a plain election.
	if request.Manual.Reorder {
		path = "reorder"
	}
	text, err := s.post(ctx, path, url.Values{}, body)
	if err == nil {
		err = json.Unmarshal(text, &response)
	}
	return response, err
}

func (s *server) execute(ctx context.Context, c rebalance.Command) (string, error) {
	values := url.Values{"by": {c.By}, "reason": {c.Reason}, "for": {c.For.String()}, "broker": {strconv.Itoa(int(c.Broker))}}
	text, err := s.post(ctx, string(c.Action), values, nil)
	return strings.TrimSpace(string(text)), err
}

func (s *server) loadState(ctx context.Context) (state rebalance.State, err error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	text, err := s.post(ctx, "state", url.Values{}, nil)
	if err == nil {
		err = json.Unmarshal(text, &state)
	}
	return state, err
}

func (s *server) announce(ctx context.Context, m rebalance.Maintenance) (string, error) {
	body, err := json.Marshal(m)
	if err != nil {
		return "", err
	}
	text, err := s.post(ctx, "maintenance", url.Values{}, body)
	if errors.Is(err, errRejected) {
		err = rebalance.ErrOtherMaintenance
	}
	return strings.TrimSpace(string(text)), err
}

func (s *server) post(ctx context.Context, path string, values url.Values, body []byte) ([]byte, error) {
	values.Set("cluster", s.cluster)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://evenkeel/"+path+"?"+values.Encode(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := s.client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("running evenkeel: %w", err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch message := strings.TrimSpace(string(text)); {
	case err != nil:
		return nil, fmt.Errorf("running evenkeel: %w", err)
	case response.StatusCode == http.StatusNotFound:
		return nil, errOldInstance
	case response.StatusCode == http.StatusConflict:
		return nil, fmt.Errorf("%w: %s", errRejected, message)
	case response.StatusCode != http.StatusOK:
		return nil, errors.New(message)
	default:
		return text, nil
	}
}

// errRejected means that the running evenkeel does not allow a command now.
var errRejected = errors.New("rejected by the running evenkeel")

// process connects to the cluster itself.
type process struct {
	name   string
	runner *rebalance.Runner
	poller *poll.Poller
	lock   watch.Lock // nil if there are no other instances
}

func newProcess(c config.Cluster, log *slog.Logger) (*process, error) {
	poller, err := poll.New(c, poll.Memory{}, log)
	if err != nil {
		return nil, err
	}
	policy := rebalance.Policy{Rebalance: c.Rebalance, MaxAge: watch.MaxAge(c.Poll)}
	policy.Mode = config.ModeOff // the configured mode is for the server
	p := &process{name: c.Name, poller: poller}
	opts := rebalance.Options{
		Cluster: c.Name,
		Policy:  policy,
		Poll:    p.poll,
		Log:     log,
		Journal: rebalance.NewJournal(nil, nil),
	}
	p.lock = watch.UseLock(&opts, poller, c.Rebalance.LockPath, watch.StateFile{})
	p.runner = rebalance.NewRunner(opts)
	return p, nil
}

func (p *process) close() {
	if p.lock != nil {
		p.lock.Close()
	}
	p.poller.Close()
}

func (p *process) poll(ctx context.Context) (*cluster.Snapshot, error) {
	s := p.poller.Poll(ctx, cluster.TriggerRun).Snapshot
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	p.runner.Observe(s)
	p.runner.SeedFromRegistrations() // each time, since a long pause between two polls erases it
	return s, nil
}

// reach polls the cluster, and fails if no broker responds.
func (p *process) reach(ctx context.Context) error {
	s, err := p.poll(ctx)
	if err != nil {
		return err
	}
	if s.Reachable() {
		return nil
	}
	cause := "no broker has responded"
	if len(s.Problems) > 0 {
		cause = s.Problems[0].String()
	}
	return fmt.Errorf("cluster %s: %s", s.Cluster, cause)
}

// maxPlanPolls limits how often the cluster is polled until the plan is known.
const maxPlanPolls = 3

func (p *process) plan(ctx context.Context, m rebalance.Manual) (d rebalance.Decision, err error) {
	for polls := 0; !d.Known() && polls < maxPlanPolls; polls++ {
		if err := p.reach(ctx); err != nil {
			return d, err
		}
		d = p.runner.Plan(ctx, m)
	}
	return d, nil
}

func (p *process) elect(ctx context.Context, m rebalance.Manual, d rebalance.Decision) (*rebalance.Run, error) {
	return p.runner.Elect(ctx, m, d)
}

// findInstances returns an error if nobody would receive a command. ZooKeeper keeps it for later.
func (p *process) findInstances(ctx context.Context) error {
	alone := p.lock == nil
	if _, ok := p.lock.(*kafka.GroupLock); ok {
		if err := p.reach(ctx); err != nil {
			return err
		}
		leader, _, err := p.lock.Lead(ctx)
		if err != nil {
			return err
		}
		alone = leader == ""
	}
	if alone {
		return errors.New("no running evenkeel found: without ZooKeeper, its mode must be auto, " +
			"or run this command on its host, as the same user or group and with the same configuration, if it has a state file")
	}
	return nil
}

func (p *process) execute(ctx context.Context, c rebalance.Command) (string, error) {
	if err := p.findInstances(ctx); err != nil {
		return "", err
	}
	result, err := p.runner.Execute(ctx, c)
	return fmt.Sprintf("cluster %s: %s", p.name, result), err
}

func (p *process) loadState(ctx context.Context) (rebalance.State, error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	if err := p.findInstances(ctx); err != nil {
		return rebalance.State{}, err
	}
	return rebalance.LoadState(ctx, p.runner)
}

func (p *process) announce(ctx context.Context, m rebalance.Maintenance) (string, error) {
	if err := p.findInstances(ctx); err != nil {
		return "", err
	}
	result, err := rebalance.Announce(ctx, p.runner, m)
	// ZooKeeper does not show whether an instance is running.
	if _, isGroup := p.lock.(*kafka.GroupLock); !isGroup && m.For > 0 {
		result += "; warning: no evenkeel is running on this host, and unless one runs elsewhere, you have to end the maintenance with --for=0s"
	}
	return fmt.Sprintf("cluster %s: %s", p.name, result), err
}

// commandTimeout limits how long a command may take.
const commandTimeout = 15 * time.Second

// Execute executes a command in a cluster, whose name may be empty if the configuration has only
// one, and returns the result in words.
func Execute(ctx context.Context, cfg *config.Config, name string, command rebalance.Command, log *slog.Logger) (string, error) {
	c, err := selectCluster(cfg.Clusters, name)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	e, err := newElector(ctx, cfg, c, log)
	if err != nil {
		return "", fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	defer e.close()
	command.By = cmp.Or(command.By, "unknown user")
	return e.execute(ctx, command)
}
