package ottlatest

import (
	"context"
	"time"
)

// copyStepMs divides a long copy into several calls, because each call has a time limit.
const copyStepMs = 10_000

// CopyOptions selects the records to copy. Only committed records that exist when the copy begins are read.
type CopyOptions struct {
	// To is the topic to write to.
	To string `json:"to"`
	// Filter is an expression that a record must match, such as value.total > 10.
	Filter string `json:"filter,omitempty"`
	// Search is text that the key, the value or a header must contain, in upper or lower case.
	Search    string `json:"search,omitempty"`
	Partition *int   `json:"partition,omitempty"`
	// StartOffset and EndOffset apply to each partition. EndOffset is exclusive.
	StartOffset *int64 `json:"startOffset,omitempty"`
	EndOffset   *int64 `json:"endOffset,omitempty"`
	// Since and Until limit the records' timestamps. Until is exclusive.
	Since time.Time `json:"-"`
	Until time.Time `json:"-"`
	// Max stops after this many records.
	Max int `json:"max,omitempty"`
	// KeepPartitions writes each record to the partition of the same number. By default, the key chooses the partition.
	KeepPartitions bool `json:"keepPartitions,omitempty"`
	// KeepTimestamps keeps the original times. By default, a copy gets the current time.
	KeepTimestamps bool `json:"keepTimestamps,omitempty"`
	// DryRun counts the records, and writes nothing.
	DryRun bool `json:"dryRun,omitempty"`
	// Partitioner is as in [ProduceOptions].
	Partitioner string `json:"partitioner,omitempty"`
}

// CopyResult holds the counts of a copy.
type CopyResult struct {
	Copied int64 `json:"copied"`
	// Scanned is the number of offsets that were passed.
	Scanned  int64          `json:"scanned"`
	Failures FilterFailures `json:"failures"`
	// Notes say which records were left out, and whether the default partitioner looks wrong.
	Notes []string `json:"notes"`
}

// copyStep holds counts that include those of the earlier steps.
type copyStep struct {
	CopyResult
	Cursor string `json:"cursor"`
}

// CopyRecords copies records to another topic with their keys and headers. A call is not atomic.
func (b *Broker) CopyRecords(ctx context.Context, topic string, options CopyOptions) (CopyResult, error) {
	body := struct {
		CopyOptions
		Since  *int64 `json:"since,omitempty"`
		Until  *int64 `json:"until,omitempty"`
		StepMs int    `json:"stepMs"`
		Cursor string `json:"cursor,omitempty"`
	}{CopyOptions: options, Since: epochMs(options.Since), Until: epochMs(options.Until), StepMs: copyStepMs}
	for {
		step, err := fetch[copyStep](ctx, b, post("topics", topic, "copy").withBody(body))
		if err != nil || step.Cursor == "" {
			return step.CopyResult, err
		}
		body.Cursor = step.Cursor
	}
}
