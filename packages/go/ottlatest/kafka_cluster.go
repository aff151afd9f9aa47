package ottlatest

import "context"

// Events returns the recent events that match, oldest first. It fails the test if none matches but some may be missing.
func (k *Kafka) Events(filter EventFilter) []Event {
	k.t.Helper()
	page, err := k.broker.Events(context.Background(), filter)
	k.check(err)
	if len(page.Events) == 0 && len(page.Unreachable) > 0 {
		k.check(newError(CodeUnreachable, nil, "No event matches, but broker %d did not respond. Start it first.", page.Unreachable[0]))
	}
	if len(page.Events) == 0 && page.Dropped {
		k.check(newError(CodeLimitExceeded, nil, "No event matches, but a broker no longer has its older events. Narrow the search with Kinds or Since."))
	}
	return page.Events
}

// Clients lists the Kafka clients that are connected to any broker.
func (k *Kafka) Clients() []ConnectedClient {
	k.t.Helper()
	list, err := k.broker.Clients(context.Background())
	k.check(err)
	return list.Clients
}

// Cluster describes the brokers and the controllers.
func (k *Kafka) Cluster() ClusterStatus {
	k.t.Helper()
	status, err := k.broker.Cluster(context.Background())
	k.check(err)
	return status
}

// Partitions returns the leader and the ISR of every partition.
func (k *Kafka) Partitions() []PartitionState {
	k.t.Helper()
	partitions, err := k.broker.Partitions(context.Background())
	k.check(err)
	return partitions
}

// LeaderOf returns the ID of a partition's leader. After a kill, a pause or an isolation, it waits for the new one.
func (k *Kafka) LeaderOf(topic string, partition int) int {
	k.t.Helper()
	leader, err := k.broker.LeaderOf(context.Background(), topic, partition)
	k.check(err)
	return leader
}

// Kill ends a broker of a cluster as kill -9 would. It stays down until it is restarted.
func (k *Kafka) Kill(nodeID int) {
	k.t.Helper()
	k.check(k.broker.Kill(context.Background(), nodeID))
}

// Restart starts a broker of a cluster again with its data. A running broker is stopped first.
func (k *Kafka) Restart(nodeID int) {
	k.t.Helper()
	k.check(k.broker.Restart(context.Background(), nodeID))
}

// Pause freezes a broker of a cluster until it is healed.
func (k *Kafka) Pause(nodeID int) {
	k.t.Helper()
	k.check(k.broker.Pause(context.Background(), nodeID))
}

// Isolate cuts a broker of a cluster off from the other brokers and from clients, until it is healed.
func (k *Kafka) Isolate(nodeID int) {
	k.t.Helper()
	k.check(k.broker.Isolate(context.Background(), nodeID))
}

// Heal ends a pause or an isolation.
func (k *Kafka) Heal(nodeID int) {
	k.t.Helper()
	k.check(k.broker.Heal(context.Background(), nodeID))
}
