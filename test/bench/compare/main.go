//go:build linux

// Command compare measures what evenkeel and other exporters cost on a real cluster with 19,950
// partitions and 1,000 consumer groups. Each exporter is scraped for two minutes, at most every 15
// seconds. Arguments are the commands of other exporters, in which $BROKER, $ZOOKEEPER and $LISTEN
// are replaced by addresses:
//
//	go run ./test/bench/compare 'kafka_exporter --kafka.server=$BROKER --web.listen-address=$LISTEN'
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

const (
	brokers            = 3
	topics             = 285
	partitionsPerTopic = 70
	groups             = 1000 // each has committed offsets in one topic

	interval = 15 * time.Second
	duration = 2 * time.Minute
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
	c, err := startCluster(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = c.Stop() }()
	evenkeel := binary + " --kafka.brokers=$BROKER --zookeeper.servers=$ZOOKEEPER --web.listen-address=$LISTEN"
	bare, err := newBareClient(c.Bootstrap()[0])
	defer bare.close()
	if err != nil {
		return err
	}
	if err := printRequestCosts(c, bare); err != nil {
		return err
	}
	fmt.Println("\n| exporter | scrapes | CPU each | brokers' CPU each | median scrape | resident |\n|---|---|---|---|---|---|")
	if err := printFloor(ctx, c, bare); err != nil {
		return err
	}
	for _, command := range append([]string{evenkeel}, others...) {
		row, err := measure(ctx, c, command)
		if err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
		fmt.Println(row)
	}
	return nil
}

// measure runs an exporter and returns its row of the table.
func measure(ctx context.Context, c *testbed.Cluster, command string) (string, error) {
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
	cmd := exec.CommandContext(ctx, "sh", "-c", "exec "+command)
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
	for range 60 { // until it listens and has filled its caches
		err = scrape(ctx, url)
		if err == nil {
			break
		}
		time.Sleep(time.Second)
	}
	if err != nil {
		return "", err
	}
	time.Sleep(2 * interval)

	var took []time.Duration
	used, err := cpuDuring(c, cmd.Process.Pid, func() (err error) {
		took, err = repeat(ctx, func() error { return scrape(ctx, url) })
		return err
	})
	if err != nil {
		return "", err
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
	if err != nil {
		return "", err
	}
	_, resident, _ := strings.Cut(string(status), "VmRSS:")
	resident, _, _ = strings.Cut(resident, "\n")
	slices.Sort(took)
	n := time.Duration(len(took))
	return fmt.Sprintf("| %s | %d | %v | %v | %v | %s |", filepath.Base(strings.Fields(command)[0]), n,
		used.exporter/n, used.brokers/n, took[n/2].Round(time.Millisecond), strings.TrimSpace(resident)), nil
}

// repeat calls f in each interval of a measurement, and returns how long the calls took.
func repeat(ctx context.Context, f func() error) (took []time.Duration, err error) {
	for started := time.Now(); time.Since(started) < duration && ctx.Err() == nil; {
		called := time.Now()
		if err := f(); err != nil {
			return nil, err
		}
		took = append(took, time.Since(called))
		time.Sleep(interval - time.Since(called))
	}
	return took, ctx.Err()
}

func scrape(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Accept-Encoding", "gzip") // do not decompress it here
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, response.Body)
	if response.StatusCode != http.StatusOK {
		err = errors.New(response.Status)
	}
	return err
}

type cpuTimes struct{ exporter, brokers time.Duration }

// cpuDuring returns the CPU times that an exporter and the brokers need while f runs.
func cpuDuring(c *testbed.Cluster, exporter int, f func() error) (cpuTimes, error) {
	before, beforeErr := cpuOf(c, exporter)
	err := f()
	after, afterErr := cpuOf(c, exporter)
	return cpuTimes{after.exporter - before.exporter, after.brokers - before.brokers}, cmp.Or(err, beforeErr, afterErr)
}

// cpuOf returns the CPU times since the processes started.
func cpuOf(c *testbed.Cluster, exporter int) (used cpuTimes, err error) {
	used.exporter, err = testbed.CPU(exporter)
	for _, b := range c.Brokers() {
		of, brokerErr := b.CPU()
		used.brokers += of
		err = cmp.Or(err, brokerErr)
	}
	return used, err
}

// startCluster starts the cluster and creates its topics and committed offsets.
func startCluster(ctx context.Context) (c *testbed.Cluster, err error) {
	c, err = testbed.Start(ctx, testbed.Spec{
		Kafka: "3.9.2", Brokers: brokers, ZooKeepers: 1, SessionTimeout: 30 * time.Second, Log: os.Stderr,
		BrokerOptions: []string{"-Xmx1g"}, ZooKeeperOptions: []string{"-Xmx512m"},
		// Thousands of small logs need small indexes. A broker may miss heartbeats while it creates them.
		Properties: map[string]string{
			"log.index.size.max.bytes": "4096",
			"log.segment.bytes":        "1048576",
		},
	})
	if err != nil {
		return nil, err
	}
	conf := sarama.NewConfig()
	conf.Version = sarama.V3_6_0_0
	conf.Admin.Timeout = time.Minute
	conf.Net.ReadTimeout = time.Minute
	client, err := sarama.NewClient(c.Bootstrap(), conf)
	if err != nil {
		return nil, errors.Join(err, c.Stop())
	}
	defer client.Close()
	if err := fill(client); err != nil {
		return nil, errors.Join(err, c.Stop())
	}
	return c, nil
}

func fill(client sarama.Client) error {
	admin, err := sarama.NewClusterAdminFromClient(client)
	if err != nil {
		return err
	}
	for i := range topics {
		err := admin.CreateTopic(topicName(i), &sarama.TopicDetail{NumPartitions: partitionsPerTopic, ReplicationFactor: 1}, false)
		if err != nil {
			return err
		}
	}
	for i := range groups {
		request := &sarama.OffsetCommitRequest{
			Version:                 7,
			ConsumerGroup:           fmt.Sprintf("shop-consumer-%04d", i),
			ConsumerGroupGeneration: sarama.GroupGenerationUndefined,
		}
		for partition := range int32(partitionsPerTopic) {
			request.AddBlock(topicName(i%topics), partition, 0, sarama.ReceiveTime, "")
		}
		if err := commit(client, request); err != nil {
			return err
		}
	}
	return nil
}

// commit retries for a minute, because a new coordinator needs some time.
func commit(client sarama.Client, request *sarama.OffsetCommitRequest) (err error) {
	for range 60 {
		err = tryCommit(client, request)
		if err == nil {
			return nil
		}
		time.Sleep(time.Second)
		_ = client.RefreshCoordinator(request.ConsumerGroup) // the next attempt returns the error
	}
	return err
}

func tryCommit(client sarama.Client, request *sarama.OffsetCommitRequest) error {
	coordinator, err := client.Coordinator(request.ConsumerGroup)
	if err != nil {
		return err
	}
	response, err := coordinator.CommitOffset(request)
	if err != nil {
		return err
	}
	for _, partitions := range response.Errors {
		for _, code := range partitions {
			if code != sarama.ErrNoError {
				return code
			}
		}
	}
	return nil
}

func topicName(i int) string { return fmt.Sprintf("shop.events-%03d", i) }
