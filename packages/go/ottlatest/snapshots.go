package ottlatest

import (
	"context"
	"time"
)

// Advance makes the existing data older, and returns when the retention, compaction and expiry that became due are done.
func (b *Broker) Advance(ctx context.Context, duration time.Duration) error {
	return b.run(ctx, post("advance").withBody(map[string]int64{"duration": duration.Milliseconds()}))
}
