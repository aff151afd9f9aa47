package ottlatest

import "context"

// AbortTransaction aborts the transaction of an ID, and fences its producer.
func (b *Broker) AbortTransaction(ctx context.Context, transactionalID string) error {
	return b.run(ctx, post("transactions", "abort").withBody(map[string]string{"transactionalId": transactionalID}))
}

// AbortHangingTransaction aborts a hanging transaction in one of its partitions.
func (b *Broker) AbortHangingTransaction(ctx context.Context, partition TransactionPartition) error {
	return b.run(ctx, post("transactions", "abort").withBody(partition))
}
