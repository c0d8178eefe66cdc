//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	// defaultInterval is evenkeel's own. A shorter one would understate the work that follows the clock.
	defaultInterval = 15 * time.Second
	// phasePolls covers one reading of each broker's log directories.
	phasePolls = 8
)

// contender is an evenkeel with a cluster of its own.
type contender struct {
	*evenkeel
	cluster *simulation
	name    string
	// reference runs the same binary with the first number of brokers.
	reference *contender
	// costs has the CPU time per poll interval in each phase.
	costs []time.Duration
}

// compareBrokers measures all numbers of brokers side by side, so that other load on the machine affects them alike.
func compareBrokers(ctx context.Context, binary, dir string, sizes []string) error {
	if len(sizes) != 1 {
		return errors.New("-brokers needs one PARTITIONS/GROUPS")
	}
	sh, err := parseSize(sizes[0])
	if err != nil {
		return err
	}
	binaries := []string{binary}
	if *baselinePath != "" {
		binaries = append(binaries, *baselinePath)
	}
	counts := strings.Split(*brokerCounts, ",")
	var all []*contender
	for i, path := range binaries {
		for _, count := range counts {
			c, err := startContender(ctx, path, dir, sh, count)
			if err != nil {
				return err
			}
			defer c.close()
			all = append(all, c)
			c.name = []string{"measured", "baseline"}[i]
			c.reference = all[i*len(counts)]
			// The polls take turns.
			time.Sleep(defaultInterval / time.Duration(len(binaries)*len(counts)))
		}
	}
	if err := playZoneFailure(ctx, all); err != nil {
		return err
	}
	return printCosts(ctx, all)
}

func startContender(ctx context.Context, binary, parent string, sh shape, count string) (*contender, error) {
	brokers, err := strconv.Atoi(count)
	if err != nil || brokers < zones || brokers%zones != 0 {
		return nil, fmt.Errorf("-brokers: %q is not a positive multiple of %d", count, zones)
	}
	dir, err := os.MkdirTemp(parent, "state")
	if err != nil {
		return nil, err
	}
	s, err := simulate(sh, brokers, defaultInterval)
	if err != nil {
		return nil, err
	}
	e, err := start(ctx, binary, dir, s, "--log.level=error")
	if err != nil {
		s.close()
		return nil, err
	}
	return &contender{evenkeel: e, cluster: s}, nil
}

func (c *contender) close() {
	c.stop()
	c.cluster.close()
}

// playZoneFailure measures the healthy clusters, stops one zone, and measures again while that zone is catching up.
func playZoneFailure(ctx context.Context, all []*contender) error {
	if err := measurePhase(ctx, all); err != nil {
		return err
	}
	for _, c := range all {
		c.cluster.isDown.Store(true)
	}
	if err := awaitPolls(ctx, 2); err != nil {
		return err
	}
	for _, c := range all {
		c.cluster.isCatchingUp.Store(true)
		c.cluster.isDown.Store(false)
	}
	return measurePhase(ctx, all)
}

// measurePhase skips the polls that notice a change, and then adds one cost to each contender.
func measurePhase(ctx context.Context, all []*contender) error {
	if err := awaitPolls(ctx, 3); err != nil {
		return err
	}
	before, err := cpuTimes(all)
	if err != nil {
		return err
	}
	if err := awaitPolls(ctx, phasePolls); err != nil {
		return err
	}
	after, err := cpuTimes(all)
	if err != nil {
		return err
	}
	for i, c := range all {
		c.costs = append(c.costs, (after[i]-before[i])/phasePolls)
	}
	return nil
}

func awaitPolls(ctx context.Context, n time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(n * defaultInterval):
		return nil
	}
}

func cpuTimes(all []*contender) (times []time.Duration, err error) {
	for _, c := range all {
		cpu, err := c.cpu()
		if err != nil {
			return nil, err
		}
		times = append(times, cpu)
	}
	return times, nil
}

func printCosts(ctx context.Context, all []*contender) error {
	fmt.Printf("Times are CPU times per %v, without per-partition series. Ratios are to the first number of brokers.\n\n", defaultInterval)
	fmt.Println("| evenkeel | brokers | healthy | ratio | while a zone catches up | ratio | series | peak memory |")
	fmt.Println("|---|---|---|---|---|---|---|---|")
	for _, c := range all {
		resident, err := c.peakMemory()
		if err != nil {
			return err
		}
		u, err := c.usage(ctx)
		if err != nil {
			return err
		}
		fmt.Printf("| %s | %d |", c.name, len(c.cluster.servers))
		for phase, cost := range c.costs {
			fmt.Printf(" %v | %.2f |", cost.Round(time.Millisecond), float64(cost)/float64(c.reference.costs[phase]))
		}
		fmt.Printf(" %d | %s |\n", u.series, megabytes(resident))
	}
	return nil
}
