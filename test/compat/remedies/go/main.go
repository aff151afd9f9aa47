// Takes a risk with a Go library, and then applies a remedy. remedies.test.ts describes the arguments.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	library, address, kind, remedy = os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	keys                           = os.Args[5:]
	ctx                            = context.Background()
)

func main() {
	switch library {
	case "sarama":
		runSarama()
	case "franz-go":
		runFranz()
	case "kafka-go":
		runKafkaGo(kafka.DefaultClientID)
	case "renamed-kafka-go":
		runKafkaGo("billing")
	}
}

func says(words string) bool { return strings.Contains(remedy, words) }

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func received(value []byte) {
	fmt.Println(string(value))
	if string(value) == "end" {
		os.Exit(0)
	}
}

func runSarama() {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Producer.Idempotent = says("Producer.Idempotent to true")
	if says("Producer.RequiredAcks to WaitForAll") {
		config.Producer.RequiredAcks = sarama.WaitForAll
	}
	if says("Net.MaxOpenRequests to 1") {
		config.Net.MaxOpenRequests = 1
	}
	if says("Consumer.IsolationLevel to ReadCommitted") {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	if len(keys) == 0 {
		// With this version, sarama sends the same version of Fetch as kafka-go.
		config.Version = sarama.V2_1_0_0
		consumer, err := sarama.NewConsumer([]string{address}, config)
		check(err)
		partition, err := consumer.ConsumePartition("orders", 0, sarama.OffsetOldest)
		check(err)
		for message := range partition.Messages() {
			received(message.Value)
		}
	}
	producer, err := sarama.NewSyncProducer([]string{address}, config)
	check(err)
	for _, key := range keys {
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: "orders", Key: sarama.StringEncoder(key)})
		check(err)
	}
}

func runFranz() {
	options := []kgo.Opt{kgo.SeedBrokers(address), kgo.RequiredAcks(kgo.LeaderAck())}
	if !says("Remove kgo.DisableIdempotentWrite()") {
		options = append(options, kgo.DisableIdempotentWrite())
	}
	if says("kgo.RequiredAcks(kgo.AllISRAcks())") {
		options = append(options, kgo.RequiredAcks(kgo.AllISRAcks()))
	}
	if says("kgo.FetchIsolationLevel(kgo.ReadCommitted())") {
		options = append(options, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if len(keys) == 0 {
		options = append(options, kgo.ConsumeTopics("orders"))
	}
	client, err := kgo.NewClient(options...)
	check(err)
	for len(keys) == 0 {
		client.PollFetches(ctx).EachRecord(func(record *kgo.Record) { received(record.Value) })
	}
	for _, key := range keys {
		check(client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Key: []byte(key)}).FirstErr())
	}
}

func runKafkaGo(clientID string) {
	if len(keys) == 0 {
		config := kafka.ReaderConfig{Brokers: []string{address}, Topic: "orders", Dialer: &kafka.Dialer{ClientID: clientID}}
		if says("ReadCommitted") {
			config.IsolationLevel = kafka.ReadCommitted
		}
		reader := kafka.NewReader(config)
		for {
			message, err := reader.ReadMessage(ctx)
			check(err)
			received(message.Value)
		}
	}
	writer := kafka.Writer{Addr: kafka.TCP(address), Topic: "orders", BatchSize: 1, RequiredAcks: kafka.RequireOne}
	writer.Transport = &kafka.Transport{ClientID: clientID}
	if kind == "partitioners-disagree" {
		writer.Balancer = &kafka.Hash{}
	}
	if says("RequiredAcks to RequireAll") {
		writer.RequiredAcks = kafka.RequireAll
	}
	if says("Balancer to Murmur2Balancer") {
		writer.Balancer = kafka.Murmur2Balancer{}
	}
	for _, key := range keys {
		check(writer.WriteMessages(ctx, kafka.Message{Key: []byte(key)}))
	}
}
