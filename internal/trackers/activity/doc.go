// Package activity remembers from poll to poll what a single snapshot does not show about brokers and partitions: events
// and their [Counters], and the brokers that a cluster should have ([KnownBrokers]).
package activity
