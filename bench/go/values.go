package main

import (
	"fmt"
	"math/rand/v2"
)

const (
	valueBytes = 200
	// The values are generated before the clock starts. There are enough that no value repeats within a batch.
	valueCount = 16384
)

// jsonValues returns seeded JSON events of exactly valueBytes, with the mix of fixed keys, ids and words of real events.
func jsonValues() [][]byte {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(words ...string) string { return words[random.IntN(len(words))] }
	values := make([][]byte, valueCount)
	for i := range values {
		value := fmt.Appendf(nil,
			`{"id":"%016x","time":%d,"user":"user-%d","event":"%s","country":"%s","amount":%d.%02d,"note":"`,
			random.Uint64(), 1_700_000_000_000+i*37, random.IntN(100_000),
			pick("viewed", "added", "removed", "ordered", "paid", "shipped"), pick("DE", "US", "FR", "JP", "BR", "IN"),
			random.IntN(500), random.IntN(100))
		for len(value) < valueBytes {
			value = append(value, pick("gift ", "express ", "fragile ", "returning ", "customer ", "coupon ", "mobile ",
				"warehouse ", "pickup ", "invoice ", "weekend ", "delivery ")...)
		}
		values[i] = append(value[:valueBytes-2], `"}`...)
	}
	return values
}
