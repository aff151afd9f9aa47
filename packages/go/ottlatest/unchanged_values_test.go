package ottlatest

import (
	"encoding/hex"
	"encoding/json"
	"math"
	"strings"
	"testing"
	"time"
)

func TestAvroBytesAreReadBackUnchanged(t *testing.T) {
	kafka := Start(t)
	kafka.RegisterSchema("key", NewSchema{Schema: `"bytes"`})
	kafka.RegisterSchema("value", NewSchema{Schema: `{"type":"record","name":"File","fields":[
		{"name":"data","type":"bytes"},{"name":"hash","type":{"type":"fixed","name":"Hash","size":2}},
		{"name":"parts","type":{"type":"map","values":{"type":"array","items":["null","bytes"]}}},
		{"name":"name","type":"string"},{"name":"raw","type":"string"}]}`})
	type Base struct {
		Hash Bytes `json:"hash"`
	}
	type file struct {
		*Base
		Data  []byte              `json:"data"`
		Parts map[string][][]byte `json:"parts"`
		Name  string              `json:"name"`
		Raw   json.RawMessage     `json:"raw"`
	}
	written := file{&Base{Bytes{0, 0xff}}, []byte("test"), map[string][][]byte{"a": {nil, {}, {0x80}}}, "€", []byte(`"<"`)}
	kafka.ProduceWith("files", ProduceOptions{KeySchema: "key", ValueSchema: "value"}, NewRecord{Key: []byte("abcd"), Value: written})
	record := kafka.RecordsWith("files", RecordsOptions{Decode: true})[0]

	var read file
	var key []byte
	var untagged struct{ Data []byte }
	equal(t, []error{record.DecodeValue(&read), record.DecodeKey(&key), record.DecodeValue(&untagged)}, []error{nil, nil, nil})
	equal(t, read, written)
	equal(t, []string{string(key), string(untagged.Data)}, []string{"abcd", "test"})
	contains(t, record.DecodeValue(&struct{ Name []byte }{}).Error(), "not Avro's bytes")
}

func TestProtobufBytesAreReadBackUnchanged(t *testing.T) {
	kafka := Start(t)
	kafka.RegisterSchema("value", NewSchema{Type: Protobuf, Schema: `syntax = "proto3"; message File { bytes Data = 1; }`})
	type file struct{ Data []byte }
	kafka.ProduceWith("files", ProduceOptions{ValueSchema: "value"}, NewRecord{Value: file{[]byte("test")}})
	var read file
	equal(t, kafka.RecordsWith("files", RecordsOptions{Decode: true})[0].DecodeValue(&read), nil)
	equal(t, string(read.Data), "test")
}

func TestTextThatJSONWouldChangeIsRefused(t *testing.T) {
	kafka := Start(t)
	for _, record := range []NewRecord{{Value: map[string]string{"id": "\xff"}}, {Headers: []Header{{Name: "\xff"}}}} {
		contains(t, errorOf(kafka.Broker().Produce(ctx, "orders", record)).Error(), "not UTF-8")
	}
	check := DeliveryCheck{From: []string{"orders"}, IDs: []string{"\xff"}}
	contains(t, errorOf(kafka.Broker().VerifyDelivery(ctx, check)).Error(), "not UTF-8")

	kafka.Produce("orders", NewRecord{Key: "\xff", Value: []string{"\ufffd", `\ufffd`}})
	equal(t, kafka.Records("orders")[0].Key, []byte{0xff})
}

type hexBytes []byte

func (b *hexBytes) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, *b), nil }

func (b *hexBytes) UnmarshalText(text []byte) (err error) {
	*b, err = hex.DecodeString(string(text))
	return err
}

// epochMillis reads only a number, although the field also has a form as text.
type epochMillis struct{ count int64 }

func (m epochMillis) MarshalJSON() ([]byte, error)     { return json.Marshal(m.count) }
func (m *epochMillis) UnmarshalJSON(text []byte) error { return json.Unmarshal(text, &m.count) }

func TestTagsAndMethodsKeepTheirMeaning(t *testing.T) {
	kafka := Start(t)
	schema := `{"type":"record","name":"Own","fields":[
		{"name":"Wait","type":"string"},{"name":"On","type":"string"},{"name":"Count","type":"string"},{"name":"Hex","type":"string"},
		{"name":"Nanos","type":"long"},{"name":"Own","type":MILLIS},{"name":"Number","type":MILLIS},{"name":"Any","type":MILLIS},
		{"name":"ByTime","type":{"type":"map","values":MILLIS}},{"name":"ByName","type":{"type":"map","values":MILLIS}}]}`
	kafka.RegisterSchema("own-value", NewSchema{Schema: strings.ReplaceAll(schema, "MILLIS", `{"type":"long","logicalType":"timestamp-millis"}`)})
	type own struct {
		Wait   time.Duration `json:",string"`
		On     bool          `json:",string"`
		Count  int64         `json:",string"`
		Hex    hexBytes
		Nanos  time.Duration
		Own    epochMillis
		Number int64
		Any    any
		ByTime map[time.Time]time.Time
		ByName map[string]time.Time
	}
	at := time.UnixMilli(5).UTC()
	written := own{time.Second, true, 7, hexBytes{0xff}, time.Second, epochMillis{5}, 5, 5.0,
		map[time.Time]time.Time{at: at}, map[string]time.Time{"a/~b": at, "": at.Add(time.Second)}}
	kafka.Produce("own", NewRecord{Value: written})

	var read own
	equal(t, kafka.Records("own")[0].JSON(&read), nil)
	equal(t, read, written)
}

func TestATimeIsAWholeKeyOrValue(t *testing.T) {
	kafka := Start(t)
	kafka.RegisterSchema("days-key", NewSchema{Schema: `{"type":"int","logicalType":"date"}`})
	kafka.RegisterSchema("days-value", NewSchema{Schema: `{"type":"long","logicalType":"local-timestamp-millis"}`})
	day := time.Date(2025, 1, 31, 0, 0, 0, 0, time.UTC)
	kafka.Produce("days", NewRecord{Key: day, Value: 5})

	var read time.Time
	record := kafka.Records("days")[0]
	equal(t, record.DecodeKey(&read), nil)
	equal(t, read, day)
	failsWith(t, record.JSON(&read), CodeInvalidArgument, "1970-01-01T00:00:00.005", "change that field's type")
	failsWith(t, errorOf(kafka.Broker().Produce(ctx, "plain", NewRecord{Value: math.NaN()})), CodeInvalidArgument, "NaN", "Only a schema")
}

func TestARecordThatJSONCannotHoldNamesNoInternalType(t *testing.T) {
	_, err := NewRecord{Value: make(chan int)}.MarshalJSON()
	if err == nil || !strings.HasPrefix(err.Error(), "cannot write the value of a record as JSON") {
		t.Fatalf("got %v", err)
	}
}
