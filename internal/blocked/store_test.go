package blocked

import (
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func storeAt(path string) *Store {
	open := func() (*os.File, error) { return os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600) }
	return &Store{Open: open, Log: slog.New(slog.DiscardHandler)}
}

// add counts a request, and returns how many there are.
func add(s *Store, clusterID string) (n int) {
	s.Update(clusterID, func(r *Requests) {
		r.TopicConfigs.Brokers = append(r.TopicConfigs.Brokers, 0)
		n = len(r.TopicConfigs.Brokers)
	})
	return n
}

func TestStoresShareAFile(t *testing.T) {
	// On a fake clock, a busy machine cannot make an update time out.
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), FileName)
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() {
				s := storeAt(path)
				for range 10 {
					add(s, "a")
				}
			})
		}
		wg.Wait()
		s := storeAt(path)
		if own, other := add(s, "a"), add(s, "b"); own != 81 || other != 1 {
			t.Errorf("got %d requests, and %d for another cluster", own, other)
		}
		s.Update("a", func(r *Requests) { *r = Requests{} })
		if got := add(storeAt(path), "b"); got != 2 {
			t.Errorf("got %d requests after the file has shrunk", got)
		}
	})
}

func TestDamagedFile(t *testing.T) {
	const one = `{"a":{"topic_configs":{"brokers":[1]}}}`
	for content, want := range map[string]int{"": 1, "null": 1, "\x00\x00": 1, one[:20]: 1, one + `]}}}`: 2} {
		synctest.Test(t, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), FileName)
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			if first, second := add(storeAt(path), "a"), add(storeAt(path), "a"); first != want || second != want+1 {
				t.Errorf("%q: got %d, and then %d", content, first, second)
			}
		})
	}
}

func TestStoreCountsWhileTheDiskHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), FileName)
		s := storeAt(path)
		add(s, "a")
		open := s.Open
		recovered := make(chan struct{})
		s.Open = func() (*os.File, error) {
			<-recovered
			return open()
		}
		started := time.Now()
		add(s, "a")
		if got := add(s, "a"); got != 3 || time.Since(started) > maxFileWait {
			t.Errorf("got %d requests after %s", got, time.Since(started))
		}
		close(recovered)
		synctest.Wait()
		add(s, "a")
		if got := add(storeAt(path), "a"); got != 5 {
			t.Errorf("another process sees %d requests", got)
		}
	})
}
