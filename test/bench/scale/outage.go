//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// phase is what evenkeel needs while its cluster is healthy, or in an outage.
type phase struct {
	footprint
	stateFile int64
}

// compareOutages prints a table per size.
func compareOutages(ctx context.Context, binary, dir string, sizes []string) error {
	for _, size := range sizes {
		sh, err := parseSize(size)
		if err != nil {
			return err
		}
		// Dead groups would take no part in the outage.
		sh.dead = 0
		healthy, outage, err := playOutage(ctx, binary, dir, sh, measuring(*outagePolls))
		if err != nil {
			return fmt.Errorf("%s: %w", size, err)
		}
		fmt.Printf("\n| %d partitions, %d groups | healthy | outage | ratio |\n", sh.partitions(), sh.groups)
		fmt.Println("|---|---|---|---|")
		printRatio("CPU time per poll", healthy.cpuPerPoll, outage.cpuPerPoll, milliseconds)
		printRatio("allocations per poll", healthy.allocatedPerPoll, outage.allocatedPerPoll, megabytes)
		printRatio("live heap", healthy.heap, outage.heap, megabytes)
		printRatio("peak memory", healthy.peakMemory, outage.peakMemory, megabytes)
		printRatio("state file", healthy.stateFile, outage.stateFile, megabytes)
		printRatio("metrics, uncompressed", healthy.metricsBytes, outage.metricsBytes, megabytes)
		printRatio("series", int64(healthy.series), int64(outage.series), func(n int64) string { return fmt.Sprint(n) })
	}
	return nil
}

// playOutage measures a new scene while it is healthy, and again in an outage.
func playOutage[T any](
	ctx context.Context,
	binary, dir string,
	sh shape,
	measure func(*scene, context.Context) (T, error),
	flags ...string,
) (healthy, outage T, err error) {
	sc, err := startScene(ctx, binary, dir, sh, flags...)
	if err != nil {
		return healthy, outage, err
	}
	defer sc.close()
	if err := sc.awaitPolls(ctx, *warmUpPolls); err != nil {
		return healthy, outage, err
	}
	healthy, err = measure(sc, ctx)
	if err != nil {
		return healthy, outage, err
	}
	if err := sc.checkHealthy(ctx); err != nil {
		return healthy, outage, err
	}
	if err := sc.startOutage(ctx); err != nil {
		return healthy, outage, err
	}
	outage, err = measure(sc, ctx)
	return healthy, outage, err
}

func measuring(polls int) func(*scene, context.Context) (phase, error) {
	return func(sc *scene, ctx context.Context) (phase, error) { return sc.measurePolls(ctx, polls) }
}

// measurePolls measures some polls and one scrape. The peak memory is the highest since the start.
func (sc *scene) measurePolls(ctx context.Context, polls int) (p phase, err error) {
	began := time.Now()
	before, err := sc.usageBetweenPolls(ctx)
	if err != nil {
		return p, err
	}
	if err := sc.awaitPolls(ctx, polls-1); err != nil {
		return p, err
	}
	after, err := sc.usageBetweenPolls(ctx)
	if err != nil {
		return p, err
	}
	p.footprint, err = sc.footprintBetween(before, after, began)
	if err != nil {
		return p, err
	}
	info, err := os.Stat(filepath.Join(sc.dir, "state.json"))
	if err != nil {
		return p, err
	}
	p.stateFile = info.Size()
	return p, nil
}

func (sc *scene) usageBetweenPolls(ctx context.Context) (u usage, err error) {
	err = sc.betweenPolls(ctx, func() error {
		u, err = sc.usage(ctx)
		return err
	})
	return u, err
}
