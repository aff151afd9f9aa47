package main

import (
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func readFranz(r reader) {
	options := []kgo.Opt{kgo.SeedBrokers(r.address), kgo.ClientID(clientID), kgo.FetchMaxWait(loopWait)}
	if r.way != "fetch" {
		options = append(options, kgo.ConsumeTopics(r.topic))
	}
	if r.way == "group" {
		options = append(options, kgo.ConsumerGroup(r.topic), kgo.HeartbeatInterval(interval), kgo.AutoCommitInterval(interval))
	}
	client, err := kgo.NewClient(options...)
	r.check(err)
	if r.way == "fetch" {
		fetchFranz(r, client)
	}
	for {
		fetches := client.PollFetches(ctx)
		r.check(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { r.print(record.Value) })
	}
}

func fetchFranz(r reader, client *kgo.Client) {
	lookup := kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &r.topic}}}
	metadata, err := lookup.RequestWith(ctx, client)
	r.check(err)
	topic := metadata.Topics[0]
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.PartitionMaxBytes = maxBytes
	for ; ; partition.FetchOffset++ {
		request := kmsg.NewFetchRequest()
		request.MinBytes, request.MaxWaitMillis = 1, int32(singleWait.Milliseconds())
		request.Topics = []kmsg.FetchRequestTopic{{TopicID: topic.TopicID, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
		response, err := request.RequestWith(ctx, client.Broker(int(topic.Partitions[0].Leader)))
		r.check(err)
		var batch kmsg.RecordBatch
		r.check(batch.ReadFrom(response.Topics[0].Partitions[0].RecordBatches))
		var record kmsg.Record
		r.check(record.ReadFrom(batch.Records))
		r.print(record.Value)
	}
}
