// The commands of programs.ts, with sarama pinned to 0.10.2, the first release for which it has consumer groups.
package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	brokers, args := strings.Split(os.Args[1], ","), os.Args[3:]
	config := sarama.NewConfig()
	config.Version = sarama.V0_10_2_0
	config.ClientID = "old"
	if password, ok := os.LookupEnv("ALICE_PASSWORD"); ok {
		config.Net.SASL.Enable, config.Net.SASL.User, config.Net.SASL.Password = true, "alice", password
		config.Net.SASL.Version = sarama.SASLHandshakeV0
		config.ApiVersionsRequest = false
	}
	switch os.Args[2] {
	case "produce":
		produce(brokers, config, args[0], strings.Split(args[1], ","), must(strconv.Atoi(args[2])))
	case "consume":
		consume(brokers, config, args[0], args[1], must(strconv.Atoi(args[2])))
	default:
		admin(brokers, config, args[0], args[1])
	}
}

func produce(brokers []string, config *sarama.Config, topic string, codecs []string, count int) {
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	for _, codec := range codecs {
		check(config.Producer.Compression.UnmarshalText([]byte(codec)))
		producer := must(sarama.NewSyncProducer(brokers, config))
		var messages []*sarama.ProducerMessage
		for index := range count {
			key := fmt.Sprintf("%s-%d", codec, index)
			value := sarama.StringEncoder(strings.Repeat(key, 20))
			messages = append(messages, &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(key), Value: value})
		}
		check(producer.SendMessages(messages))
		check(producer.Close())
	}
}

type printer struct {
	left atomic.Int64
	done func()
}

func (*printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (p *printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		value := string(message.Value)
		if message.Value == nil {
			value = "null"
		}
		fmt.Println(message.Partition, message.Offset, string(message.Key), value)
		session.MarkMessage(message, "")
		if p.left.Add(-1) == 0 {
			p.done()
		}
	}
	return nil
}

func consume(brokers []string, config *sarama.Config, topic, group string, count int) {
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.MaxWaitTime = 100 * time.Millisecond
	consumer := must(sarama.NewConsumerGroup(brokers, group, config))
	ctx, cancel := context.WithCancel(context.Background())
	handler := &printer{done: cancel}
	handler.left.Store(int64(count))
	for ctx.Err() == nil {
		check(consumer.Consume(ctx, []string{topic}, handler))
	}
	check(consumer.Close())
}

func admin(brokers []string, config *sarama.Config, topic, group string) {
	client := must(sarama.NewClient(brokers, config))
	cluster := must(sarama.NewClusterAdminFromClient(client))
	fmt.Println("partitions", len(must(cluster.DescribeTopics([]string{topic}))[0].Partitions))
	fmt.Println("end", must(client.GetOffset(topic, 0, sarama.OffsetNewest)))
	fmt.Println("committed", must(cluster.ListConsumerGroupOffsets(group, nil)).GetBlock(topic, 0).Offset)
	fmt.Println("first", must(client.GetOffset(topic, 0, sarama.OffsetOldest)))
	fmt.Println("groups", strings.Join(slices.Sorted(maps.Keys(must(cluster.ListConsumerGroups()))), ","))
	fmt.Println("state", must(cluster.DescribeConsumerGroups([]string{group}))[0].State)
	check(cluster.CreateTopic("created", &sarama.TopicDetail{NumPartitions: 2, ReplicationFactor: 1}, false))
	check(cluster.DeleteTopic("doomed"))
}
