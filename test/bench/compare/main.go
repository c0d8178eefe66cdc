//go:build linux

// Command compare measures what evenkeel and other exporters cost on a busy real cluster with 19,950
// partitions and 1,000 consumer groups. The exporters run side by side, and are scraped every 15
// seconds for ten minutes. Arguments are the commands of other exporters, in which $BROKER, $ZOOKEEPER
// and $LISTEN are replaced by addresses:
//
//	go run ./test/bench/compare 'kafka_exporter --kafka.server=$BROKER --web.listen-address=$LISTEN'
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/evenkeel/evenkeel/test/testbed"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "compare:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, others []string) error {
	dir, err := os.MkdirTemp("", "evenkeel-compare-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	binary := filepath.Join(dir, "evenkeel")
	if out, err := exec.CommandContext(ctx, "go", "build", "-o", binary, ".").CombinedOutput(); err != nil {
		return fmt.Errorf("build evenkeel: %w\n%s", err, out)
	}
	evenkeel := binary + " --kafka.brokers=$BROKER --zookeeper.servers=$ZOOKEEPER --web.listen-address=$LISTEN"
	exporters := []exporter{
		{name: "evenkeel", command: evenkeel},
		{name: "evenkeel --no-metrics.per-partition", command: evenkeel + " --no-metrics.per-partition"},
	}
	for _, command := range others {
		exporters = append(exporters, exporter{name: command, command: command})
	}

	c, err := startCluster(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = c.Stop() }()
	err = whileBusy(ctx, c, func(ctx context.Context) error { return printExporterCosts(ctx, c, exporters) })
	if err != nil {
		return err
	}
	// The brokers' CPU time varies too much under the workload to subtract it.
	return printRequestCosts(c)
}

// whileBusy runs the workload until f returns.
func whileBusy(ctx context.Context, c *testbed.Cluster, f func(context.Context) error) error {
	w, err := newWorkload(c.Bootstrap()[0])
	defer w.client.close()
	if err != nil {
		return fmt.Errorf("workload: %w", err)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go w.reportShortfalls(ctx)
	failed := make(chan error, 1)
	go func() {
		failed <- w.run(ctx)
		stop()
	}()
	err = f(ctx)
	stop()
	return cmp.Or(<-failed, err)
}

func printExporterCosts(ctx context.Context, c *testbed.Cluster, exporters []exporter) error {
	rows := make([]string, len(exporters))
	running, ctx := errgroup.WithContext(ctx)
	for i, e := range exporters {
		running.Go(func() error {
			// Exporters that work at the same moment slow each other down, which adds noise to their CPU time.
			time.Sleep(interval * time.Duration(i) / time.Duration(len(exporters)))
			row, err := e.measure(ctx, c)
			if err != nil {
				return fmt.Errorf("%s: %w", e.name, err)
			}
			rows[i] = row
			return nil
		})
	}
	if err := running.Wait(); err != nil {
		return err
	}
	fmt.Println("| exporter | scrapes | CPU time per scrape | median scrape | mean resident memory | series |\n|---|---|---|---|---|---|")
	for _, row := range rows {
		fmt.Println(row)
	}
	return nil
}
