//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	comparedPolls = 30
	// maxRatio is above the noise. The live heap is rounded to MiB, which is 1.8% at 20,000 partitions. Allocations
	// vary with how many of the comparedPolls save the state file.
	maxRatio = 1.05
)

// compareWithBaseline fails if the live heap or the allocations exceed those of the baseline, healthy or in an outage.
// It only prints the CPU time and the peak memory, which depend on other load on the machine.
func compareWithBaseline(ctx context.Context, binary, dir string, sizes []string) error {
	if len(sizes) != 1 {
		return errors.New("-baseline needs one PARTITIONS/GROUPS")
	}
	sh, err := parseSize(sizes[0])
	if err != nil {
		return err
	}
	// Both run side by side, so that other load affects them alike.
	var healthy, outage [2]phase
	var errs [2]error
	var running sync.WaitGroup
	for i, path := range []string{*baselinePath, binary} {
		running.Go(func() {
			// The default differs between releases, and both must export the same series.
			healthy[i], outage[i], errs[i] = playOutage(ctx, path, dir, sh, measuring(comparedPolls), "--metrics.per-partition")
		})
	}
	running.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		return err
	}
	return errors.Join(comparePhase("healthy", healthy[0], healthy[1]), comparePhase("outage", outage[0], outage[1]))
}

func comparePhase(name string, baseline, measured phase) error {
	fmt.Printf("\n| %s | baseline | measured | ratio |\n", name)
	fmt.Println("|---|---|---|---|")
	heap := printRatio("live heap", baseline.heap, measured.heap, megabytes)
	allocations := printRatio("allocations per poll", baseline.allocatedPerPoll, measured.allocatedPerPoll, megabytes)
	printRatio("CPU time per poll", baseline.cpuPerPoll, measured.cpuPerPoll, milliseconds)
	printRatio("peak memory", baseline.peakMemory, measured.peakMemory, megabytes)
	// A ratio is not a number if a metric is missing, which must not pass.
	if heap <= maxRatio && allocations <= maxRatio {
		return nil
	}
	return fmt.Errorf("%s: the live heap is %.3f times that of the baseline, and the allocations %.3f times; the limit is %.2f",
		name, heap, allocations, maxRatio)
}

// printRatio prints a row of the table, and returns its ratio.
func printRatio[T ~int64](name string, baseline, measured T, format func(T) string) float64 {
	ratio := float64(measured) / float64(baseline)
	fmt.Printf("| %s | %s | %s | %.3f |\n", name, format(baseline), format(measured), ratio)
	return ratio
}

func milliseconds(d time.Duration) string { return d.Round(time.Millisecond).String() }
