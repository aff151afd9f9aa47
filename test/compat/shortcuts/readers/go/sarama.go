package main

import "github.com/IBM/sarama"

type handler struct{ reader }

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		h.print(message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}

func readSarama(r reader) {
	config := sarama.NewConfig()
	config.ClientID = clientID
	config.Net.ReadTimeout = singleWait
	config.Consumer.MaxWaitTime = loopWait
	config.Consumer.Return.Errors = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Group.Heartbeat.Interval = interval
	config.Consumer.Group.Session.Timeout = config.Consumer.Group.Rebalance.Timeout
	client, err := sarama.NewClient([]string{r.address}, config)
	r.check(err)
	switch r.way {
	case "group":
		group, err := sarama.NewConsumerGroupFromClient(r.topic, client)
		r.check(err)
		go func() { r.check(<-group.Errors()) }()
		for {
			r.check(group.Consume(ctx, []string{r.topic}, handler{r}))
		}
	case "assigned":
		consumer, err := sarama.NewConsumerFromClient(client)
		r.check(err)
		partition, err := consumer.ConsumePartition(r.topic, 0, sarama.OffsetOldest)
		r.check(err)
		go func() { r.check(<-partition.Errors()) }()
		for message := range partition.Messages() {
			r.print(message.Value)
		}
	case "fetch":
		leader, err := client.Leader(r.topic, 0)
		r.check(err)
		for offset := int64(0); ; offset++ {
			request := sarama.FetchRequest{Version: 11, MinBytes: 1, MaxBytes: maxBytes, SessionEpoch: -1}
			request.MaxWaitTime = int32(singleWait.Milliseconds())
			request.AddBlock(r.topic, 0, offset, maxBytes, -1)
			response, err := leader.Fetch(&request)
			r.check(err)
			batches := response.GetBlock(r.topic, 0).RecordsSet
			if len(batches) == 0 {
				r.check(errEmpty)
			}
			r.print(batches[0].RecordBatch.Records[0].Value)
		}
	}
}
