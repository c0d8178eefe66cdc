package cluster

// OtherCluster is where all bootstrap addresses lead while evenkeel is still watching the former cluster, as after a
// DNS switch. It is immutable.
type OtherCluster struct {
	ID string
	// Address is one of the bootstrap addresses.
	Address string
	// IsPinnedByZooKeeper is true if evenkeel cannot follow, because it finds its brokers in ZooKeeper.
	IsPinnedByZooKeeper bool
}
