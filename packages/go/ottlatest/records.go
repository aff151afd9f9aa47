package ottlatest

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"reflect"
	"slices"
	"time"
	"unicode/utf8"
)

// NewRecord is a record to produce.
type NewRecord struct {
	// Key and Value are written as they are if they are strings or byte slices, and otherwise as JSON, which the topic's
	// mapping or subject encodes. Nil is Kafka's null, so a nil Value is a tombstone.
	Key, Value any
	Headers    []Header
	// Partition defaults to the one that the partitioner chooses for the key, and to 0 without a key.
	Partition *int
	// Timestamp defaults to the current time.
	Timestamp time.Time
	// transaction marks the copy of a record that was never committed, which the broker refuses.
	transaction string
	// readKey and readValue are those of the record that this one copies.
	readKey, readValue readContent
}

type readContent struct {
	stored  []byte
	decoded json.RawMessage
	schema  *RecordSchema
}

// Header is a record header. A nil Value is Kafka's null.
type Header struct {
	Name  string `json:"name"`
	Value []byte `json:"valueBase64"`
}

// MarshalJSON writes the form that the HTTP API and seed files use.
func (r NewRecord) MarshalJSON() ([]byte, error) { return exactJSON(newRecordJSON{NewRecord: r}) }

// newRecordJSON knows which fields the call names a schema for.
type newRecordJSON struct {
	NewRecord
	hasKeySchema, hasValueSchema bool
}

// MarshalJSONTo saves the copy and the second validation that the result of a MarshalJSON gets.
func (r newRecordJSON) MarshalJSONTo(out *jsontext.Encoder) error {
	fields := map[string]any{}
	set := func(name string, content any, read readContent, hasSchema bool) (err error) {
		if read.schema != nil && read.schema.Message != "" {
			fields[name+"Schema"] = map[string]string{"message": read.schema.Message}
		}
		if stored, _ := content.([]byte); hasSchema && stored != nil && read.decoded != nil && bytes.Equal(stored, read.stored) {
			content = read.decoded
		}
		if hasSchema {
			fields[name], err = jsonOf(content)
		} else {
			err = setContent(fields, name, content)
		}
		if err != nil {
			return fmt.Errorf("cannot write the %s of a record as JSON: %w", name, err)
		}
		return nil
	}
	if err := set("key", r.Key, r.readKey, r.hasKeySchema); err != nil {
		return err
	}
	if err := set("value", r.Value, r.readValue, r.hasValueSchema); err != nil {
		return err
	}
	if len(r.Headers) > 0 {
		fields["headers"] = r.Headers
	}
	if r.transaction != "" {
		fields["transaction"] = r.transaction
	}
	if r.Partition != nil {
		fields["partition"] = r.Partition
	}
	if timestamp := epochMs(r.Timestamp); timestamp != nil {
		fields["timestamp"] = timestamp
	}
	return jsonv2.MarshalEncode(out, fields)
}

// setContent gives structured data a form with and without a schema, because only the broker knows the topic's.
func setContent(fields map[string]any, name string, content any) error {
	plain, err := bytesOf(content)
	value := reflect.ValueOf(content)
	_, isRaw := content.(json.RawMessage)
	switch {
	case err != nil:
		// Only a schema can encode NaN.
		fields[name+"Error"] = fmt.Sprintf("cannot be written as JSON: %v.", err)
	case value.Kind() == reflect.String && utf8.Valid(plain):
		fields[name] = string(plain)
		return nil
	default:
		fields[name+"Base64"] = plain
		if plain == nil || value.Kind() == reflect.String || isByteSlice(value) && !(isRaw && json.Valid(plain)) {
			return nil
		}
	}
	fields[map[string]string{"key": "decodedKey", "value": "decodedValue"}[name]], err = jsonOf(content)
	return err
}

func isByteSlice(value reflect.Value) bool {
	return value.Kind() == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8
}

// bytesOf uses reflection so that named types, such as an ID type or json.RawMessage, count as what they are made of.
func bytesOf(content any) ([]byte, error) {
	switch value := reflect.ValueOf(content); {
	case content == nil, value.Kind() == reflect.Pointer && value.IsNil():
		return nil, nil
	case value.Kind() == reflect.String:
		return []byte(value.String()), nil
	case isByteSlice(value):
		return value.Bytes(), nil
	}
	return exactJSON(content)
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

	// The remaining fields are empty for a key or a value that has no schema.

	// DecodedKey and DecodedValue are JSON in which every number has its exact digits. See [Record.DecodeValue].
	DecodedKey, DecodedValue json.RawMessage
	KeySchema, ValueSchema   *RecordSchema
	// KeyError and ValueError say why a key or a value that seems to name a schema could not be decoded.
	KeyError, ValueError string

	logicalKey, logicalValue string
}

// recordJSON is a record with encoding=base64.
type recordJSON struct {
	Topic        string        `json:"topic"`
	Partition    int           `json:"partition"`
	Offset       int64         `json:"offset"`
	Timestamp    int64         `json:"timestamp"`
	Key          []byte        `json:"keyBase64"`
	Value        []byte        `json:"valueBase64"`
	Headers      []Header      `json:"headers"`
	Transaction  string        `json:"transaction"`
	DecodedKey   string        `json:"decodedKeyJson"`
	DecodedValue string        `json:"decodedValueJson"`
	LogicalKey   string        `json:"logicalKeyJson"`
	LogicalValue string        `json:"logicalValueJson"`
	KeySchema    *RecordSchema `json:"keySchema"`
	ValueSchema  *RecordSchema `json:"valueSchema"`
	KeyError     string        `json:"keyError"`
	ValueError   string        `json:"valueError"`
}

// Text returns the value as a string.
func (r Record) Text() string { return string(r.Value) }

// JSON stores the value in the target, as [json.Unmarshal] does, after decoding it if it has a schema. Bytes, times,
// durations and numbers then fit the types that they were written from. A tombstone counts as null.
func (r Record) JSON(target any) error {
	if r.DecodedValue != nil || r.ValueError != "" {
		return r.decode("value", r.Value, r.DecodedValue, r.logicalValue, r.ValueSchema, r.ValueError, target, false)
	}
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
	for _, header := range slices.Backward(r.Headers) {
		if header.Name == name {
			return string(header.Value)
		}
	}
	return ""
}

// Copy returns a record to produce with the same key, value, headers and timestamp. Its key chooses its partition.
func (r Record) Copy() NewRecord {
	return NewRecord{
		Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp, transaction: r.Transaction,
		readKey: readContent{r.Key, r.DecodedKey, r.KeySchema}, readValue: readContent{r.Value, r.DecodedValue, r.ValueSchema},
	}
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
	// Timeout limits that wait, and defaults to the [WaitTimeout] option. Without AtLeast, the call waits this long for a
	// first record.
	Timeout   time.Duration
	Partition *int
	// Max returns at most this many records, starting with the oldest.
	Max int
	// Uncommitted includes the records of open and aborted transactions.
	Uncommitted bool
	// Decode fails the call if the decoded records exceed the limit of a result. Otherwise decoding ends there.
	Decode bool
	// Filter is an expression that a record must match, such as value.total > 10. AtLeast and Max count the matches.
	Filter string
	// NoSchemaID decodes records that have no schema ID with KeySchema and ValueSchema.
	NoSchemaID bool
	// KeySchema and ValueSchema are subjects, or the digits of IDs.
	KeySchema, ValueSchema string
	// KeyMessage and ValueMessage name Protobuf messages. They default to the first message of the schema.
	KeyMessage, ValueMessage string
}

// Produce writes records, and returns their positions when all in-sync replicas have them. A call is not atomic.
func (b *Broker) Produce(ctx context.Context, topic string, records ...NewRecord) ([]RecordPosition, error) {
	return b.ProduceWith(ctx, topic, ProduceOptions{}, records...)
}

// ProduceWith is like [Broker.Produce], with options such as schemas and compression.
func (b *Broker) ProduceWith(ctx context.Context, topic string, options ProduceOptions, records ...NewRecord) ([]RecordPosition, error) {
	call := post("topics", topic, "records").withQuery(options.fields()).withBody(options.recordsJSON(records))
	written, err := fetch[[]positionJSON](ctx, b, call)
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
		"logical":   true,
		"atLeast":   options.AtLeast,
		"timeoutMs": durationMs(timeout),
		"partition": options.Partition,
		"max":       options.Max,
		"decode":    options.Decode,
		"filter":    options.Filter,
	}
	if options.Timeout == 0 {
		// With a count, even of 0, the default time does not make the call wait for a record.
		parameters["atLeast"] = &options.AtLeast
	}
	parameters["keySchema"], parameters["keyMessage"] = options.KeySchema, options.KeyMessage
	parameters["valueSchema"], parameters["valueMessage"] = options.ValueSchema, options.ValueMessage
	if options.NoSchemaID {
		parameters["schemaIdIn"] = "none"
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
		records[i] = Record{
			r.Topic, r.Partition, r.Offset, timeOf(r.Timestamp), r.Key, r.Value, r.Headers, r.Transaction,
			rawJSON(r.DecodedKey), rawJSON(r.DecodedValue), r.KeySchema, r.ValueSchema, r.KeyError, r.ValueError,
			r.LogicalKey, r.LogicalValue,
		}
	}
	return records, nil
}
