package commands

import (
	"errors"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/exporter/api"
)

func TestChooseSockets(t *testing.T) {
	for _, c := range []struct {
		// Each cluster is written as socket/name/address.
		clusters, names, want string
		err                   error
	}{
		{clusters: "1/a/k1 2/b/k2", err: ErrSeveralInstances},
		{clusters: "1/a/k1 2/b/k2", names: "b", want: "2"},
		{clusters: "1/a/k1 2/b/k2 3/c/k3", names: "a b", want: "1 2"},
		{clusters: "1/a/k1 2/b/k2", names: "c", err: api.UnknownClusterError("c")},
		{clusters: "1/a/k1 2/a/k2", err: ErrSeveralInstances},
		{clusters: "1/a/k1 2/a/k2", names: "a", err: ErrSeveralInstances},
		{clusters: "1/a/k1 1/b/k2 2/a/k1 2/b/k2", want: "1 2"},
		{clusters: "1/a/k1 1/b/k2 2/a/k1", err: ErrSeveralInstances},
	} {
		var all []localCluster
		for text := range strings.FieldsSeq(c.clusters) {
			parts := strings.Split(text, "/")
			all = append(all, localCluster{socket: parts[0], name: parts[1], addresses: parts[2:]})
		}
		got, err := chooseSockets(all, strings.Fields(c.names))
		if strings.Join(got, " ") != c.want || !errors.Is(err, c.err) {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}
