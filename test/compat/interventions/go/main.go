// The consumers of kafka-go, sarama and franz-go. ../libraries.ts describes the arguments and the output.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	ctx        = context.Background()
	oldOffsets = []int64{2, 0}
)

type consumer struct {
	address, topic, when string
	inGroup, isLatest    bool
	partitions           int
}

func (c consumer) print(value []byte) { fmt.Printf("%s %s\n", c.topic, value) }

func (c consumer) failed(err error) bool {
	if err != nil {
		c.print([]byte("error: " + err.Error()))
		time.Sleep(100 * time.Millisecond)
	}
	return err != nil
}

// start chooses among a library's names for the two ends of a log, and the old position.
func (c consumer) start(partition int, earliest, latest int64) int64 {
	if !c.inGroup && c.when == "afterwards" {
		return oldOffsets[partition%2]
	}
	if c.isLatest {
		return latest
	}
	return earliest
}

func readFranz(c consumer) {
	reset := kgo.NewOffset().AtStart()
	if c.isLatest {
		reset = reset.AtEnd()
	}
	options := []kgo.Opt{kgo.SeedBrokers(c.address), kgo.ClientID(c.when), kgo.ConsumeResetOffset(reset)}
	if c.inGroup {
		options = append(options, kgo.ConsumeTopics(c.topic), kgo.ConsumerGroup(c.topic))
	} else {
		offsets := map[int32]kgo.Offset{}
		for partition := range int32(c.partitions) {
			offsets[partition] = kgo.NewOffset().At(c.start(int(partition), -2, -1))
		}
		options = append(options, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{c.topic: offsets}))
	}
	client, err := kgo.NewClient(options...)
	for !c.failed(err) {
		fetches := client.PollFetches(ctx)
		fetches.EachRecord(func(record *kgo.Record) { c.print(record.Value) })
		c.failed(fetches.Err())
	}
}

func readKafkaGo(c consumer) {
	read := func(reader *kafka.Reader) {
		for {
			if message, err := reader.ReadMessage(ctx); !c.failed(err) {
				c.print(message.Value)
			}
		}
	}
	config := kafka.ReaderConfig{Brokers: []string{c.address}, Topic: c.topic, Dialer: &kafka.Dialer{ClientID: c.when}}
	if c.inGroup {
		config.GroupID, config.StartOffset = c.topic, c.start(0, kafka.FirstOffset, kafka.LastOffset)
		read(kafka.NewReader(config))
	}
	for config.Partition = 0; config.Partition < c.partitions; config.Partition++ {
		reader := kafka.NewReader(config)
		c.failed(reader.SetOffset(c.start(config.Partition, kafka.FirstOffset, kafka.LastOffset)))
		go read(reader)
	}
}

func (consumer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (consumer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c consumer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		c.print(message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}

func readSarama(c consumer) {
	config := sarama.NewConfig()
	config.ClientID = c.when
	config.Consumer.Return.Errors = true
	if c.inGroup {
		config.Consumer.Offsets.Initial = c.start(0, sarama.OffsetOldest, sarama.OffsetNewest)
		group, err := sarama.NewConsumerGroup([]string{c.address}, c.topic, config)
		if c.failed(err) {
			return
		}
		go func() {
			for err := range group.Errors() {
				c.failed(err)
			}
		}()
		for {
			c.failed(group.Consume(ctx, []string{c.topic}, c))
		}
	}
	client, err := sarama.NewConsumer([]string{c.address}, config)
	for index := 0; index < c.partitions && !c.failed(err); index++ {
		partition, err := client.ConsumePartition(c.topic, int32(index), c.start(index, sarama.OffsetOldest, sarama.OffsetNewest))
		if c.failed(err) {
			return
		}
		go func() {
			for err := range partition.Errors() {
				c.failed(err)
			}
		}()
		go func() {
			for message := range partition.Messages() {
				c.print(message.Value)
			}
		}()
	}
}

func main() {
	read := map[string]func(consumer){"kafka-go": readKafkaGo, "sarama": readSarama, "franz-go": readFranz}[os.Args[1]]
	for _, topic := range os.Args[3:] {
		parts := strings.Split(topic, ".")
		partitions, _ := strconv.Atoi(parts[4])
		go read(consumer{os.Args[2], topic, parts[2], parts[0] == "group", parts[1] == "latest", partitions})
	}
	time.Sleep(time.Hour)
}
