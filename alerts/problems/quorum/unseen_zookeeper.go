package quorum

import (
	"fmt"

	"github.com/evenkeel/evenkeel/alerts/problems/detect"
	"github.com/evenkeel/evenkeel/alerts/problems/explain"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// checkZooKeeperAccess warns while a broker is not answering a request that needs a ZooKeeper that evenkeel cannot see.
func checkZooKeeperAccess(d *detect.Detector) {
	u := d.Snapshot.UnseenZooKeeper
	if !u.MayBeDown(d.Snapshot.Finished) {
		return
	}
	d.Add(cluster.Problem{
		Text: "ZooKeeper may be down",
		Reason: fmt.Sprintf("a request for topic configs, which brokers read from ZooKeeper, has not been answered by %s since %s",
			cluster.BrokerNames(u.Configs.Unanswered).Brokers(), humanize.InUTC(u.Configs.Since)),
		Effects: []cluster.Effect{{Text: "without ZooKeeper, Kafka cannot elect leaders or change topics, and its leaders and ISRs are out of date"}},
		Advice: advice.Join(
			advice.Do("check ZooKeeper", "Check that a majority of the servers in the brokers' zookeeper.connect are running, and that the brokers can reach them."),
			explain.KeepZooKeeperData,
			explain.KeepAllBrokers,
		),
	})
}
