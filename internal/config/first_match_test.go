package config

import (
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestNameIsMatchedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		list := []string{"a", "b"}
		isTried := func(name string) (tried bool) {
			t.Helper()
			i := FirstMatch(list, "match", name, func(prefix string) bool {
				tried = true
				return strings.HasPrefix(name, prefix)
			})
			if i != 1 {
				t.Errorf("got entry %d, want 1", i)
			}
			return tried
		}
		if !isTried("b1") || isTried("b1") {
			t.Error("a name is not matched exactly once")
		}
		large := strings.Repeat("b", maxMatchBytes-2*matchOverhead)
		isTried(large)
		if !isTried(large) {
			t.Error("the cache has grown beyond its limit")
		}
		if isTried("b1") {
			t.Error("a full cache has lost a name")
		}
		time.Sleep(matchLifetime + time.Second)
		if !isTried("b1") {
			t.Error("a name has not expired")
		}
	})
}

func TestMatchesBelongToOneListAndField(t *testing.T) {
	all := regexp.MustCompile("")
	before := Owners{{Name: "first", Groups: all}, {Name: "second", Topics: all}}
	reloaded := Owners{before[1], before[0]}
	for _, owners := range []Owners{before, reloaded} {
		if group, topic := owners.OfGroup("x"), owners.OfTopic("x"); group != "first" || topic != "second" {
			t.Errorf("got the owners %q and %q, want first and second", group, topic)
		}
	}
}
