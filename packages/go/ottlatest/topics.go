package ottlatest

import (
	"context"
	"encoding/json"
)

// A TopicOption configures [Topic] or [Broker.CreateTopic].
type TopicOption func(*topicOptions)

type topicOptions struct {
	Name       string
	Partitions int
	Replicas   int
	Configs    Settings
	Records    []NewRecord
	Encoding   ProduceOptions
}

func (o topicOptions) MarshalJSON() ([]byte, error) {
	fields := map[string]any{}
	if len(o.Records) > 0 {
		fields = o.Encoding.fields()
		fields["records"] = o.Encoding.recordsJSON(o.Records)
	}
	fields["name"] = o.Name
	if o.Partitions != 0 {
		fields["partitions"] = o.Partitions
	}
	if o.Replicas != 0 {
		fields["replicas"] = o.Replicas
	}
	if len(o.Configs) > 0 {
		fields["configs"] = o.Configs
	}
	return json.Marshal(fields)
}

func applyTopicOptions(name string, partitions int, options []TopicOption) topicOptions {
	applied := topicOptions{Name: name, Partitions: partitions, Configs: Settings{}}
	for _, option := range options {
		option(&applied)
	}
	return applied
}

// Replicas sets the replication factor, which defaults to the broker's default.replication.factor.
func Replicas(count int) TopicOption { return func(o *topicOptions) { o.Replicas = count } }

// TopicConfig sets a topic setting, such as cleanup.policy. [Settings] lists the types that the value can have.
func TopicConfig(name string, value any) TopicOption {
	return func(o *topicOptions) { o.Configs[name] = value }
}

// Seed writes records to the new topic. Reset restores those of a topic that was created at startup.
func Seed(records ...NewRecord) TopicOption {
	return func(o *topicOptions) { o.Records = append(o.Records, records...) }
}

// SeedWith is like [Seed], with options that apply to all of the topic's seed records. A topic that is created at startup
// refuses Compression and Spread.
func SeedWith(options ProduceOptions, records ...NewRecord) TopicOption {
	return func(o *topicOptions) { o.Records, o.Encoding = append(o.Records, records...), options }
}

// CreateTopic creates a topic, and returns when every partition has a leader. With 0 partitions, the broker's
// num.partitions applies.
func (b *Broker) CreateTopic(ctx context.Context, name string, partitions int, options ...TopicOption) (TopicDetails, error) {
	topic := applyTopicOptions(name, partitions, options)
	seed := topic.Records
	topic.Records = nil
	details, err := fetch[TopicDetails](ctx, b, post("topics").withBody(topic))
	if err != nil || len(seed) == 0 {
		return details, err
	}
	if _, err := b.ProduceWith(ctx, name, topic.Encoding, seed...); err != nil {
		return details, err
	}
	return b.Topic(ctx, name)
}

// AddPartitions adds this many partitions, and returns when each has a leader. A key may afterwards go to another partition.
func (b *Broker) AddPartitions(ctx context.Context, topic string, count int) (TopicDetails, error) {
	return fetch[TopicDetails](ctx, b, post("topics", topic, "partitions").withBody(map[string]int{"count": count}))
}

// IncreasePartitionsTo adds partitions until the topic has this many, and returns when each has a leader.
func (b *Broker) IncreasePartitionsTo(ctx context.Context, topic string, total int) (TopicDetails, error) {
	return fetch[TopicDetails](ctx, b, post("topics", topic, "partitions").withBody(map[string]int{"total": total}))
}
