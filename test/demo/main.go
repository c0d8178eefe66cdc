// Command demo starts a temporary Kafka cluster and evenkeel, kills a broker and the leader of the
// ZooKeeper ensemble, and prints evenkeel's status. Run it in the root of the repository. It runs
// until Ctrl-C.
package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/internal/testhost"
	"github.com/evenkeel/evenkeel/test/testbed"
)

func main() {
	app := kingpin.New("demo", "Runs evenkeel with a temporary Kafka cluster and injects faults.")
	story := app.Flag("story", "off: inject no faults.").Default("on").Enum("on", "off")
	address := app.Flag("web.listen-address", "Address of the web server.").Default("127.0.0.1:9308").String()
	kingpin.MustParse(app.Parse(os.Args[1:]))

	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM) // until the process exits
	err := demo(ctx, *address, *story == "on")
	if err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func demo(ctx context.Context, address string, story bool) (err error) {
	started := time.Now()
	fmt.Println("Starting 3 ZooKeeper 3.4.6 servers and 2 Kafka 0.9.0.1 brokers while evenkeel compiles ...")
	// The repository may belong to another user.
	dir, err := os.MkdirTemp("", "evenkeel-demo-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	binary := filepath.Join(dir, "evenkeel")
	built := make(chan error, 1)
	go func() { built <- build(ctx, binary) }()
	go func() { _, _ = testbed.Fetch(ctx, "kafka-"+testbed.DefaultKafka, os.Stdout) }() // Start reports errors
	c, err := testbed.Start(ctx, testbed.Spec{
		Log: os.Stdout,
		// The story waits for both, as on any cluster. They are short, but outlast a busy machine's pauses.
		SessionTimeout: 10 * time.Second,
		Properties:     map[string]string{"replica.lag.time.max.ms": "6000"},
	})
	if err != nil {
		return err
	}
	defer func() {
		fmt.Println("\nStopping everything ...")
		err = errors.Join(err, c.Stop())
	}()
	if err := c.CreateTopic(ctx, "test", [][]int32{{0, 1}, {1, 0}}); err != nil {
		return err
	}
	producer, err := c.StartProducer(ctx, "test", 20)
	if err != nil {
		return err
	}
	defer stopWithin(producer.Stop)
	consumer, err := c.StartConsumer(ctx, "demo", "test")
	if err != nil {
		return err
	}
	defer func() { _ = consumer.Stop() }() // the cluster is stopped anyway
	if err := <-built; err != nil {
		return err
	}
	program, err := startEvenkeel(ctx, binary, address, c)
	if err != nil {
		return err
	}
	defer program.stop()
	printInfo(c, program, time.Since(started))
	if story {
		if err := play(ctx, c, program); err != nil {
			return err
		}
	}
	fmt.Println("\nThe cluster runs until Ctrl-C. Kill, freeze (kill -STOP), or resume (kill -CONT) any process and watch the status page.")
	<-ctx.Done()
	return nil
}

// build compiles evenkeel without asking Git, which refuses to read the repository of another user.
func build(ctx context.Context, binary string) error {
	cmd := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-o", binary, ".")
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("compile evenkeel: %w", err)
	}
	return nil
}

// stopWithin stops a client of the cluster, even if the demo's context is done.
func stopWithin(stop func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	_ = stop(ctx) // the cluster is stopped anyway
}

func printInfo(c *testbed.Cluster, w *evenkeel, took time.Duration) {
	fmt.Printf("\nReady after %.0f s. A producer and the consumer group \"demo\" use the topic \"test\".\n\n", took.Seconds())
	fmt.Printf("    page     %s/\n    metrics  %s/metrics\n    log      %s\n\n", w.url, w.url, w.logFile)
	for _, z := range c.ZooKeepers() {
		fmt.Printf("    %-14s %-18s pid %d\n", z.Name(), z.Addr(), z.PID())
	}
	for _, b := range c.Brokers() {
		fmt.Printf("    %-14s %-18s pid %d\n", b.Name(), b.Addr(), b.PID())
	}
	fmt.Printf("\n    To watch it with an evenkeel of your own: --zookeeper.servers=%s\n\n", c.ZooKeeperConnect())
}

// evenkeel is the running evenkeel process.
type evenkeel struct {
	cmd     *exec.Cmd
	url     string
	logFile string
}

// config reduces delays from minutes to seconds.
const config = `clusters:
  - name: demo
    zookeeper: {servers: [%s]}
    kafka: {min_insync_replicas: 1}
    poll: {interval: 900ms, timeout: 10s}
    rebalance: {mode: auto, settle: 5s, batch_pause: 1s}
alerts: {evaluate: true}
`

func startEvenkeel(ctx context.Context, binary, address string, c *testbed.Cluster) (*evenkeel, error) {
	address = freeAddress(address)
	logFile := filepath.Join(c.Dir(), "evenkeel.log")
	log, err := os.Create(logFile)
	if err != nil {
		return nil, err
	}
	defer log.Close() // the child has its own descriptor
	file := filepath.Join(c.Dir(), "evenkeel.yml")
	if err := os.WriteFile(file, fmt.Appendf(nil, config, c.ZooKeeperConnect()), 0o600); err != nil {
		return nil, err
	}
	cmd := exec.Command(binary, "--config.file="+file, "--web.listen-address="+address)
	cmd.Env = append(os.Environ(), "STATE_DIRECTORY="+c.Dir())
	cmd.Stdout = log
	cmd.Stderr = log
	// Run evenkeel in its own process group, so that Ctrl-C does not stop it before the cluster.
	cmd.SysProcAttr = testhost.ChildAttributes()
	cmd.SysProcAttr.Setpgid = true
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	w := &evenkeel{cmd: cmd, url: "http://" + address, logFile: logFile}
	if _, err := w.await(ctx, func(status) bool { return true }); err != nil {
		w.stop()
		return nil, fmt.Errorf("start evenkeel: %w; see %s", err, logFile)
	}
	return w, nil
}

func (w *evenkeel) stop() {
	_ = w.cmd.Process.Signal(syscall.SIGTERM)
	_ = w.cmd.Wait()
}

// freeAddress returns the address, or one with a free port if it is in use.
func freeAddress(address string) string {
	l, err := net.Listen("tcp", address)
	if err != nil {
		fmt.Printf("%s is in use, using another port.\n", address)
		l, err = net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return address
		}
	}
	defer l.Close()
	return l.Addr().String()
}
