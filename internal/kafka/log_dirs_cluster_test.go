//go:build cluster && verify

package kafka

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsClients_LogDirs compares the sizes that a broker with two disks reports with its files, while retention
// deletes segments.
func TestCollectorsClients_LogDirs(t *testing.T) {
	for _, release := range testbed.Chosen("1.1.1", "3.9.2", "4.4.0") {
		t.Run(release, func(t *testing.T) {
			c := testbed.StartT(t, testbed.Spec{Kafka: release, Brokers: 1, LogDirs: 2, OneJVM: release < "4", Properties: map[string]string{
				"log.retention.check.interval.ms": "500", "log.initial.task.delay.ms": "500", "log.segment.delete.delay.ms": "100",
			}})
			ctx := testContext(t)
			settings := map[string]string{"retention.ms": "5000", "segment.bytes": "1048576", "segment.ms": "1000"}
			if err := c.CreateTopicWith(ctx, "orders", [][]int32{{0}, {0}, {0}, {0}}, settings); err != nil {
				t.Fatal(err)
			}
			producer, err := c.StartProducer(ctx, "orders", 2000)
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := producer.Stop(ctx); err != nil {
					t.Error(err)
				}
			}()
			client := NewClient(Options{})
			t.Cleanup(client.Close)
			node := Node{Addr: c.Bootstrap()[0]}
			equal := 0
			for range 100 {
				before := logFiles(t, c.Broker(0).LogDirs())
				dirs, err := client.LogDirs(ctx, node)
				if err != nil {
					t.Fatal(err)
				}
				after := logFiles(t, c.Broker(0).LogDirs())
				if len(dirs) != 2 {
					t.Fatalf("got %+v, want two directories", dirs)
				}
				for i, d := range dirs {
					if got := d.Logs["orders"].Bytes; between(got, before[i], after[i]) {
						equal++
					} else {
						t.Logf("%s has %d bytes, and files of %d to %d", d.Path, got, before[i], after[i])
					}
					checkCapacity(t, release, &d)
				}
				time.Sleep(100 * time.Millisecond)
			}
			// A segment may be deleted or written between two of the three readings.
			if equal < 150 {
				t.Errorf("%d of 200 sizes were those of the files", equal)
			}
		})
	}
}

func checkCapacity(t *testing.T, release string, d *cluster.LogDir) {
	t.Helper()
	if reported := release >= "3.3"; reported != (d.Usable > 0 && d.Usable < d.Total) {
		t.Errorf("%s: %d of %d bytes are free", d.Path, d.Usable, d.Total)
	}
}

func between(n, a, b int64) bool { return n >= min(a, b) && n <= max(a, b) }

// logFiles returns the size of the live segments of the topic orders in each directory.
func logFiles(t *testing.T, dirs []string) (sizes []int64) {
	t.Helper()
	for _, dir := range dirs {
		size := int64(0)
		partitions, err := filepath.Glob(filepath.Join(dir, "orders-*"))
		if err != nil {
			t.Fatal(err)
		}
		for _, partition := range partitions {
			err := filepath.WalkDir(partition, func(path string, file fs.DirEntry, err error) error {
				if err != nil || !strings.HasSuffix(path, ".log") {
					return nil //nolint:nilerr // deleted meanwhile
				}
				info, err := file.Info()
				if err == nil {
					size += info.Size()
				}
				return nil
			})
			if err != nil {
				t.Fatal(fmt.Errorf("%s: %w", partition, err))
			}
		}
		sizes = append(sizes, size)
	}
	return sizes
}
