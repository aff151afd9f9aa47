package ottlatest

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"time"
)

// NewRecord is a record to produce.
type NewRecord struct {
	// Key and Value are written as they are if they are strings or byte slices, and as JSON otherwise. Nil is Kafka's
	// null, so a nil Value is a tombstone.
	Key, Value any
	Headers    []Header
	// Partition defaults to the one that the Java client would choose for the key, and to 0 without a key.
	Partition *int
	// Timestamp defaults to the current time.
	Timestamp time.Time
}

// Header is a record header. A nil Value is Kafka's null.
type Header struct {
	Name  string `json:"name"`
	Value []byte `json:"valueBase64"`
}

// MarshalJSON writes the form that the HTTP API and seed files use.
func (r NewRecord) MarshalJSON() ([]byte, error) {
	key, err := bytesOf(r.Key)
	if err != nil {
		return nil, fmt.Errorf("cannot write the key of a record as JSON: %w", err)
	}
	value, err := bytesOf(r.Value)
	if err != nil {
		return nil, fmt.Errorf("cannot write the value of a record as JSON: %w", err)
	}
	return json.Marshal(struct {
		Key       []byte   `json:"keyBase64"`
		Value     []byte   `json:"valueBase64"`
		Headers   []Header `json:"headers,omitempty"`
		Partition *int     `json:"partition,omitempty"`
		Timestamp *int64   `json:"timestamp,omitempty"`
	}{key, value, r.Headers, r.Partition, epochMs(r.Timestamp)})
}

// bytesOf uses reflection so that named types, such as an ID type or json.RawMessage, count as what they are made of.
func bytesOf(content any) ([]byte, error) {
	switch value := reflect.ValueOf(content); {
	case content == nil, value.Kind() == reflect.Pointer && value.IsNil():
		return nil, nil
	case value.Kind() == reflect.String:
		return []byte(value.String()), nil
	case value.Kind() == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		return value.Bytes(), nil
	}
	return json.Marshal(content)
}

// RecordPosition says where a record is stored.
type RecordPosition struct {
	Topic     string
	Partition int
	Offset    int64
	// Timestamp is rounded beyond 2^53 milliseconds, unlike that of a [Record].
	Timestamp time.Time
}

type positionJSON struct {
	Topic     string  `json:"topic"`
	Partition int     `json:"partition"`
	Offset    int64   `json:"offset"`
	Timestamp float64 `json:"timestamp"`
}

// Record is a record that was read from a topic. A nil Key or Value is Kafka's null.
type Record struct {
	Topic     string
	Partition int
	Offset    int64
	// Timestamp is the zero time if the record has none.
	Timestamp  time.Time
	Key, Value []byte
	// Headers keeps the original order, and names may repeat.
	Headers []Header
	// Transaction is "aborted" or "open" if the record's transaction has not committed, and empty otherwise.
	Transaction string
}

// recordJSON is a record with encoding=base64.
type recordJSON struct {
	Topic       string   `json:"topic"`
	Partition   int      `json:"partition"`
	Offset      int64    `json:"offset"`
	Timestamp   int64    `json:"timestamp"`
	Key         []byte   `json:"keyBase64"`
	Value       []byte   `json:"valueBase64"`
	Headers     []Header `json:"headers"`
	Transaction string   `json:"transaction"`
}

// Text returns the value as a string.
func (r Record) Text() string { return string(r.Value) }

// JSON decodes the value into the target, as [json.Unmarshal] does. A tombstone counts as null.
func (r Record) JSON(target any) error {
	value := r.Value
	if value == nil {
		value = []byte("null")
	}
	if err := json.Unmarshal(value, target); err != nil {
		const format = "Cannot decode the value %.60q at offset %d in partition %d of topic %q: %v"
		return newError(CodeInvalidArgument, err, format, value, r.Offset, r.Partition, r.Topic, err)
	}
	return nil
}

// Header returns the value of the last header with this name as a string, or "" if there is none.
func (r Record) Header(name string) string {
	for i := len(r.Headers) - 1; i >= 0; i-- {
		if r.Headers[i].Name == name {
			return string(r.Headers[i].Value)
		}
	}
	return ""
}

// Copy returns a record to produce with the same key, value, headers and timestamp. Its key chooses its partition.
func (r Record) Copy() NewRecord {
	return NewRecord{Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp}
}

// String makes a record readable in the message of a failed test.
func (r Record) String() string {
	return fmt.Sprintf("%s-%d@%d key=%s value=%s", r.Topic, r.Partition, r.Offset, quotedOrNull(r.Key), quotedOrNull(r.Value))
}

func quotedOrNull(content []byte) string {
	if content == nil {
		return "null"
	}
	return fmt.Sprintf("%#q", content)
}

// RecordsOptions selects the records to read. The zero value reads all committed records that exist now.
type RecordsOptions struct {
	// AtLeast waits until there are this many records.
	AtLeast int
	// Timeout limits that wait. It defaults to the [WaitTimeout] option.
	Timeout   time.Duration
	Partition *int
	// Max returns at most this many records, starting with the oldest.
	Max int
	// Uncommitted includes the records of open and aborted transactions.
	Uncommitted bool
}

// Produce writes records, and returns their positions when all in-sync replicas have them. A call is not atomic.
func (b *Broker) Produce(ctx context.Context, topic string, records ...NewRecord) ([]RecordPosition, error) {
	if records == nil {
		records = []NewRecord{}
	}
	written, err := fetch[[]positionJSON](ctx, b, post("topics", topic, "records").withBody(records))
	if err != nil {
		return nil, err
	}
	positions := make([]RecordPosition, len(written))
	for i, r := range written {
		positions[i] = RecordPosition{r.Topic, r.Partition, r.Offset, roundedTimeOf(r.Timestamp)}
	}
	return positions, nil
}

// Records reads a topic from its start, without a group. It merges partitions by timestamp, and keeps the order within each.
func (b *Broker) Records(ctx context.Context, topic string, options RecordsOptions) ([]Record, error) {
	timeout := b.timeoutOr(options.Timeout)
	parameters := query{
		"encoding":  "base64",
		"atLeast":   options.AtLeast,
		"timeoutMs": durationMs(timeout),
		"partition": options.Partition,
		"max":       options.Max,
	}
	if options.Uncommitted {
		parameters["isolation"] = "read_uncommitted"
	}
	read, err := fetch[[]recordJSON](ctx, b, get("topics", topic, "records").withQuery(parameters).waiting(timeout))
	if err != nil {
		return nil, err
	}
	records := make([]Record, len(read))
	for i, r := range read {
		records[i] = Record{r.Topic, r.Partition, r.Offset, timeOf(r.Timestamp), r.Key, r.Value, r.Headers, r.Transaction}
	}
	return records, nil
}
