package main

import (
	"time"

	"github.com/segmentio/kafka-go"
)

func readKafkaGo(r reader) {
	dialer := &kafka.Dialer{ClientID: clientID}
	var next func() (kafka.Message, error)
	switch r.way {
	case "group", "assigned":
		// The default wait is kept, because a Reader allows only a fraction of a shorter one for the response.
		config := kafka.ReaderConfig{Brokers: []string{r.address}, Topic: r.topic, Dialer: dialer}
		if r.way == "group" {
			config.GroupID, config.HeartbeatInterval = r.topic, interval
		}
		consumer := kafka.NewReader(config)
		next = func() (kafka.Message, error) { return consumer.ReadMessage(ctx) }
	case "message", "batch":
		conn, err := dialer.DialLeader(ctx, "tcp", r.address, r.topic, 0)
		r.check(err)
		r.check(conn.SetReadDeadline(time.Now().Add(singleWait)))
		next = func() (kafka.Message, error) {
			if r.way == "message" {
				return conn.ReadMessage(maxBytes)
			}
			batch := conn.ReadBatch(1, maxBytes)
			defer batch.Close()
			return batch.ReadMessage()
		}
	case "fetch":
		client := kafka.Client{Addr: kafka.TCP(r.address), Transport: &kafka.Transport{ClientID: clientID}}
		request := kafka.FetchRequest{Topic: r.topic, MinBytes: 1, MaxBytes: maxBytes, MaxWait: singleWait}
		next = func() (kafka.Message, error) {
			response, err := client.Fetch(ctx, &request)
			r.check(err)
			r.check(response.Error)
			record, err := response.Records.ReadRecord()
			r.check(err)
			request.Offset++
			value, err := kafka.ReadAll(record.Value)
			return kafka.Message{Value: value}, err
		}
	}
	for {
		message, err := next()
		r.check(err)
		r.print(message.Value)
	}
}
