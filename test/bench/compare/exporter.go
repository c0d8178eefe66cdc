//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

const (
	interval = 15 * time.Second
	// During the warm-up, an exporter fills its caches, and the brokers optimize their code.
	warmUp = 6 * time.Minute
	// The measurement includes two rounds of the work that evenkeel does every five minutes.
	duration = 10 * time.Minute
)

type exporter struct {
	name    string
	command string
}

// measure runs the exporter and returns its row of the table.
func (e exporter) measure(ctx context.Context, c *testbed.Cluster) (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	listen := listener.Addr().String()
	_ = listener.Close()
	state, err := os.MkdirTemp(c.Dir(), "state-")
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "sh", "-c", "exec "+e.command)
	cmd.Env = append(os.Environ(), "BROKER="+c.Bootstrap()[0], "ZOOKEEPER="+c.ZooKeeperConnect(), "LISTEN="+listen, "STATE_DIRECTORY="+state)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return "", err
	}
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}()
	url := "http://" + listen + "/metrics"
	for started := time.Now(); time.Since(started) < warmUp && ctx.Err() == nil; {
		time.Sleep(interval)
		// The exporter may not be listening yet. An error that lasts fails the measurement.
		_, _ = scrape(ctx, url)
	}
	return e.row(ctx, cmd.Process.Pid, url)
}

// row scrapes the running exporter for the duration of a measurement.
func (e exporter) row(ctx context.Context, pid int, url string) (string, error) {
	before, err := testbed.CPU(pid)
	if err != nil {
		return "", err
	}
	var took []time.Duration
	var series int
	var resident []int
	for started := time.Now(); time.Since(started) < duration; {
		called := time.Now()
		series, err = scrape(ctx, url)
		if err != nil {
			return "", err
		}
		took = append(took, time.Since(called))
		// Resident memory varies by a third between two garbage collections, so one sample says little.
		for time.Since(called) < interval {
			size, err := residentKiB(pid)
			if err != nil {
				return "", err
			}
			resident = append(resident, size)
			time.Sleep(min(time.Second, interval-time.Since(called)))
		}
	}
	after, err := testbed.CPU(pid)
	if err != nil {
		return "", err
	}
	slices.Sort(took)
	n := len(took)
	cpu := (after - before) / time.Duration(n)
	median := took[n/2].Round(time.Millisecond)
	total := 0
	for _, size := range resident {
		total += size
	}
	return fmt.Sprintf("| %s | %d | %v | %v | %d MiB | %d |", e.name, n, cpu, median, total/max(len(resident), 1)/1024, series), nil
}

func residentKiB(pid int) (size int, err error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(status), "VmRSS:")
	_, err = fmt.Sscan(rest, &size)
	return size, err
}

// scrape reads the metrics with gzip, as Prometheus does, and returns the number of series.
func scrape(ctx context.Context, url string) (series int, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return 0, errors.New(response.Status)
	}
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		line := lines.Bytes()
		if len(line) > 0 && line[0] != '#' {
			series++
		}
	}
	return series, lines.Err()
}
