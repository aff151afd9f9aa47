package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kadm"
)

// version <bootstrap>: prints the Apache Kafka release that franz-go infers from each broker's ApiVersions response.
func version(ctx context.Context) {
	client := newClient()
	defer client.Close()
	brokers, err := kadm.NewClient(client).ApiVersions(ctx)
	fail(err)
	guesses := []string{}
	for _, broker := range brokers.Sorted() {
		fail(broker.Err)
		guesses = append(guesses, broker.VersionGuess())
	}
	print(guesses)
}
