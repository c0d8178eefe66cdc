package poll

import (
	"context"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

const (
	sessionTimeoutKeyKRaft     = "broker.session.timeout.ms"
	sessionTimeoutKeyZooKeeper = "zookeeper.session.timeout.ms"
	processRolesKey            = "process.roles"
	leaderRebalanceKey         = "auto.leader.rebalance.enable"
	offsetsRetentionKey        = "offsets.retention.minutes"
	transactionTimeoutKey      = "transaction.max.timeout.ms"
	replicaLagTimeKey          = "replica.lag.time.max.ms"
)

// readBrokerConfigs reads the settings that all brokers usually share from one. What cannot be read stays as it is.
func (r *pollState) readBrokerConfigs(ctx context.Context, n kafka.Node) {
	sessionKey := sessionTimeoutKeyZooKeeper
	if r.Mode == cluster.ModeKRaft {
		sessionKey = sessionTimeoutKeyKRaft
	}
	keys := []string{offsetsRetentionKey, transactionTimeoutKey, replicaLagTimeKey, processRolesKey, leaderRebalanceKey, sessionKey}
	values, err := r.reader.brokers.BrokerConfigs(ctx, n, slices.AppendSeq(keys, maps.Values(cluster.ReplicationFactorKeys))...)
	if err != nil {
		return
	}
	r.ReplicationFactors = map[string]int{}
	for topic, key := range cluster.ReplicationFactorKeys {
		if factor, err := strconv.Atoi(values[key]); err == nil {
			r.ReplicationFactors[topic] = factor
		}
	}
	setDuration(&r.reader.offsetsRetention, values[offsetsRetentionKey], time.Minute)
	setDuration(&r.reader.transactionTimeout, values[transactionTimeoutKey], time.Millisecond)
	setDuration(&r.ReplicaLagTime, values[replicaLagTimeKey], time.Millisecond)
	// In KRaft, controllers are often processes of their own, whose settings cannot be read.
	if r.HasKRaftController() && !strings.Contains(values[processRolesKey], "controller") {
		return
	}
	if on, err := strconv.ParseBool(values[leaderRebalanceKey]); err == nil {
		r.LeaderRebalance = &on
	}
	// ZooKeeper shows at once which brokers are down.
	if r.Mode == cluster.ModeKRaft || r.reader.registry == nil {
		setDuration(&r.reader.sessionTimeout, values[sessionKey], time.Millisecond)
	}
}

// readReplicaLagTimes asks each broker that is on trial for its own limit, because it may have restarted to change it.
func (r *pollState) readReplicaLagTimes(ctx context.Context) {
	// If no broker has reported the setting so far, evenkeel probably lacks the permission.
	if r.ReplicaLagTime == 0 {
		return
	}
	nodes := slices.DeleteFunc(r.answeringWith(func(i kafka.Identity) bool { return i.Configs }), func(n kafka.Node) bool {
		return r.prev.History.Leadership[n.ID].Proof != cluster.OnTrial
	})
	concurrently(nodes, func(_ int, n kafka.Node) error {
		values, err := r.reader.brokers.BrokerConfigs(ctx, n, replicaLagTimeKey)
		b := r.Broker(n.ID)
		// One failed request must not shorten the trial.
		if before := r.prev.Broker(n.ID); before != nil {
			b.ReplicaLagTime = before.ReplicaLagTime
		}
		setDuration(&b.ReplicaLagTime, values[replicaLagTimeKey], time.Millisecond)
		return err
	})
}

// setDuration sets a duration if the text is a positive number.
func setDuration(d *time.Duration, text string, unit time.Duration) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && n > 0 {
		*d = time.Duration(min(n, int64(cluster.Forever/unit))) * unit
	}
}

// offsetsRetention returns how long Kafka keeps the offsets of groups that nobody uses: the default if the
// brokers do not say, and 0 if their release is unknown.
func (r *pollState) offsetsRetention() time.Duration {
	switch {
	case r.reader.offsetsRetention > 0:
		return r.reader.offsetsRetention
	case r.Release == "":
		return 0
	case r.IsOlderThan("2.0"): // KIP-186
		return 24 * time.Hour
	default:
		return 7 * 24 * time.Hour
	}
}

// throttleInterval is how often the rates of each broker are read.
const throttleInterval = 2 * time.Minute

// throttleRates is the last attempt to read the rates of a broker.
type throttleRates struct {
	// rates is nil if the attempt failed.
	rates    cluster.ThrottleRates
	isDenied bool
	tried    time.Time
}

// readThrottleRates reads the rates of all brokers while a topic lists throttled replicas.
func (r *pollState) readThrottleRates(ctx context.Context) {
	metadata, ok := r.Metadata.Get()
	if !ok || !slices.ContainsFunc(metadata.Topics, func(t cluster.Topic) bool { return len(t.ThrottleLists) > 0 }) {
		r.reader.throttleRates = nil
		return
	}
	// Before Kafka 1.1, brokers do not report their dynamic settings.
	nodes := r.answeringWith(func(i kafka.Identity) bool { return i.Configs && !cluster.OlderRelease(i.Release, "1.1") })
	attempts := make([]throttleRates, len(nodes))
	concurrently(nodes, func(i int, n kafka.Node) error {
		attempts[i] = r.reader.throttleRates[n.ID]
		if r.Started.Sub(attempts[i].tried) < throttleInterval || ctx.Err() != nil {
			return nil
		}
		attempts[i] = throttleRates{tried: r.Started}
		values, err := r.reader.brokers.BrokerConfigs(ctx, n, cluster.LeaderSide.RateKey(), cluster.FollowerSide.RateKey())
		attempts[i].isDenied = kafka.IsUnauthorized(err)
		if err == nil {
			attempts[i].rates = parseThrottleRates(values)
		}
		return err
	})
	r.reader.throttleRates = make(map[int32]throttleRates, len(nodes))
	r.ThrottleRates = make(map[int32]cluster.ThrottleRates, len(nodes))
	for i, n := range nodes {
		r.reader.throttleRates[n.ID] = attempts[i]
		r.ThrottleRatesDenied = r.ThrottleRatesDenied || attempts[i].isDenied
		if attempts[i].rates != nil {
			r.ThrottleRates[n.ID] = attempts[i].rates
		}
	}
}

func parseThrottleRates(values map[string]string) cluster.ThrottleRates {
	rates := cluster.ThrottleRates{}
	for _, side := range cluster.ThrottleSides {
		text, isSet := values[side.RateKey()]
		// The largest number is Kafka's default, which means no limit.
		if rate, _ := strconv.ParseInt(text, 10, 64); isSet && rate != math.MaxInt64 {
			rates[side] = rate
		}
	}
	return rates
}
