package ottlatest

import (
	"context"
	"crypto/tls"
	"testing"
	"time"
)

// Kafka is a broker or a cluster that is bound to a test. Its methods call t.Fatal on an error, so they must run on the
// test's own goroutine. In a subtest, use kafka.Broker().For(t).
type Kafka struct {
	t      testing.TB
	broker *Broker
}

// Broker returns the same broker with methods that take a context and return errors. It also has the less common calls and
// options.
func (k *Kafka) Broker() *Broker { return k.broker }

// BootstrapServers returns the addresses of all brokers, separated by commas.
func (k *Kafka) BootstrapServers() string { return k.broker.BootstrapServers() }

// Addrs returns the addresses of all brokers as a slice, which is what franz-go, Sarama and kafka-go take.
func (k *Kafka) Addrs() []string { return k.broker.Addrs() }

// TLSConfig returns a new client configuration that trusts the broker, or nil without the [TLS] option.
func (k *Kafka) TLSConfig() *tls.Config { return k.broker.TLSConfig() }

// ClientSettings returns the security settings for a Kafka client.
func (k *Kafka) ClientSettings() ClientSettings { return k.broker.ClientSettings() }

// HTTPURL returns the address of the web console and the HTTP API.
func (k *Kafka) HTTPURL() string { return k.broker.HTTPURL() }

func (k *Kafka) check(err error) {
	k.t.Helper()
	if err != nil {
		k.t.Fatal(err)
	}
}

// Produce writes records, and returns their positions when all in-sync replicas have them.
func (k *Kafka) Produce(topic string, records ...NewRecord) []RecordPosition {
	k.t.Helper()
	positions, err := k.broker.Produce(context.Background(), topic, records...)
	k.check(err)
	return positions
}

// Records returns the committed records that a topic has now.
func (k *Kafka) Records(topic string) []Record {
	k.t.Helper()
	records, err := k.broker.Records(context.Background(), topic, RecordsOptions{})
	k.check(err)
	return records
}

// AwaitRecords waits until a topic has at least this many committed records, and returns all of them.
func (k *Kafka) AwaitRecords(topic string, atLeast int) []Record {
	k.t.Helper()
	records, err := k.broker.Records(context.Background(), topic, RecordsOptions{AtLeast: atLeast})
	k.check(err)
	return records
}

// RecordsWith is like [Kafka.Records], with options.
func (k *Kafka) RecordsWith(topic string, options RecordsOptions) []Record {
	k.t.Helper()
	records, err := k.broker.Records(context.Background(), topic, options)
	k.check(err)
	return records
}

// WaitFor waits until a group or a topic meets a condition.
func (k *Kafka) WaitFor(condition Condition) {
	k.t.Helper()
	k.check(k.broker.WaitFor(context.Background(), condition))
}

// WaitForLag waits until a group's total lag is at most this. At 0, the group has committed every record.
func (k *Kafka) WaitForLag(group string, lag int) {
	k.t.Helper()
	k.check(k.broker.WaitFor(context.Background(), Condition{Group: group, Lag: &lag}))
}

// WaitForMembers waits until a group is stable with exactly this many members.
func (k *Kafka) WaitForMembers(group string, members int) {
	k.t.Helper()
	k.check(k.broker.WaitFor(context.Background(), Condition{Group: group, Members: &members}))
}

// Topics lists the topics, without the internal ones.
func (k *Kafka) Topics() []TopicSummary {
	k.t.Helper()
	topics, err := k.broker.Topics(context.Background(), TopicsOptions{})
	k.check(err)
	return topics
}

// Topic describes a topic.
func (k *Kafka) Topic(name string) TopicDetails {
	k.t.Helper()
	topic, err := k.broker.Topic(context.Background(), name)
	k.check(err)
	return topic
}

// CreateTopic creates a topic, and returns when every partition has a leader.
func (k *Kafka) CreateTopic(name string, partitions int, options ...TopicOption) TopicDetails {
	k.t.Helper()
	topic, err := k.broker.CreateTopic(context.Background(), name, partitions, options...)
	k.check(err)
	return topic
}

// DeleteTopic deletes a topic with its records.
func (k *Kafka) DeleteTopic(name string) {
	k.t.Helper()
	k.check(k.broker.DeleteTopic(context.Background(), name))
}

// TopicConfigs returns all settings of a topic, including the inherited ones.
func (k *Kafka) TopicConfigs(topic string) ConfigEntries {
	k.t.Helper()
	entries, err := k.broker.TopicConfigs(context.Background(), topic)
	k.check(err)
	return entries
}

// SetTopicConfigs changes settings of a topic.
func (k *Kafka) SetTopicConfigs(topic string, changes Settings) {
	k.t.Helper()
	k.check(k.broker.SetTopicConfigs(context.Background(), topic, changes))
}

// BrokerConfigs returns the settings of one broker or of [AllBrokers].
func (k *Kafka) BrokerConfigs(nodeID int) ConfigEntries {
	k.t.Helper()
	entries, err := k.broker.BrokerConfigs(context.Background(), nodeID)
	k.check(err)
	return entries
}

// SetBrokerConfigs changes dynamic settings of one broker or of [AllBrokers].
func (k *Kafka) SetBrokerConfigs(nodeID int, changes Settings) {
	k.t.Helper()
	k.check(k.broker.SetBrokerConfigs(context.Background(), nodeID, changes))
}

// Groups lists the groups.
func (k *Kafka) Groups() []GroupSummary {
	k.t.Helper()
	groups, err := k.broker.Groups(context.Background())
	k.check(err)
	return groups
}

// Group describes a group, with its members and its lag.
func (k *Kafka) Group(id string) GroupDetails {
	k.t.Helper()
	group, err := k.broker.Group(context.Background(), id)
	k.check(err)
	return group
}

// DeleteGroup deletes a group that has no members.
func (k *Kafka) DeleteGroup(id string) {
	k.t.Helper()
	k.check(k.broker.DeleteGroup(context.Background(), id))
}

// SeekGroup changes the committed offsets of a group that has no members.
func (k *Kafka) SeekGroup(id string, options SeekOptions) []GroupPartition {
	k.t.Helper()
	partitions, err := k.broker.SeekGroup(context.Background(), id, options)
	k.check(err)
	return partitions
}

// ExpireMember removes a member from its group, as if its session had timed out.
func (k *Kafka) ExpireMember(group, memberID string) {
	k.t.Helper()
	k.check(k.broker.ExpireMember(context.Background(), group, memberID))
}

// Fault installs a fault, which affects the matching requests of Kafka clients.
func (k *Kafka) Fault(rule FaultRule) *Fault {
	k.t.Helper()
	status, err := k.broker.AddFault(context.Background(), rule)
	k.check(err)
	return &Fault{ID: status.ID, kafka: k}
}

// Faults lists the installed faults with their hits.
func (k *Kafka) Faults() []FaultStatus {
	k.t.Helper()
	faults, err := k.broker.Faults(context.Background())
	k.check(err)
	return faults
}

// VerifyFaults fails the test if an installed fault was never hit.
func (k *Kafka) VerifyFaults() {
	k.t.Helper()
	k.check(k.broker.VerifyFaults(context.Background()))
}

// Advance makes the existing data older, and returns when the retention, compaction and expiry that became due are done.
func (k *Kafka) Advance(duration time.Duration) {
	k.t.Helper()
	k.check(k.broker.Advance(context.Background(), duration))
}

// Snapshot saves the topics, configs, committed records and group offsets.
func (k *Kafka) Snapshot() Snapshot {
	k.t.Helper()
	snapshot, err := k.broker.Snapshot(context.Background())
	k.check(err)
	return snapshot
}

// ExportSnapshot downloads a snapshot, from which [From] starts a copy.
func (k *Kafka) ExportSnapshot(snapshot Snapshot) ExportedSnapshot {
	k.t.Helper()
	exported, err := k.broker.ExportSnapshot(context.Background(), snapshot.ID)
	k.check(err)
	return exported
}

// DeleteSnapshot frees the memory of a snapshot.
func (k *Kafka) DeleteSnapshot(snapshot Snapshot) {
	k.t.Helper()
	k.check(k.broker.DeleteSnapshot(context.Background(), snapshot.ID))
}

// Reset returns to the state at startup. Clients stay connected, and offsets keep increasing.
func (k *Kafka) Reset() {
	k.t.Helper()
	k.check(k.broker.Reset(context.Background(), ResetOptions{}))
}

// ResetWith is like [Kafka.Reset], with options such as the snapshot to return to.
func (k *Kafka) ResetWith(options ResetOptions) {
	k.t.Helper()
	k.check(k.broker.Reset(context.Background(), options))
}

// Events returns the recent events that match, oldest first.
func (k *Kafka) Events(filter EventFilter) []Event {
	k.t.Helper()
	page, err := k.broker.Events(context.Background(), filter)
	k.check(err)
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

// Fault is a fault that [Kafka.Fault] installed. Its methods call t.Fatal on an error.
type Fault struct {
	ID    string
	kafka *Kafka
}

// AwaitHit waits for the first hit. After a timeout, the failure names the request that came closest.
func (f *Fault) AwaitHit() FaultStatus {
	f.kafka.t.Helper()
	status, err := f.kafka.broker.WaitForFault(context.Background(), f.ID, 0)
	f.kafka.check(err)
	return status
}

// Hits returns the number of hits so far, also after the fault has been removed.
func (f *Fault) Hits() int {
	f.kafka.t.Helper()
	status, err := f.kafka.broker.FaultStatus(context.Background(), f.ID)
	f.kafka.check(err)
	return status.Hits
}

// Release lets the requests that are held at this moment continue. The fault stays installed.
func (f *Fault) Release() {
	f.kafka.t.Helper()
	f.kafka.check(f.kafka.broker.ReleaseFault(context.Background(), f.ID))
}

// Remove removes the fault, and lets its held and delayed requests continue.
func (f *Fault) Remove() {
	f.kafka.t.Helper()
	f.kafka.check(f.kafka.broker.RemoveFault(context.Background(), f.ID))
}
