package ottlatest

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"testing"
	"time"
)

func TestRecordsKeepEveryByte(t *testing.T) {
	kafka := useShared(t)
	kafka.CreateTopic("bytes", 1, TopicConfig("message.timestamp.after.max.ms", int64(math.MaxInt64)))
	type id string
	type order struct{ Total int }
	headers := []Header{{"a", []byte("1")}, {"a", []byte{0xff}}, {"null", nil}, {"empty", []byte{}}}
	beyondFloat := time.UnixMilli(1_700_000_000_000_000_001)
	positions := kafka.Produce("bytes",
		NewRecord{Key: id("é"), Value: order{12}, Headers: headers, Timestamp: beyondFloat},
		NewRecord{Key: []byte{0xff, 0}, Value: json.RawMessage(` {"a": 1} `)},
		NewRecord{Key: "", Value: []byte{}},
		NewRecord{Value: (*order)(nil)},
		NewRecord{},
	)
	records := kafka.AwaitRecords("bytes", 5)
	var contents [][]byte
	for _, record := range records {
		contents = append(contents, record.Key, record.Value)
	}
	equal(t, contents, [][]byte{[]byte("é"), []byte(`{"Total":12}`), {0xff, 0}, []byte(` {"a": 1} `), {}, {}, nil, nil, nil, nil})
	equal(t, records[0].Headers, headers)
	equal(t, records[0].Header("a"), "\xff")
	equal(t, records[0].Timestamp, beyondFloat)
	equal(t, positions[1], RecordPosition{"bytes", 0, records[1].Offset, records[1].Timestamp})
	equal(t, must(shared.RecordAt(ctx, "bytes", RecordAtOptions{Offset: positions[0].Offset})).Timestamp, beyondFloat)

	var decoded order
	equal(t, records[0].JSON(&decoded), nil)
	equal(t, decoded, order{12})
	failsWith(t, records[2].JSON(&decoded), CodeInvalidArgument, `topic "bytes"`)

	kafka.Produce("bytes", records[0].Copy())
	copied := kafka.Records("bytes")[5]
	copied.Offset = records[0].Offset
	equal(t, copied, records[0])

	copied.Transaction = "aborted"
	_, err := shared.Produce(ctx, "bytes", copied.Copy())
	failsWith(t, err, CodeInvalidArgument, "would commit it")

	last := time.UnixMilli(math.MaxInt64)
	equal(t, kafka.Produce("bytes", NewRecord{Timestamp: last})[0].Timestamp, last)
}

func TestRecordsAreSelectedAndAwaited(t *testing.T) {
	kafka := useShared(t)
	kafka.Produce("orders", NewRecord{Value: "a", Partition: new(0)}, NewRecord{Value: "b", Partition: new(2)}, NewRecord{Value: "c", Partition: new(2)})
	equal(t, texts(kafka.RecordsWith("orders", RecordsOptions{Partition: new(0)})), []string{"a"})
	equal(t, texts(kafka.RecordsWith("orders", RecordsOptions{Partition: new(2), Max: 1, Uncommitted: true})), []string{"b"})
	failsWith(t, errorOf(shared.Records(ctx, "orders", RecordsOptions{AtLeast: 4, Timeout: time.Millisecond})), CodeTimeout)

	time.AfterFunc(100*time.Millisecond, func() { must(shared.Produce(ctx, "orders", NewRecord{Value: "d"})) })
	equal(t, len(kafka.AwaitRecords("orders", 4)), 4)
}

func TestBrowsing(t *testing.T) {
	useShared(t).CreateTopic("notes", 1, Seed(NewRecord{Value: "one"}, NewRecord{Value: "two"}))
	page := must(shared.BrowseRecords(ctx, "notes", PageOptions{Limit: 1}))
	equal(t, string(page.Records[0].Value.Bytes), "two")
	older := PageOptions{Cursor: page.Cursor}
	contains(t, must(shared.ExportRecords(ctx, "notes", ExportOptions{PageOptions: older})).Lines, `"one"`)
	contains(t, must(shared.ExportRecords(ctx, "notes", ExportOptions{PageOptions: older, Base64: true})).Lines, `"b25l"`)
	must(shared.Produce(ctx, "notes", NewRecord{Value: "three"}))
	equal(t, string(must(shared.TailRecords(ctx, "notes", TailOptions{Position: page.Position})).Records[0].Value.Bytes), "three")
	equal(t, must(shared.TopicStatistics(ctx, StatisticsOptions{Topic: "notes"}))[0].Records, 3)
}

func TestTopicsAndSettings(t *testing.T) {
	kafka := useShared(t)
	created := kafka.CreateTopic("audit", 2, TopicConfig("retention.ms", time.Hour), TopicConfig("cleanup.policy", []string{"compact", "delete"}))
	equal(t, created.PartitionCount, 2)
	equal(t, kafka.Topic("audit").Configs, map[string]string{"retention.ms": "3600000", "cleanup.policy": "compact,delete"})
	kafka.SetTopicConfigs("audit", Settings{"retention.ms": nil, "retention.bytes": int64(math.MaxInt64), "min.cleanable.dirty.ratio": float32(0.1)})
	configs := kafka.TopicConfigs("audit")
	equal(t, configs.Value("retention.ms"), "604800000")
	equal(t, configs.Value("retention.bytes"), "9223372036854775807")
	equal(t, configs.Value("min.cleanable.dirty.ratio"), "0.1")

	kafka.SetBrokerConfigs(AllBrokers, Settings{"message.max.bytes": 2e6})
	equal(t, kafka.BrokerConfigs(shared.Nodes()[0].NodeID).Value("message.max.bytes"), "2000000")
	kafka.SetBrokerConfigs(AllBrokers, Settings{"message.max.bytes": nil})

	kafka.WaitFor(Condition{Topic: "audit", Leaders: true})
	kafka.DeleteTopic("audit")
	equal(t, len(kafka.Topics()), 2)
}

func TestGroupsWithAnyID(t *testing.T) {
	kafka := useShared(t)
	for _, id := range []string{"billing", ".", "..", "[.]", "a/b c?d#%é+"} {
		kafka.SeekGroup(id, SeekOptions{To: Earliest(), Topic: "prices"})
		group := kafka.Group(id)
		equal(t, group.ID, id)
		equal(t, group.Lag, 1)
	}
	failsWith(t, shared.WaitFor(ctx, Condition{Group: "billing", Lag: new(0), Timeout: time.Millisecond}), CodeTimeout)
	tea := kafka.Records("prices")[0]
	for _, target := range []SeekTarget{AtOffset(tea.Offset), AtTime(tea.Timestamp)} {
		equal(t, *kafka.SeekGroup("billing", SeekOptions{To: target})[0].CommittedOffset, tea.Offset)
	}
	kafka.SeekGroup("billing", SeekOptions{To: Latest()})
	kafka.WaitForLag("billing", 0)
	kafka.DeleteGroup("..")
	equal(t, len(kafka.Groups()), 4)
}

func TestFaultsAffectAClient(t *testing.T) {
	kafka := useShared(t)
	rule := FaultRule{API: "Metadata", ClientID: "probe", Hold: true, After: true, Times: Always, UntilRestart: true}
	fault := kafka.Fault(rule)
	equal(t, kafka.Faults()[0].Rule, rule)
	failsWith(t, shared.VerifyFaults(ctx), CodeFaultNotHit)

	connection := dial(t, kafka.BootstrapServers())
	requestMetadata(connection)
	fault.AwaitHit()
	eventually(t, "the response is held", func() bool { return kafka.Faults()[0].Held == 1 })
	fault.Release()
	must(readResponse(connection))
	fault.Remove()
	equal(t, fault.Hits(), 1)
	equal(t, kafka.Clients()[0].ClientID, "probe")

	kafka.Fault(FaultRule{API: "Metadata", Disconnect: true, Times: 2})
	requestMetadata(connection)
	if _, err := readResponse(connection); err == nil {
		t.Fatal("the connection stayed open")
	}
	kafka.VerifyFaults()

	kafka.Fault(FaultRule{Disk: DiskFull})
	failure := &Error{}
	errors.As(errorOf(shared.Produce(ctx, "orders", NewRecord{Value: "a"})), &failure)
	equal(t, failure.KafkaError, "KAFKA_STORAGE_ERROR")
}

func TestEventsAreFilteredAndFollowed(t *testing.T) {
	kafka := useShared(t)
	before := time.Now().Add(-time.Second)
	cursor := must(shared.Events(ctx, EventFilter{})).Cursor
	kafka.CreateTopic("brief", 1)
	kafka.DeleteTopic("brief")
	events := kafka.Events(EventFilter{Kinds: []EventKind{EventTopicCreated, EventTopicDeleted}, Topic: "brief", Since: before, After: cursor})
	equal(t, len(events), 2)
	equal(t, events[1].Kind, EventTopicDeleted)
	equal(t, events[1].Time.After(before), true)
	equal(t, len(kafka.Events(EventFilter{Topic: "other", Wait: time.Millisecond})), 0)
}

func TestResetAndAdvance(t *testing.T) {
	kafka := useShared(t)
	kafka.Produce("orders", NewRecord{Value: "saved"})
	snapshot := kafka.Snapshot()
	kafka.Reset()
	equal(t, texts(kafka.Records("orders")), []string{})
	kafka.ResetWith(ResetOptions{Snapshot: snapshot.ID})
	equal(t, texts(kafka.Records("orders")), []string{"saved"})
	kafka.ResetWith(ResetOptions{KeepTopics: []string{"orders"}})
	equal(t, texts(kafka.Records("orders")), []string{"saved"})
	kafka.DeleteSnapshot(snapshot)
	equal(t, len(must(shared.Snapshots(ctx))), 0)

	kafka.Advance(8 * 24 * time.Hour)
	equal(t, texts(kafka.Records("orders")), []string{})
}

func TestBadInputReturnsACode(t *testing.T) {
	useShared(t)
	equal(t, failsWith(t, errorOf(shared.Topic(ctx, "missing")), CodeNotFound).KafkaError, "UNKNOWN_TOPIC_OR_PARTITION")
	failsWith(t, errorOf(shared.Topic(ctx, "")), CodeInvalidArgument)
	failsWith(t, errorOf(shared.CreateTopic(ctx, "orders", 1)), CodeAlreadyExists)
	failsWith(t, errorOf(shared.CreateTopic(ctx, "negative", -1)), CodeInvalidArgument, "partitions")
	failsWith(t, errorOf(shared.Produce(ctx, "orders", NewRecord{Value: func() {}})), CodeInvalidArgument, "value of a record")
	failsWith(t, errorOf(shared.AddFault(ctx, FaultRule{API: "Prodce"})), CodeInvalidArgument, "Produce")
	failsWith(t, errorOf(shared.SeekGroup(ctx, "billing", SeekOptions{})), CodeInvalidArgument, "SeekOptions.To")
	failsWith(t, errorOf(shared.LeaderOf(ctx, "orders", 3)), CodeNotFound)
	failsWith(t, shared.SetTopicConfigs(ctx, "orders", Settings{"retention.bytes": time.Second}), CodeInvalidArgument, "not in milliseconds")
	failsWith(t, shared.SetTopicConfigs(ctx, "orders", Settings{"retention.ms": struct{}{}}), CodeInvalidArgument, "retention.ms")
	failsWith(t, shared.ExpireMember(ctx, "billing", "nobody"), CodeNotFound)
	failsWith(t, shared.Advance(ctx, -time.Hour), CodeInvalidArgument, "negative")
	failsWith(t, shared.Kill(ctx, 1), CodeNotEnabled)
}

func TestAContextEndsAWait(t *testing.T) {
	limited, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	err := shared.WaitFor(limited, Condition{Topic: "never", Timeout: 10 * time.Minute})
	failsWith(t, err, CodeTimeout)
	equal(t, errors.Is(err, context.DeadlineExceeded), true)
}
