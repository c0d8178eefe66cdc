//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
)

const (
	browsers = 20
	// passes is how often each call is timed. The fastest counts, because a garbage collection may slow down any of them.
	passes = 2
)

// timings are the costs of all interfaces in one phase.
type timings struct {
	names []string
	costs map[string]cost
	// The peak memory is measured without and with browsers.
	peakAlone, peakBrowsed int64
}

func (t *timings) add(name string, c cost) {
	known, isKnown := t.costs[name]
	if !isKnown {
		t.names = append(t.names, name)
	}
	if !isKnown || c.cpu < known.cpu {
		t.costs[name] = c
	}
}

// timeInterfaces prints a table per size.
func timeInterfaces(ctx context.Context, binary, dir string, sizes []string) error {
	if *groupsPerOwner < 1 {
		return errors.New("-interfaces needs -groups-per-owner")
	}
	fmt.Println("Times are the CPU time of evenkeel and the command. Each path is requested once per poll. Sizes are uncompressed.")
	for _, size := range sizes {
		sh, err := parseSize(size)
		if err != nil {
			return err
		}
		// Dead groups would take no part in the outage.
		sh.dead = 0
		healthy, outage, err := playOutage(ctx, binary, dir, sh, (*scene).timeAll)
		if err != nil {
			return fmt.Errorf("%s: %w", size, err)
		}
		printTimings(sh, healthy, outage)
	}
	return nil
}

func printTimings(sh shape, healthy, outage *timings) {
	fmt.Printf("\n| %d topics, %d groups, %d owners | healthy | outage | ratio | healthy | outage | ratio |\n", sh.topics, sh.groups, sh.teams)
	fmt.Println("|---|---|---|---|---|---|---|")
	for _, name := range outage.names {
		before := healthy.costs[name]
		after := outage.costs[name]
		fmt.Printf("| %s | %s | %s |\n", name,
			compare(before.cpu.Seconds()*1e3, after.cpu.Seconds()*1e3, "ms"),
			compare(float64(before.bytes)/1e3, float64(after.bytes)/1e3, "kB"))
	}
	fmt.Printf("\n| peak memory | no browser | %d browsers | ratio |\n|---|---|---|---|\n", browsers)
	printRatio("healthy", healthy.peakAlone, healthy.peakBrowsed, megabytes)
	printRatio("outage", outage.peakAlone, outage.peakBrowsed, megabytes)
}

// compare returns three cells. Those of a value that was not measured are empty.
func compare(healthy, outage float64, unit string) string {
	if outage == 0 {
		return " | | "
	}
	if healthy == 0 {
		return fmt.Sprintf(" | %.1f %s | ", outage, unit)
	}
	return fmt.Sprintf("%.1f %s | %.1f %s | %.1f", healthy, unit, outage, unit, outage/healthy)
}

// timeAll begins with the memory, because the process keeps some of what the other calls need.
func (sc *scene) timeAll(ctx context.Context) (t *timings, err error) {
	t = &timings{costs: map[string]cost{}}
	t.peakAlone, err = sc.peakWithBrowsers(ctx, 0)
	if err != nil {
		return nil, err
	}
	t.peakBrowsed, err = sc.peakWithBrowsers(ctx, browsers)
	if err != nil {
		return nil, err
	}
	requests, commands, err := sc.calls(ctx)
	if err != nil {
		return nil, err
	}
	for range passes {
		if err := sc.awaitPolls(ctx, 1); err != nil {
			return nil, err
		}
		if err := sc.betweenPolls(ctx, func() error { return sc.timeCalls(ctx, t, requests) }); err != nil {
			return nil, err
		}
	}
	// Commands would wait for a poll that is held back, so they need a long interval instead.
	reload, err := sc.reload(ctx)
	if err != nil {
		return nil, err
	}
	t.add("reload, with the polls before and after", reload)
	if err := sc.timeCalls(ctx, t, slices.Repeat(commands, passes)); err != nil {
		return nil, err
	}
	start, err := sc.restart(ctx)
	t.add("start, with the first poll", start)
	return t, err
}

// timeCalls adds evenkeel's own CPU time to that of each call.
func (sc *scene) timeCalls(ctx context.Context, t *timings, calls []call) error {
	before, err := sc.idle()
	if err != nil {
		return err
	}
	for _, call := range calls {
		c, err := call.run(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", call.name, err)
		}
		after, err := sc.idle()
		if err != nil {
			return err
		}
		c.cpu += after - before
		t.add(call.name, c)
		before = after
	}
	return nil
}

// peakWithBrowsers returns the peak memory of some polls. As with the default interval, each browser refreshes three
// times per poll, and one of these coincides with it.
func (sc *scene) peakWithBrowsers(ctx context.Context, n int) (int64, error) {
	// This resets the peak to the current resident memory.
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", sc.cmd.Process.Pid), []byte("5"), 0); err != nil {
		return 0, err
	}
	for range *outagePolls {
		err := sc.betweenPolls(ctx, func() error {
			_, err := sc.idle()
			return errors.Join(err, sc.refresh(ctx, n), sc.refresh(ctx, n))
		})
		if err != nil {
			return 0, err
		}
		if err := sc.refresh(ctx, n); err != nil {
			return 0, err
		}
	}
	return sc.peakMemory()
}

// refresh lets browsers read the overview at the same time. Every other one shows that of an owner.
func (sc *scene) refresh(ctx context.Context, n int) error {
	errs := make([]error, n)
	var running sync.WaitGroup
	for i := range n {
		path := overviewPath
		if i%2 == 1 {
			path += "?owner=" + sc.cluster.teamName(i)
		}
		running.Go(func() { _, errs[i] = sc.read(ctx, path, 0) })
	}
	running.Wait()
	return errors.Join(errs...)
}
