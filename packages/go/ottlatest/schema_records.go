package ottlatest

import (
	"encoding/json"
)

// ProduceOptions says how to write records. A key or a value that a schema encodes is converted by [json.Marshal] first,
// so a string is a string value, and a [json.RawMessage] is JSON text. Nil stays Kafka's null.
type ProduceOptions struct {
	// KeySchema and ValueSchema name subjects, whose latest versions are used in place of the topic's own.
	KeySchema, ValueSchema string
	// KeySchemaID and ValueSchemaID name schemas by their IDs, and take precedence over the subjects.
	KeySchemaID, ValueSchemaID int
	// KeyMessage and ValueMessage name Protobuf messages. They default to the first message of the schema.
	KeyMessage, ValueMessage string
	// SchemaIDInHeader names the schema by its GUID in a header, instead of by its ID before the payload.
	SchemaIDInHeader bool
	// NoSchemaID writes only the payload. It takes precedence over SchemaIDInHeader.
	NoSchemaID bool
	// Compression is gzip, snappy, lz4 or zstd. It defaults to none.
	Compression string
	// Spread distributes the records that have neither a key nor a partition round-robin. By default they go to partition 0.
	Spread bool
	// Partitioner hashes keys like java (as in franz-go), librdkafka or sarama, or like a value of
	// librdkafka's partitioner setting. It defaults to the one that the topic's newest keys agree with, or else to java.
	Partitioner string
}

// fields returns the options that are set, by their names in the HTTP API.
func (o ProduceOptions) fields() map[string]any {
	fields := map[string]any{}
	set := func(name string, value any) {
		if value != "" && value != 0 && value != false {
			fields[name] = value
		}
	}
	set("keySchema", o.KeySchema)
	set("keySchema", o.KeySchemaID)
	set("valueSchema", o.ValueSchema)
	set("valueSchema", o.ValueSchemaID)
	set("keyMessage", o.KeyMessage)
	set("valueMessage", o.ValueMessage)
	set("compression", o.Compression)
	set("spread", o.Spread)
	set("partitioner", o.Partitioner)
	if o.SchemaIDInHeader {
		fields["schemaIdIn"] = "header"
	}
	if o.NoSchemaID {
		fields["schemaIdIn"] = "none"
	}
	return fields
}

// recordsJSON prepares records for these options.
func (o ProduceOptions) recordsJSON(records []NewRecord) []newRecordJSON {
	fields := o.fields()
	prepared := make([]newRecordJSON, len(records))
	for i, record := range records {
		prepared[i] = newRecordJSON{record, fields["keySchema"] != nil, fields["valueSchema"] != nil}
	}
	return prepared
}

// Bytes marks bytes in the output of your own MarshalJSON method, where a plain []byte cannot be told from its base64
// text. Anywhere else in a value that a schema encodes, a []byte has the same effect.
type Bytes []byte

// MarshalJSON writes an object, which the broker replaces with the form that bytes have in the schema's format.
func (b Bytes) MarshalJSON() ([]byte, error) {
	if b == nil {
		return []byte("null"), nil
	}
	return json.Marshal(map[string][]byte{"$ottlaBytes": b})
}

// DecodeKey is like [Record.DecodeValue], for the key.
func (r Record) DecodeKey(target any) error {
	return r.decode("key", r.Key, r.DecodedKey, r.logicalKey, r.KeySchema, r.KeyError, target, true)
}

// DecodeValue is like [Record.JSON], except that a number in an interface value is a [json.Number], which keeps its digits.
// It fails if the value was not decoded.
func (r Record) DecodeValue(target any) error {
	return r.decode("value", r.Value, r.DecodedValue, r.logicalValue, r.ValueSchema, r.ValueError, target, true)
}

func (r Record) decode(field string, stored []byte, decoded json.RawMessage, logical string, schema *RecordSchema, reason string, target any, usesNumber bool) error {
	const format = "Cannot decode the %s at offset %d in partition %d of topic %q: %v"
	if stored == nil {
		decoded = json.RawMessage("null")
	}
	if decoded == nil {
		if reason == "" {
			reason = "it has no schema."
		}
		return newError(CodeInvalidArgument, nil, format, field, r.Offset, r.Partition, r.Topic, reason)
	}
	reader := valueReader{isAvro: schema != nil && schema.Type == Avro, usesNumber: usesNumber}
	if err := reader.unmarshal(decoded, logical, target); err != nil {
		return newError(CodeInvalidArgument, err, format, field, r.Offset, r.Partition, r.Topic, err)
	}
	return nil
}

func rawJSON(text string) json.RawMessage {
	if text == "" {
		return nil
	}
	return json.RawMessage(text)
}
