// Copies orders to paid with sarama. The argument is a form from variants.ts.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
)

// billing is a function that sends one payment.
type billing func(*sarama.ProducerMessage)

func (billing) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (billing) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (send billing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		send(&sarama.ProducerMessage{Topic: "paid", Key: sarama.ByteEncoder(order.Key), Value: sarama.ByteEncoder(order.Value)})
		session.MarkMessage(order, "")
	}
	return nil
}

func newBilling(form string, brokers []string) billing {
	config := sarama.NewConfig()
	if form == "async" {
		producer, err := sarama.NewAsyncProducer(brokers, config)
		exitOn(err)
		go func() {
			for err := range producer.Errors() {
				log.Print(err)
			}
		}()
		return func(payment *sarama.ProducerMessage) { producer.Input() <- payment }
	}
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer(brokers, config)
	exitOn(err)
	return func(payment *sarama.ProducerMessage) {
		_, _, err := producer.SendMessage(payment)
		if err != nil && form == "logged-errors" {
			log.Print(err)
			return
		}
		exitOn(err)
	}
}

func exitOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	handler := newBilling(os.Args[1], brokers)
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(brokers, "billing", config)
	exitOn(err)
	for {
		exitOn(group.Consume(context.Background(), []string{"orders"}, handler))
	}
}
