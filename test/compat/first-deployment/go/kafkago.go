package main

import (
	"context"
	"errors"

	"github.com/segmentio/kafka-go"
)

func kafkaGoSteps(p *program) steps {
	ctx := context.Background()
	var conn *kafka.Conn
	call := func(action func() error) error {
		err := p.call(action)
		if each, ok := errors.AsType[kafka.WriteErrors](err); ok {
			err = each[0]
		}
		if code, ok := errors.AsType[kafka.Error](err); ok {
			return errors.New(code.Title())
		}
		return err
	}
	return steps{
		"create": func() (err error) {
			if conn, err = kafka.Dial("tcp", p.address); err != nil {
				return err
			}
			p.closers = append(p.closers, conn.Close)
			return conn.CreateTopics(kafka.TopicConfig{Topic: p.topic, NumPartitions: 1, ReplicationFactor: 1})
		},
		"describe": func() error {
			return call(func() error {
				_, err := conn.ReadPartitions(p.topic)
				return err
			})
		},
		"write": func() error {
			// The default transport would share its cached metadata with the other programs of this process.
			transport := &kafka.Transport{}
			defer transport.CloseIdleConnections()
			writer := &kafka.Writer{Addr: kafka.TCP(p.address), Topic: p.topic, Transport: transport, AllowAutoTopicCreation: conn == nil}
			defer writer.Close()
			return call(func() error { return writer.WriteMessages(ctx, kafka.Message{Value: []byte("a")}) })
		},
		"join": func() error {
			group, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{ID: p.topic, Brokers: []string{p.address}, Topics: []string{p.topic}})
			if err != nil {
				return err
			}
			p.closers = append(p.closers, group.Close)
			// A Reader also retries each error of Next, but it would not show its assignment.
			generation, err := group.Next(ctx)
			for err != nil {
				generation, err = group.Next(ctx)
			}
			if len(generation.Assignments[p.topic]) == 0 {
				return errNoPartitions
			}
			return nil
		},
	}
}
