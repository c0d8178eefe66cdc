package cluster

// Change is what has happened to a topic or group. The API returns it, so the values must not change.
type Change string

// The changes. ChangeDefault is about all topics that inherit a config from the brokers, so its event lists none.
const (
	ChangeCreated    Change = "created"
	ChangeDeleted    Change = "deleted"
	ChangePartitions Change = "partitions"
	ChangeConfig     Change = "config"
	ChangeDefault    Change = "broker_default"
	ChangeMembers    Change = "members"
)

// FromZooKeeper is the source of topic configs that no broker has reported.
const FromZooKeeper = -1

// ConfigValues are the configs of a topic as they were read. They are immutable, and topics may share them.
type ConfigValues struct {
	// Source is the ID of the broker that has reported them, or FromZooKeeper.
	Source int32
	Values map[string]ConfigValue
}

// ConfigValue is the value of a topic config.
type ConfigValue struct {
	// Text is empty for an inherited value from ZooKeeper, which does not have the brokers' defaults.
	Text string
	// IsInherited is true if the topic does not override the broker's default.
	IsInherited bool
}
