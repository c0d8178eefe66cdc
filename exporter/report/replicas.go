package report

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/exporter/elections"
	"github.com/evenkeel/evenkeel/exporter/watch"
)

// One URL may lead to several replicas. A command finds them by asking repeatedly, and then treats them as if each had a
// URL of its own: a request names its recipient, and is repeated until the load balancer has chosen that one.
const (
	InstanceHeader  = "Evenkeel-Instance"
	recipientHeader = "Evenkeel-Recipient"
	// searchRequests miss the second of two replicas in one of 2,048 searches, if the load balancer chooses at random.
	searchRequests = 11
	// searchTimeout keeps a replica that hangs from delaying a pause for long.
	searchTimeout = 3 * time.Second
	// maxDeliveries reach one of ten replicas in all but one of 30,000 cases.
	maxDeliveries = 100
)

var (
	// errNotDelivered means that a request has had no effect, and that the command can start over.
	errNotDelivered  = errors.New("the request did not reach the instance")
	errOtherInstance = fmt.Errorf("%w: the URL now leads to another one, so run the command again; replicas need --state.share", errNotDelivered)
	errNotShared     = errors.New("leads to several instances that do not share maintenance and pauses")
)

// identity describes a running instance. It is empty for 0.6.0.
type identity struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	// Store is the same for instances that share their state. If it is empty, NotShared says why.
	Store     string `json:"store"`
	NotShared string `json:"not_shared"`
}

func (i identity) String() string {
	switch {
	case i.ID == "":
		return "one instance: it runs evenkeel 0.6.0"
	case i.Store == "":
		return i.Name + ": " + i.NotShared
	default:
		return i.Name + ": it uses the " + i.Store
	}
}

func (s *Server) ownID() string {
	s.idOnce.Do(func() { s.id = rand.Text() })
	return s.id
}

func (s *Server) identity(watcher *watch.Watcher) identity {
	store, err := watch.SharedStore(watcher)
	self := identity{ID: s.ownID(), Name: elections.ProcessName(), Store: store}
	if err != nil {
		self.NotShared = err.Error()
	}
	return self
}

// Identify names the instance in every response, and rejects the requests that are meant for another replica.
func (s *Server) Identify(next http.Handler) http.Handler {
	name := elections.ProcessName()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(InstanceHeader, name)
		if id := r.Header.Get(recipientHeader); id != "" && id != s.ownID() {
			http.Error(w, "this request is meant for another instance", http.StatusPreconditionFailed)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Signature returns the end of a command's result, which names the instance and says if no other one will learn of it.
func Signature(watcher *watch.Watcher) string {
	if _, err := watch.SharedStore(watcher); err != nil {
		return fmt.Sprintf(" (instance %s; not shared with other instances, because %s)", elections.ProcessName(), err)
	}
	return fmt.Sprintf(" (instance %s)", elections.ProcessName())
}

func writeInstance(b *strings.Builder, name string) {
	if name != "" {
		fmt.Fprintf(b, "  answered by %s\n", name)
	}
}

// findReplicas returns all instances that it finds behind the URL of one, beginning with that one. The error says why a
// command must not rely on having found them all.
func (i *instance) findReplicas(ctx context.Context, p purpose) ([]source, error) {
	search := request{method: http.MethodGet, path: "clusters", timeout: searchTimeout}
	answers, errs := askAll(slices.Repeat([]request{search}, searchRequests), func(r request) (*[]monitoredCluster, error) {
		return ask[[]monitoredCluster](ctx, i, r)
	})
	i.isPaced = slices.ContainsFunc(errs, func(err error) bool { return errors.Is(err, errThrottled) })
	i.recipient = i.cluster.Instance.ID
	found := []monitoredCluster{i.cluster}
	for _, clusters := range slices.DeleteFunc(answers, func(a *[]monitoredCluster) bool { return a == nil }) {
		for _, c := range *clusters {
			isKnown := slices.ContainsFunc(found, func(other monitoredCluster) bool { return other.Instance.ID == c.Instance.ID })
			if c.Name == i.cluster.Name && !isKnown {
				found = append(found, c)
			}
		}
	}
	if len(found) == 1 {
		return []source{i}, nil
	}
	var replicas []source
	for _, c := range found {
		replica := *i
		replica.name = fmt.Sprintf("%s (%s)", i.name, cmp.Or(c.Instance.Name, "0.6.0"))
		replica.cluster = c
		replica.recipient = c.Instance.ID
		replica.isOneOfSeveral = true
		replicas = append(replicas, &replica)
	}
	// Each instance accepts a new cluster for itself.
	if p == accepting {
		return replicas, nil
	}
	return replicas, checkShared(i.name, found)
}

// checkShared returns an error unless the first shards behind a URL share one state.
func checkShared(url string, found []monitoredCluster) error {
	found = slices.DeleteFunc(found, func(c monitoredCluster) bool { return !c.Shard.First() })
	id := ""
	var descriptions []string
	for _, c := range found {
		id = cmp.Or(id, c.ID)
		if c.ID != "" && c.ID != id {
			return fmt.Errorf("%s leads to instances that monitor different clusters named %s: ask them separately", url, c.Name)
		}
		descriptions = append(descriptions, c.Instance.String())
	}
	isApart := func(c monitoredCluster) bool {
		return c.Instance.Store == "" || c.Instance.Store != found[0].Instance.Store
	}
	if len(found) < 2 || !slices.ContainsFunc(found, isApart) {
		return nil
	}
	return fmt.Errorf("%s %w (%s): start them with --state.share and the same rebalance.lock_path, or name each with its own --url",
		url, errNotShared, strings.Join(descriptions, "; "))
}

// onePerStore returns one source for each state. Every command gets the states in the same order, so that of two commands
// that collide, one is refused before it has recorded anything.
func onePerStore(sources []source) []source {
	key := func(s source) string { return cmp.Or(s.store(), s.String()) }
	sorted := slices.SortedStableFunc(slices.Values(sources), func(a, b source) int { return strings.Compare(key(a), key(b)) })
	return slices.CompactFunc(sorted, func(a, b source) bool { return key(a) == key(b) })
}
