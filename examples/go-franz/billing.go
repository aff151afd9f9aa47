// Package billing is the application under test. It writes an invoice for each order, and rejects unreadable orders.
package billing

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Order is a record of the topic "orders".
type Order struct {
	Price    int `json:"price"`
	Quantity int `json:"quantity"`
}

// Invoice is a record of the topic "invoices".
type Invoice struct {
	Total int `json:"total"`
}

// Run processes orders until the context ends. The options say how to connect.
func Run(ctx context.Context, connection ...kgo.Opt) error {
	client, err := kgo.NewClient(append([]kgo.Opt{
		kgo.ClientID("billing"),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
		// With the defaults, the client takes several seconds to notice a new leader or a lost session.
		kgo.MetadataMinAge(100 * time.Millisecond),
		kgo.HeartbeatInterval(500 * time.Millisecond),
		kgo.FetchMaxWait(500 * time.Millisecond),
	}, connection...)...)
	if err != nil {
		return err
	}
	defer client.Close()
	for {
		err := processOrders(ctx, client)
		if ctx.Err() != nil {
			return nil
		}
		// The client joins again by itself after it has lost its session.
		var lostSession *kgo.ErrGroupSession
		if err != nil && !errors.As(err, &lostSession) {
			return err
		}
	}
}

func processOrders(ctx context.Context, client *kgo.Client) error {
	fetches := client.PollFetches(ctx)
	if err := fetches.Err(); err != nil {
		return err
	}
	for _, order := range fetches.Records() {
		if err := client.ProduceSync(ctx, outputFor(order)).FirstErr(); err != nil {
			return err
		}
	}
	// The orders are committed only when their output is stored.
	return client.CommitUncommittedOffsets(ctx)
}

func outputFor(record *kgo.Record) *kgo.Record {
	var order Order
	if err := json.Unmarshal(record.Value, &order); err != nil {
		headers := []kgo.RecordHeader{{Key: "error", Value: []byte(err.Error())}}
		return &kgo.Record{Topic: "rejected-orders", Key: record.Key, Value: record.Value, Headers: headers}
	}
	invoice, _ := json.Marshal(Invoice{Total: order.Price * order.Quantity})
	return &kgo.Record{Topic: "invoices", Key: record.Key, Value: invoice}
}
