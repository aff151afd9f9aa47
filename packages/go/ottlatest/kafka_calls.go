package ottlatest

import "context"

// These methods differ from those of Broker in their arguments or results. The others are generated.

// Topics lists the topics, without the internal ones.
func (k *Kafka) Topics() []TopicSummary {
	k.t.Helper()
	topics, err := k.broker.Topics(context.Background(), TopicsOptions{})
	k.check(err)
	return topics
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

// SchemaRegistryURL returns the address of the schema registry, or "" if it is off.
func (k *Kafka) SchemaRegistryURL() string { return k.broker.SchemaRegistryURL() }

// Schema describes the latest version of a subject.
func (k *Kafka) Schema(subject string) SchemaDetails {
	k.t.Helper()
	details, err := k.broker.Schema(context.Background(), subject, SchemaOptions{})
	k.check(err)
	return details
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

// SetUser adds a SCRAM user, or changes the password of one.
func (k *Kafka) SetUser(name, password string) {
	k.t.Helper()
	k.check(k.broker.SetUser(context.Background(), name, password, UserOptions{}))
}

// Kerberos returns the settings for a GSSAPI login, or nil without the [Kerberos] option.
func (k *Kafka) Kerberos() *KerberosFiles { return k.broker.Kerberos() }

// OIDCTokenURL returns the URL of the token endpoint, or "" without the [OIDC] option.
func (k *Kafka) OIDCTokenURL() string { return k.broker.OIDCTokenURL() }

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
