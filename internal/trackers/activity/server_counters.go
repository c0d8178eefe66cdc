package activity

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// sampleSpacing keeps the length of a streak independent of the poll interval. It is just under a minute, because
	// polls do not all take equally long.
	sampleSpacing = 55 * time.Second
	// slowFsync is the default of ZooKeeper's fsync.warningthresholdms.
	slowFsync = time.Second
	// fsyncExpiry is how long slow syncs count if the server syncs nothing afterwards. Kafka rarely writes to ZooKeeper.
	fsyncExpiry = 15 * time.Minute
	// rejectionExpiry is how long a client may wait between its attempts to connect.
	rejectionExpiry = 5 * time.Minute
)

// sampler returns a streak with the present counters of a server. It returns false if the server has not reported them.
type sampler func(last cluster.CounterStreak, server *cluster.Server, now time.Time) (cluster.CounterStreak, bool)

// followStreaks samples each ZooKeeper server that is due. A server that does not report the counters keeps its streak.
func followStreaks(before map[string]cluster.CounterStreak, next *cluster.Observed, sample sampler) map[string]cluster.CounterStreak {
	if next.Ensemble == nil {
		return nil
	}
	streaks := map[string]cluster.CounterStreak{}
	for i := range next.Ensemble.Servers {
		server := &next.Ensemble.Servers[i]
		last, isFollowed := before[server.Name]
		sampled, isReported := sample(last, server, next.Finished)
		isDue := next.Finished.Sub(last.At).Abs() >= sampleSpacing
		switch {
		case isReported && !isFollowed:
			// What the server has counted before the first sample may be months old.
			streaks[server.Name] = cluster.CounterStreak{At: sampled.At, Count: sampled.Count, Millis: sampled.Millis}
		case isReported && isDue:
			streaks[server.Name] = sampled
		case isFollowed:
			streaks[server.Name] = last
		}
	}
	return streaks
}

// sampleFsyncs extends the streak if the syncs since the last sample were slow on average, and ends it if they were fast.
func sampleFsyncs(last cluster.CounterStreak, server *cluster.Server, now time.Time) (cluster.CounterStreak, bool) {
	next := cluster.CounterStreak{At: now, Count: server.Stats[cluster.StatFsyncs], Millis: server.Stats[cluster.StatFsyncMillis]}
	syncs, millis := growth(last, next)
	if syncs == 0 {
		return keepStreak(last, next, fsyncExpiry), server.HasFsyncStats()
	}
	next.Mean = time.Duration(millis / syncs * float64(time.Millisecond))
	if next.Mean >= slowFsync {
		next.Bad = last.Bad + 1
		next.LastBad = now
	}
	return next, server.HasFsyncStats()
}

// sampleRejections extends the streak if the server has rejected a connection since the last sample.
func sampleRejections(last cluster.CounterStreak, server *cluster.Server, now time.Time) (cluster.CounterStreak, bool) {
	count, isReported := server.Stats[cluster.StatRejections]
	next := cluster.CounterStreak{At: now, Count: count}
	rejections, _ := growth(last, next)
	if rejections == 0 {
		return keepStreak(last, next, rejectionExpiry), isReported
	}
	next.Bad = last.Bad + 1
	next.LastBad = now
	return next, isReported
}

// growth returns what a server has counted between two samples. A restart or the srst command resets its counters.
func growth(last, next cluster.CounterStreak) (count, millis float64) {
	if next.Count < last.Count || next.Millis < last.Millis {
		return next.Count, next.Millis
	}
	return next.Count - last.Count, next.Millis - last.Millis
}

// keepStreak continues a streak with a sample in which nothing has happened, unless the streak has expired.
func keepStreak(last, next cluster.CounterStreak, expiry time.Duration) cluster.CounterStreak {
	if next.At.Sub(last.LastBad).Abs() < expiry {
		next.Bad = last.Bad
		next.LastBad = last.LastBad
		next.Mean = last.Mean
	}
	return next
}
