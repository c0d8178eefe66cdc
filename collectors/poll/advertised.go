package poll

import (
	"context"
	"fmt"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// findMisadvertised looks for registered brokers that do not respond at the bootstrap addresses that no broker
// advertises. A broker only describes its own settings, which shows who answers.
func (r *pollState) findMisadvertised(ctx context.Context) {
	var searches []kafka.Node
	for i := range r.Brokers {
		b := &r.Brokers[i]
		if b.IsDown() || !b.Probe.LeadsNowhere() {
			continue
		}
		if len(r.Brokers) == 1 {
			b.AnswersAt = r.UnadvertisedAddress
			return
		}
		for _, n := range r.reader.bootstrapAddresses() {
			if len(searches) < maxSearches && !r.isAdvertised(n.Addr) && !slices.Contains(r.reader.deadAddresses, n) {
				searches = append(searches, kafka.Node{ID: b.ID, Addr: n.Addr})
			}
		}
	}
	ctx, cancel := withShare(ctx, maxMetadataBrokers)
	defer cancel()
	settings := make([]map[string]string, len(searches))
	concurrently(searches, func(i int, n kafka.Node) (err error) {
		settings[i], err = r.reader.brokers.BrokerConfigs(ctx, n, brokerIDKey)
		return err
	})
	for i, n := range searches {
		if settings[i][brokerIDKey] == fmt.Sprint(n.ID) {
			r.Broker(n.ID).AnswersAt = n.Addr
			r.UnadvertisedAddress = n.Addr
		}
	}
}

const (
	brokerIDKey = "broker.id"
	// maxSearches limits these requests in a poll.
	maxSearches = 9
)

func (r *pollState) isAdvertised(address string) bool {
	return slices.ContainsFunc(r.Brokers, func(b cluster.Broker) bool { return b.Address == address })
}
