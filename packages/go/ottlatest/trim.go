package ottlatest

import "context"

// TrimTopic deletes the records before an offset or a time.
func (b *Broker) TrimTopic(ctx context.Context, topic string, options TrimOptions) ([]TrimmedPartition, error) {
	if options.To.to == nil {
		return nil, newError(CodeInvalidArgument, nil, "TrimOptions.To is missing. Use AtOffset, AtTime or Latest.")
	}
	body := struct {
		TrimOptions
		To any `json:"to"`
	}{options, options.To.to}
	return fetch[[]TrimmedPartition](ctx, b, post("topics", topic, "trim").withBody(body))
}

// EmptyTopic deletes all records of a topic. Its offsets keep increasing, and its consumers continue with the next record.
func (b *Broker) EmptyTopic(ctx context.Context, topic string) ([]TrimmedPartition, error) {
	return b.TrimTopic(ctx, topic, TrimOptions{To: Latest(), RedirectConsumers: true})
}
