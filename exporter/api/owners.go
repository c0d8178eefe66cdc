package api

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/config"
)

// UnknownOwnerError is the name of an owner that none of the selected clusters has.
type UnknownOwnerError string

func (e UnknownOwnerError) Error() string {
	return fmt.Sprintf("no owner %q: check the owners section of the cluster's configuration", string(e))
}

// MatchesOwner reports whether a cluster has an owner. The empty name matches every cluster.
func MatchesOwner(owners config.Owners, name string) bool {
	return name == "" || slices.ContainsFunc(owners, func(o config.Owner) bool { return o.Name == name })
}

// findOwner returns the owner parameter, which may be empty. If no watcher has that owner, it responds with 404.
func findOwner(w http.ResponseWriter, r *http.Request, watchers ...*watch.Watcher) (owner string, ok bool) {
	owner = r.URL.Query().Get("owner")
	matches := func(watcher *watch.Watcher) bool { return MatchesOwner(watcher.Config.Owners, owner) }
	if owner != "" && !slices.ContainsFunc(watchers, matches) {
		http.Error(w, UnknownOwnerError(owner).Error(), http.StatusNotFound)
		return "", false
	}
	return owner, true
}

// filterByOwner drops the problems and small details of other owners, unless the name is empty.
func filterByOwner(c Cluster, owner string) Cluster {
	if owner == "" {
		return c
	}
	c.Troubles = slices.DeleteFunc(c.Troubles, func(p Problem) bool { return p.Owner != owner && !p.concernsAllOwners })
	keepOwned(c.SilentSince, c.TopicOwners, owner)
	keepOwned(c.TopicOwners, c.TopicOwners, owner)
	return c
}

func keepOwned[T any](byName map[string]T, owners map[string]string, owner string) {
	maps.DeleteFunc(byName, func(name string, _ T) bool { return owners[name] != owner })
}
