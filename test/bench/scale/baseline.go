//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"
)

const (
	comparedPolls = 30
	// maxRatio is above the noise. The live heap is rounded to MiB, which is 1.8% at 20,000 partitions. Allocations
	// differ by less than 1% between runs, and a reading in the middle of a poll can add one of the comparedPolls, or 3.3%.
	maxRatio = 1.05
)

// compareWithBaseline fails if the live heap or the allocations exceed those of the baseline. It only prints the CPU time
// and the peak memory, which depend on other load on the machine.
func compareWithBaseline(ctx context.Context, binary, dir string, sizes []string) error {
	if len(sizes) != 1 {
		return errors.New("-baseline needs one PARTITIONS/GROUPS")
	}
	sh, err := parseSize(sizes[0])
	if err != nil {
		return err
	}
	// Both run side by side, so that other load affects them alike. Their polls take turns.
	interval := pollInterval(2 * sh.partitions())
	var baseline footprint
	var baselineErr error
	var running sync.WaitGroup
	running.Go(func() {
		baseline, baselineErr = measureFootprint(ctx, *baselinePath, dir, sh, interval)
	})
	time.Sleep(interval / 2)
	measured, err := measureFootprint(ctx, binary, dir, sh, interval)
	running.Wait()
	if err := errors.Join(baselineErr, err); err != nil {
		return err
	}

	fmt.Println("| | baseline | measured | ratio |")
	fmt.Println("|---|---|---|---|")
	heap := printRatio("live heap", baseline.heap, measured.heap, megabytes)
	allocations := printRatio("allocations per poll", baseline.allocatedPerPoll, measured.allocatedPerPoll, megabytes)
	printRatio("CPU time per poll", baseline.cpuPerPoll, measured.cpuPerPoll, milliseconds)
	printRatio("peak memory", baseline.peakMemory, measured.peakMemory, megabytes)
	// A ratio is not a number if a metric is missing, which must not pass.
	if heap <= maxRatio && allocations <= maxRatio {
		return nil
	}
	return fmt.Errorf("the live heap is %.3f times that of the baseline, and the allocations %.3f times; the limit is %.2f",
		heap, allocations, maxRatio)
}

// measureFootprint runs a binary with a simulated cluster of its own.
func measureFootprint(ctx context.Context, binary, parent string, sh shape, interval time.Duration) (footprint, error) {
	s, err := simulate(sh, zones, interval)
	if err != nil {
		return footprint{}, err
	}
	defer func() { _ = s.close() }()
	dir, err := os.MkdirTemp(parent, "state")
	if err != nil {
		return footprint{}, err
	}
	// The default differs between releases, and both must export the same series.
	e, err := start(ctx, binary, dir, s, "--log.level=warn", "--metrics.per-partition")
	if err != nil {
		return footprint{}, err
	}
	defer e.stop()
	f, err := e.footprint(ctx, interval, comparedPolls)
	if err != nil {
		return footprint{}, fmt.Errorf("%s: %w", binary, err)
	}
	return f, nil
}

// printRatio prints a row of the table, and returns its ratio.
func printRatio[T ~int64](name string, baseline, measured T, format func(T) string) float64 {
	ratio := float64(measured) / float64(baseline)
	fmt.Printf("| %s | %s | %s | %.3f |\n", name, format(baseline), format(measured), ratio)
	return ratio
}

func milliseconds(d time.Duration) string { return d.Round(time.Millisecond).String() }
