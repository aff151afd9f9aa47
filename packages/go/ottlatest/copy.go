package ottlatest

import "context"

// copyStepMs divides a long copy into several calls, because each call has a time limit.
const copyStepMs = 10_000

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
