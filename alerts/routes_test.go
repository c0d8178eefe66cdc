package alerts_test

import (
	"cmp"
	"os"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"
)

// route is a route in Alertmanager's configuration.
type route struct {
	Receiver       string
	GroupInterval  time.Duration `yaml:"group_interval"`
	RepeatInterval time.Duration `yaml:"repeat_interval"`
	Routes         []route
}

// flatten returns the route and its descendants, each with the settings that it inherits.
func (r route) flatten(parent route) []route {
	r.Receiver = cmp.Or(r.Receiver, parent.Receiver)
	r.GroupInterval = cmp.Or(r.GroupInterval, parent.GroupInterval)
	r.RepeatInterval = cmp.Or(r.RepeatInterval, parent.RepeatInterval)
	all := []route{r}
	for _, child := range r.Routes {
		all = append(all, child.flatten(r)...)
	}
	return all
}

// TestPagerRoutes checks that the examples delay "resolved" by at most a minute, and do not repeat a page for hours.
func TestPagerRoutes(t *testing.T) {
	defaults := route{GroupInterval: 5 * time.Minute, RepeatInterval: 4 * time.Hour}
	for _, file := range []string{"../deploy/alertmanager.yml", "../deploy/kube-prometheus-stack.yaml"} {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var example struct {
			Route        *route
			Alertmanager struct{ Config struct{ Route *route } }
		}
		if err := yaml.Unmarshal(data, &example); err != nil {
			t.Fatal(err)
		}
		pagers := 0
		for _, r := range cmp.Or(example.Route, example.Alertmanager.Config.Route).flatten(defaults) {
			if r.Receiver != "pager" {
				continue
			}
			pagers++
			if r.GroupInterval > time.Minute {
				t.Errorf("%s: a pager route has group_interval %s, want at most 1m", file, r.GroupInterval)
			}
			if r.RepeatInterval < 4*time.Hour {
				t.Errorf("%s: a pager route has repeat_interval %s, want at least 4h", file, r.RepeatInterval)
			}
		}
		if pagers == 0 {
			t.Errorf("%s has no pager route", file)
		}
	}
}
