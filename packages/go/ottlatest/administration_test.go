package ottlatest

import (
	"testing"
	"time"
)

// numbered returns the values 0 to 3, one second apart.
func numbered(start time.Time) (records []NewRecord) {
	for n := range 4 {
		records = append(records, NewRecord{Value: n, Timestamp: start.Add(time.Duration(n) * time.Second)})
	}
	return records
}

func TestPartitionsAreAdded(t *testing.T) {
	kafka := useShared(t)
	kafka.CreateTopic("growing", 1)
	equal(t, kafka.AddPartitions("growing", 2).PartitionCount, 3)
	equal(t, kafka.IncreasePartitionsTo("growing", 4).PartitionCount, 4)
}

func TestATopicIsTrimmedAndEmptied(t *testing.T) {
	kafka := useShared(t)
	now := time.Now()
	kafka.CreateTopic("trimmed", 1, Seed(numbered(now)...))
	equal(t, kafka.TrimTopic("trimmed", TrimOptions{To: Latest(), DryRun: true})[0].Deleted, 4)
	equal(t, kafka.TrimTopic("trimmed", TrimOptions{To: AtOffset(1)}), []TrimmedPartition{{0, 1, 1}})
	kafka.TrimTopic("trimmed", TrimOptions{To: AtTime(now.Add(2 * time.Second)), Partition: new(0)})
	for _, target := range []SeekTarget{{}, ShiftBy(1)} {
		failsWith(t, errorOf(shared.TrimTopic(ctx, "trimmed", TrimOptions{To: target})), CodeInvalidArgument)
	}
	equal(t, texts(kafka.Records("trimmed")), []string{"2", "3"})
	kafka.EmptyTopic("trimmed")
	equal(t, texts(kafka.Records("trimmed")), []string{})
}

func TestAGroupSeeksByAShiftAndToAnotherGroup(t *testing.T) {
	kafka := useShared(t)
	kafka.CreateTopic("shifted", 1, Seed(numbered(time.Now())...))
	kafka.SeekGroup("billing", SeekOptions{To: Latest(), Topic: "shifted"})
	equal(t, *kafka.SeekGroup("billing", SeekOptions{To: ShiftBy(-3), DryRun: true})[0].Lag, 3)
	equal(t, *kafka.SeekGroup("billing", SeekOptions{To: ShiftBy(-1)})[0].Lag, 1)
	kafka.SeekGroup("audit", SeekOptions{To: OffsetsOf("billing"), Topic: "shifted"})
	equal(t, kafka.Group("audit").Lag, 1)
}

func TestAGroupHasSettings(t *testing.T) {
	kafka := useShared(t)
	const name = "consumer.session.timeout.ms"
	kafka.SetGroupConfigs("a/b", Settings{name: 50 * time.Second})
	equal(t, kafka.GroupConfigs("a/b").Value(name), "50000")
	kafka.SetGroupConfigs("a/b", Settings{name: nil})
	equal(t, kafka.GroupConfigs("a/b").Value(name), "45000")
}

func TestAnOpenTransactionIsListedAndAborted(t *testing.T) {
	t.Parallel()
	kafka := Start(t, Topic("orders", 1))
	beginTransaction(t, dial(t, kafka.BootstrapServers()), "billing-1", "orders", 10*time.Minute)
	open := kafka.Transactions()[0]
	equal(t, []any{open.TransactionalID, open.State, open.Timeout}, []any{"billing-1", "Ongoing", 10 * time.Minute})
	equal(t, open.Partitions, []TransactionPartition{{Topic: "orders"}})
	failsWith(t, kafka.Broker().AbortHangingTransaction(ctx, TransactionPartition{"orders", 0, new(int64(0))}), CodeNotFound)
	kafka.AbortTransaction("billing-1")
	equal(t, kafka.Transactions(), []OpenTransaction{})
}
