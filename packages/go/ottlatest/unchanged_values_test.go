package ottlatest

import (
	"encoding/json"
	"testing"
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
