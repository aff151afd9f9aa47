package ottlatest

import (
	"strings"
	"testing"
	"time"
)

const largeSale = `value.total + 1 > 10 && headers.source == "tést"`

func sales() (records []NewRecord) {
	for i, value := range []string{`{"total":5}`, `{"total":20}`, `{"note":"Müller"}`, `{"total":30}`} {
		records = append(records, NewRecord{Key: i, Value: value, Headers: []Header{{"source", []byte("tést")}}})
	}
	return records
}

func useSales(t *testing.T) *Kafka {
	kafka := useShared(t)
	kafka.CreateTopic("sales", 1, Seed(sales()...))
	return kafka
}

func TestReadsAndWaitsCountTheMatches(t *testing.T) {
	kafka := useSales(t)
	equal(t, texts(kafka.RecordsWith("sales", RecordsOptions{Filter: largeSale})), []string{`{"total":20}`, `{"total":30}`})
	kafka.WaitFor(Condition{Topic: "sales", Filter: largeSale, AtLeast: 2})
	tooMany := Condition{Topic: "sales", Filter: largeSale, AtLeast: 3, Timeout: 100 * time.Millisecond}
	failsWith(t, shared.WaitFor(ctx, tooMany), CodeTimeout)
	failsWith(t, errorOf(shared.Records(ctx, "sales", RecordsOptions{Filter: "value.total >"})), CodeInvalidArgument)
}

func TestOnlyANamedTimeIsWaitedForAFirstMatch(t *testing.T) {
	kafka := useSales(t)
	const none = "value.total > 99"
	start := time.Now()
	equal(t, len(kafka.RecordsWith("sales", RecordsOptions{Filter: none})), 0)
	equal(t, time.Since(start) < shared.waitTimeout, true)
	start = time.Now()
	equal(t, len(kafka.RecordsWith("sales", RecordsOptions{Filter: none, Timeout: 300 * time.Millisecond})), 0)
	equal(t, time.Since(start) > 250*time.Millisecond, true)
	failsWith(t, errorOf(shared.Records(ctx, "sales", RecordsOptions{Filter: "value.totl > 99"})), CodeInvalidArgument)
}

func TestAPageHasColumnsMatchesAndFailures(t *testing.T) {
	kafka := useSales(t)
	options := PageOptions{Filter: largeSale, OldestFirst: true, Columns: []string{"value.total", "value.note"}}
	page := must(shared.BrowseRecords(ctx, "sales", options))
	equal(t, page.Records[0].Columns, []*string{new("20"), nil})
	contains(t, page.Failures.Reasons[0].Reason, "total")
	equal(t, must(shared.BrowseRecords(ctx, "sales", PageOptions{Search: "müller"})).Records[0].Match.Text, "Müller")
	equal(t, must(shared.ExportRecords(ctx, "sales", ExportOptions{PageOptions: options})).Count, 2)

	kafka.Produce("sales", sales()...)
	tail := must(shared.TailRecords(ctx, "sales", TailOptions{Position: page.Position, Filter: largeSale, Columns: []string{"key"}}))
	equal(t, tail.Records[1].Columns, []*string{new("1")})
	equal(t, tail.Failures.Count, 1)
}

func TestMatchesAreCopiedWithTheirKeysAndHeaders(t *testing.T) {
	kafka := useSales(t)
	yesterday := time.Now().Add(-24 * time.Hour)
	equal(t, kafka.CopyRecords("sales", CopyOptions{To: "orders", Until: yesterday}).Copied, 0)
	equal(t, kafka.CopyRecords("sales", CopyOptions{To: "orders", Since: yesterday, DryRun: true}).Copied, 4)
	result := kafka.CopyRecords("sales", CopyOptions{To: "orders", Filter: largeSale, KeepPartitions: true})
	equal(t, []int64{result.Copied, result.Scanned, result.Failures.Count}, []int64{2, 4, 1})
	copies := kafka.RecordsWith("orders", RecordsOptions{Partition: new(0)})
	equal(t, []any{len(copies), string(copies[1].Key), copies[1].Header("source")}, []any{2, "3", "tést"})
}

func TestThePartitionerIsChosen(t *testing.T) {
	kafka := useShared(t)
	kafka.CreateTopic("hashed", 6, SeedWith(ProduceOptions{Partitioner: "librdkafka"}, NewRecord{Key: "a", Value: 1}))
	kafka.CreateTopic("copies", 6)
	equal(t, len(kafka.CopyRecords("hashed", CopyOptions{To: "copies", DryRun: true}).Notes), 1)
	equal(t, len(kafka.CopyRecords("hashed", CopyOptions{To: "copies", Partitioner: "librdkafka"}).Notes), 0)
	equal(t, kafka.Records("copies")[0].Partition, 3)
}

func TestRecordsAreCompressedAndSpread(t *testing.T) {
	kafka := useShared(t)
	record := NewRecord{Value: strings.Repeat("a", 10_000)}
	topic := kafka.CreateTopic("wide", 2, SeedWith(ProduceOptions{Compression: "zstd", Spread: true}, record, record))
	equal(t, *topic.Partitions[1].EndOffset, 1)
	equal(t, must(shared.TopicStatistics(ctx, StatisticsOptions{Topic: "wide"}))[0].Bytes < 10_000, true)
}
