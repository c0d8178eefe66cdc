// Command testbed starts a real ZooKeeper ensemble and Kafka cluster on loopback, until Ctrl-C.
//
//	go run ./test/testbed/cmd up --kafka=2.8.2 --brokers=3
//	go run ./test/testbed/cmd fetch kafka-0.9.0.1 zookeeper-3.4.6
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/alecthomas/kingpin/v2"

	"github.com/evenkeel/evenkeel/test/testbed"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	app := kingpin.New("testbed", "Real ZooKeeper and Kafka clusters on loopback.")
	// kingpin requires maps that are not nil.
	spec := testbed.Spec{Log: os.Stdout, Properties: map[string]string{}, ZooKeeperProperties: map[string]string{}}
	up := app.Command("up", "Start a cluster and stop it on Ctrl-C.")
	up.Flag("kafka", "Kafka release.").Default(testbed.DefaultKafka).EnumVar(&spec.Kafka, testbed.KafkaReleases()...)
	up.Flag("kraft", "Run Kafka 3.3 or 3.9 without ZooKeeper.").BoolVar(&spec.KRaft)
	up.Flag("brokers", "Number of brokers (default: 2, or 3 without ZooKeeper).").IntVar(&spec.Brokers)
	up.Flag("property", "A broker setting, key=value; repeatable.").StringMapVar(&spec.Properties)
	up.Flag("zookeeper-property", "A ZooKeeper setting, key=value; repeatable.").StringMapVar(&spec.ZooKeeperProperties)

	fetch := app.Command("fetch", "Fill the cache with jars.")
	fetchSets := fetch.Arg("set", "Such as kafka-0.9.0.1 (default: all but those of Spring, Flink and MirrorMaker).").Strings()

	sums := app.Command("sums", "For maintainers: download jars without verification and write their SHA-256 checksums.")
	sumSets := sums.Arg("set", "Such as kafka-0.9.0.1 (default: all but those of Spring, Flink and MirrorMaker).").Strings()

	command, err := app.Parse(os.Args[1:])
	switch {
	case err != nil:
		return fmt.Errorf("%w; try --help", err)
	case command == up.FullCommand():
		return runUp(ctx, spec)
	case command == fetch.FullCommand():
		return each(*fetchSets, func(set string) error {
			_, err := testbed.Fetch(ctx, set, os.Stdout)
			return err
		})
	default:
		return each(*sumSets, func(set string) error { return testbed.WriteSums(ctx, set, "test/testbed/poms") })
	}
}

// each calls f for the given sets of jars, or for the default sets.
func each(sets []string, f func(set string) error) error {
	if len(sets) == 0 {
		sets = testbed.JarSets()
	}
	for _, set := range sets {
		fmt.Println(set)
		if err := f(set); err != nil {
			return err
		}
	}
	return nil
}

// runUp runs a cluster until ctx is done.
func runUp(ctx context.Context, spec testbed.Spec) error {
	c, err := testbed.Start(ctx, spec)
	if err != nil {
		return err
	}
	for _, s := range append(c.ZooKeepers(), c.Brokers()...) {
		fmt.Printf("%s: %s, process %d, log %s\n", s.Name(), s.Addr(), s.PID(), s.LogFile())
	}
	if connect := c.ZooKeeperConnect(); connect != "" {
		fmt.Println("--zookeeper.servers=" + connect)
	}
	fmt.Println("--kafka.brokers=" + strings.Join(c.Bootstrap(), ","))
	<-ctx.Done()
	fmt.Println("stopping")
	return c.Stop()
}
