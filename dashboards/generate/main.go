// Command generate writes the Grafana dashboards to the directory given as its argument.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: generate DIRECTORY")
		os.Exit(2)
	}
	if err := write(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

func write(dir string) error {
	for _, board := range []*dashboard.DashboardBuilder{overview(), cluster(), topics(), groups(), controllers()} {
		d, err := board.Build()
		if err != nil {
			return err
		}
		number(&d)
		for i := range d.Links {
			d.Links[i].Placement = nil // visible, and not in a menu
		}
		for i, v := range d.Templating.List {
			// A bookmark must not pin the address of the runbooks.
			d.Templating.List[i].SkipUrlSync = new(v.Name == "runbooks")
		}
		data, err := json.MarshalIndent(d, "", "  ")
		if err != nil {
			return err
		}
		// The overview has no single cluster.
		if *d.Uid == "evenkeel-overview" {
			data = bytes.ReplaceAll(data, []byte(ofSelectedCluster), nil)
		}
		if err := os.WriteFile(filepath.Join(dir, *d.Uid+".json"), append(data, '\n'), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// number sets the IDs of all panels. Collapsed rows follow each other without a gap, as Grafana
// saves them.
func number(d *dashboard.Dashboard) {
	id := uint32(0)
	collapsed := uint32(0)
	next := func() uint32 {
		id++
		return id
	}
	for _, p := range d.Panels {
		if p.Panel != nil {
			p.Panel.Id = new(next())
			continue
		}
		row := p.RowPanel
		row.Id = next()
		if collapsed == 0 {
			collapsed = row.GridPos.Y
		}
		up := row.GridPos.Y - collapsed
		row.GridPos.Y -= up
		for i := range row.Panels {
			row.Panels[i].Id = new(next())
			row.Panels[i].GridPos.Y -= up
		}
		collapsed++
	}
}
