//go:build cluster && verify

package acceptance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

func (r *runbookReader) isKRaft() bool { return r.ZooKeeperConnect() == "" }

// createTopic creates a topic with one partition for the rest of the scene, and makes it the value of TOPIC.
func (r *runbookReader) createTopic(name string, replicas ...int32) {
	r.t.Helper()
	must(r.t, r.CreateTopic(r.t.Context(), name, [][]int32{replicas}))
	r.values["TOPIC"] = name
	r.values["PARTITION"] = 0
	r.t.Cleanup(func() {
		// After a failure, a broker may be down, and the deletion would wait for it.
		if !slices.ContainsFunc(r.Brokers(), func(s *testbed.Server) bool { return !s.Running() }) {
			must(r.t, r.DeleteTopic(context.Background(), name))
		}
	})
}

// connect returns clients that are closed at the end of the scene.
func (r *runbookReader) connect() (sarama.Client, sarama.ClusterAdmin) {
	r.t.Helper()
	conf := sarama.NewConfig()
	conf.Version = sarama.V2_8_0_0
	client, err := sarama.NewClient(r.Bootstrap(), conf)
	must(r.t, err)
	r.t.Cleanup(func() { _ = client.Close() })
	admin, err := sarama.NewClusterAdminFromClient(client)
	must(r.t, err)
	return client, admin
}

// await waits until a value is printed like the wanted one.
func (r *runbookReader) await(what string, want any, get func() (any, error)) {
	r.t.Helper()
	waitFor(r.t, what, 10*time.Second, func() error {
		got, err := get()
		if err == nil && fmt.Sprint(got) != fmt.Sprint(want) {
			return fmt.Errorf("got %v, want %v", got, want)
		}
		return err
	})
	r.t.Logf("%s: %v", what, want)
}

func (r *runbookReader) awaitSetting(kind sarama.ConfigResourceType, name, key, want string) {
	r.t.Helper()
	_, admin := r.connect()
	r.await(key+" of "+name, want, func() (any, error) {
		resources := []*sarama.ConfigResource{{Type: kind, Name: name, ConfigNames: []string{key}}}
		results, err := admin.DescribeConfigs(resources, sarama.DescribeConfigsOptions{})
		if err != nil {
			return nil, err
		}
		if len(results[0].Configs) == 0 {
			return nil, fmt.Errorf("got %+v", results[0])
		}
		return results[0].Configs[0].Value, nil
	})
}

// awaitPartition waits for a state such as "leader 0, replicas [0 1], ISR [0]". The ISR is sorted.
func (r *runbookReader) awaitPartition(topic, want string) {
	r.t.Helper()
	r.await("the partition of "+topic, want, func() (any, error) {
		partitions, err := r.Partitions(r.t.Context(), topic)
		if err != nil {
			return nil, err
		}
		p := partitions[0]
		slices.Sort(p.ISR)
		return fmt.Sprintf("leader %d, replicas %v, ISR %v", p.Leader, p.Replicas, p.ISR), nil
	})
}

// awaitRejecting waits until exactly the wanted topics, in the order of their names, reject a producer.
func (r *runbookReader) awaitRejecting(when string, topics []string, want ...string) {
	r.t.Helper()
	r.await(when+", these topics reject acks=all", want, func() (any, error) {
		failed, err := r.TryProduce(r.t.Context(), topics)
		for topic, reason := range failed {
			if !errors.Is(reason, sarama.ErrNotEnoughReplicas) {
				return nil, fmt.Errorf("topic %s: %w", topic, reason)
			}
		}
		return slices.Sorted(maps.Keys(failed)), err
	})
}

// awaitStableOffset waits until consumers with read_committed can read up to an offset.
func (r *runbookReader) awaitStableOffset(topic string, want int) {
	r.t.Helper()
	client, _ := r.connect()
	request := &sarama.OffsetRequest{Version: 2, IsolationLevel: sarama.ReadCommitted}
	request.AddBlock(topic, 0, sarama.OffsetNewest, 1)
	r.await("the last stable offset of "+topic, want, func() (any, error) {
		leader, err := client.Leader(topic, 0)
		if err != nil {
			return nil, err
		}
		response, err := leader.GetAvailableOffsets(request)
		if err != nil {
			return nil, err
		}
		return response.GetBlock(topic, 0).Offset, nil
	})
}

// firstSegment returns the index of the broker's disk that has a topic, and the path of its first segment there.
func (r *runbookReader) firstSegment(broker int, topic string) (disk int, path string) {
	r.t.Helper()
	for i, dir := range r.Broker(broker).LogDirs() {
		segments, err := filepath.Glob(filepath.Join(dir, topic+"-0", "*.log"))
		must(r.t, err)
		if len(segments) > 0 {
			return i, segments[0]
		}
	}
	r.t.Fatalf("broker %d has no segment of %s", broker, topic)
	return 0, ""
}
