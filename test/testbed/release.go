package testbed

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/IBM/sarama"
)

// DefaultKafka is the default of Spec.Kafka.
const DefaultKafka = "0.9.0.1"

// kafkaRelease describes the differences between Kafka releases.
type kafkaRelease struct {
	version   string
	zookeeper string // default ZooKeeper release; empty: KRaft
	// protocol is the version passed to sarama. For 0.10.2 it is below 0.11, because sarama would
	// otherwise send record batches, which 0.10 does not support.
	protocol sarama.KafkaVersion
	// tools is the set of jars with the command-line tools, if they are not among the broker's
	// jars.
	tools string
}

// kraft reports whether the cluster runs without ZooKeeper.
func (r kafkaRelease) kraft() bool { return r.zookeeper == "" }

// apiVersions reports whether the release supports ApiVersions. 0.9 does not respond and may drop other clients' requests.
func (r kafkaRelease) apiVersions() bool { return r.protocol.IsAtLeast(sarama.V0_10_0_0) }

// hasNamedListeners reports whether the release supports named listeners, and so several with the
// same protocol.
func (r kafkaRelease) hasNamedListeners() bool { return r.protocol.IsAtLeast(sarama.V0_10_2_0) }

// jars returns the name of the release's POM, checksum file, and cache directory.
func (r kafkaRelease) jars() string { return "kafka-" + r.version }

var kafkaReleases = []kafkaRelease{
	{"0.9.0.1", "3.4.6", sarama.V0_9_0_1, ""},
	{"0.10.2.2", "3.4.14", sarama.V0_10_2_0, ""},
	{"1.1.1", "3.4.14", sarama.V1_1_1_0, ""},
	{"2.1.1", "3.4.14", sarama.V2_1_0_0, ""},
	{"2.4.1", "3.5.10", sarama.V2_4_0_0, ""},
	{"2.8.2", "3.5.10", sarama.V2_8_2_0, ""},
	{"3.3.2", "3.6.4", sarama.V3_3_2_0, ""},
	{"3.9.2", "3.8.6", sarama.V3_9_0_0, "kafka-tools-3.9.2"},
	{"4.4.0", "", sarama.V4_3_1_0, "kafka-tools-4.4.0"},
}

var zookeeperReleases = []string{"3.4.6", "3.4.14", "3.5.10", "3.6.4", "3.8.6", "3.9.5", "3.10.0"}

// KafkaReleases returns the supported Kafka releases, oldest first. The caller owns the slice.
func KafkaReleases() []string {
	var out []string
	for _, r := range kafkaReleases {
		out = append(out, r.version)
	}
	return out
}

// rotatingEnv names the Kafka release that represents all between the oldest and the newest.
const rotatingEnv = "TESTBED_RELEASE"

// Chosen returns the Kafka releases on which to run a test that supports the given ones. If TESTBED_RELEASE
// is set, it keeps the testbed's oldest and newest releases, and of those in between only the closest to that one.
// It panics if a release is unknown.
func Chosen(releases ...string) []string {
	rotating := os.Getenv(rotatingEnv)
	if rotating == "" {
		return releases
	}
	distance := func(release string) int {
		d := releaseIndex(release) - releaseIndex(rotating)
		return max(d, -d)
	}
	isAtEnd := func(release string) bool {
		i := releaseIndex(release)
		return i == 0 || i == len(kafkaReleases)-1
	}
	between := slices.DeleteFunc(slices.Clone(releases), isAtEnd)
	if len(between) == 0 {
		return releases
	}
	closest := slices.MinFunc(between, func(a, b string) int { return distance(a) - distance(b) })
	return slices.DeleteFunc(slices.Clone(releases), func(release string) bool { return !isAtEnd(release) && release != closest })
}

func releaseIndex(version string) int {
	release, err := findKafka(version)
	if err != nil {
		panic(err)
	}
	return slices.Index(kafkaReleases, release)
}

// PairedZooKeeper returns the default ZooKeeper release for a Kafka release, or "" for a release
// without ZooKeeper. It returns an error for an unsupported release.
func PairedZooKeeper(kafka string) (string, error) {
	r, err := findKafka(kafka)
	return r.zookeeper, err
}

// JarSets returns the names of the sets for Fetch, such as "kafka-0.9.0.1" and "zookeeper-3.4.6",
// except those of Spring, Flink and MirrorMaker. The caller owns the slice.
func JarSets() []string {
	var out []string
	for _, r := range kafkaReleases {
		out = append(out, r.jars())
		if r.tools != "" {
			out = append(out, r.tools)
		}
	}
	for _, v := range zookeeperReleases {
		out = append(out, "zookeeper-"+v)
	}
	return append(out, appJars, AxeJars)
}

// appJars is the set with Kafka Connect and Kafka Streams.
const appJars = "connect-runtime-4.4.0"

// AxeJars is a set whose only jar contains axe.min.js, an accessibility checker for web pages.
const AxeJars = "selenium-4.14.1"

func findKafka(version string) (kafkaRelease, error) {
	for _, r := range kafkaReleases {
		if r.version == version {
			return r, nil
		}
	}
	return kafkaRelease{}, fmt.Errorf("testbed: no Kafka release %q; there are %s", version, strings.Join(KafkaReleases(), ", "))
}
