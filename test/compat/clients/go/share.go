package main

import (
	"context"
	"os"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// share <bootstrap> <topic> <group> <count>: consumes in a share group until count records are accepted. It releases every
// third offset once, and prints the offset and the delivery count of each accepted record.
func share(ctx context.Context) {
	count, err := strconv.Atoi(os.Args[5])
	fail(err)
	client := newClient(
		kgo.ConsumeTopics(os.Args[3]),
		kgo.ShareGroup(os.Args[4]),
		kgo.FetchMaxWait(100*time.Millisecond),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) { fail(results.Error()) }),
	)
	defer client.Close()
	accepted := [][2]int64{}
	for len(accepted) < count {
		fetches := client.PollFetches(ctx)
		fail(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) {
			if record.Offset%3 == 0 && record.DeliveryCount() == 1 {
				record.Ack(kgo.AckRelease)
				return
			}
			record.Ack(kgo.AckAccept)
			accepted = append(accepted, [2]int64{record.Offset, int64(record.DeliveryCount())})
		})
		fail(client.FlushAcks(ctx))
	}
	print(accepted)
}
