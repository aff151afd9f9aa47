package main

import (
	"context"

	"github.com/IBM/sarama"
)

// A member ends its session as soon as it has a partition.
type member struct{}

func (member) Setup(session sarama.ConsumerGroupSession) error {
	if len(session.Claims()) == 0 {
		return errNoPartitions
	}
	return nil
}
func (member) Cleanup(sarama.ConsumerGroupSession) error                                 { return nil }
func (member) ConsumeClaim(sarama.ConsumerGroupSession, sarama.ConsumerGroupClaim) error { return nil }

func saramaSteps(p *program) steps {
	brokers := []string{p.address}
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	var admin sarama.ClusterAdmin
	write := func() error {
		producer, err := sarama.NewSyncProducer(brokers, config)
		if err != nil {
			return err
		}
		defer producer.Close()
		if producer.IsTransactional() {
			if err := producer.BeginTxn(); err != nil {
				return err
			}
		}
		_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: p.topic, Value: sarama.StringEncoder("a")})
		if err == nil && producer.IsTransactional() {
			return producer.CommitTxn()
		}
		return err
	}
	idempotent := func() error {
		config.Producer.Idempotent, config.Producer.RequiredAcks, config.Net.MaxOpenRequests = true, sarama.WaitForAll, 1
		return p.call(write)
	}
	return steps{
		"write":      func() error { return p.call(write) },
		"idempotent": idempotent,
		"transaction": func() error {
			config.Producer.Transaction.ID = p.topic
			return idempotent()
		},
		"create": func() (err error) {
			if admin, err = sarama.NewClusterAdmin(brokers, config); err != nil {
				return err
			}
			p.closers = append(p.closers, admin.Close)
			return admin.CreateTopic(p.topic, &sarama.TopicDetail{NumPartitions: 1, ReplicationFactor: 1}, false)
		},
		"describe": func() error {
			return p.call(func() error {
				topics, err := admin.DescribeTopics([]string{p.topic})
				if err == nil && topics[0].Err != sarama.ErrNoError {
					return topics[0].Err
				}
				return err
			})
		},
		"join": func() error {
			group, err := sarama.NewConsumerGroup(brokers, p.topic, config)
			if err != nil {
				return err
			}
			p.closers = append(p.closers, group.Close)
			return p.call(func() error { return group.Consume(context.Background(), []string{p.topic}, member{}) })
		},
	}
}
