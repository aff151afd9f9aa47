package ottlatest

import (
	"encoding/json"
	"io"
	"math"
	"strings"
	"testing"
	"time"
)

const orderSchema = `{"type":"record","name":"Order","fields":[{"name":"id","type":"long"},
	{"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":30,"scale":2}},{"name":"tag","type":"bytes"}]}`

func TestASubjectEvolves(t *testing.T) {
	kafka := Start(t)
	const subject = "shop/orders"
	first := kafka.RegisterSchema(subject, NewSchema{Schema: orderSchema})
	equal(t, kafka.Schemas(), []SubjectSummary{{subject, 1, first.ID, Avro}})

	longer := NewSchema{Schema: strings.Replace(orderSchema, "[", `[{"name":"note","type":"string"},`, 1)}
	check := kafka.CheckSchema(subject, longer)
	equal(t, check.Compatible, false)
	contains(t, check.Messages[0], "note")
	failsWith(t, errorOf(kafka.Broker().RegisterSchema(ctx, subject, longer)), CodeInvalidArgument, "note")

	kafka.SetCompatibility(subject, CompatibilityForward)
	equal(t, kafka.RegisterSchema(subject, longer).Version, 2)
	details := must(kafka.Broker().Schema(ctx, subject, SchemaOptions{Version: 1}))
	equal(t, details, SchemaDetails{first, []int{1, 2}, CompatibilityForward, []SubjectVersion{}})
	kafka.SetCompatibility(subject, "")
	kafka.DeleteSubject(subject, DeleteSubjectOptions{Version: 2})
	equal(t, kafka.Schema(subject), SchemaDetails{first, []int{1}, CompatibilityBackward, []SubjectVersion{}})
	kafka.DeleteSubject(subject, DeleteSubjectOptions{Permanent: true})
	failsWith(t, errorOf(kafka.Broker().Schema(ctx, subject, SchemaOptions{})), CodeNotFound)
}

func TestTheSubjectOfATopicNeedsNoOption(t *testing.T) {
	kafka := Start(t)
	const events = `syntax = "proto3"; message First { bytes tag = 1; } message Second { bytes tag = 1; }`
	kafka.RegisterSchema("events-value", NewSchema{Type: Protobuf, Schema: events})
	kafka.RegisterSchema("events-key", NewSchema{Schema: `"string"`})
	type event struct {
		Tag []byte `json:"tag"`
	}
	kafka.Produce("events", NewRecord{Key: "a", Value: event{[]byte{0xff}}}, NewRecord{Value: "poison"})
	kafka.ProduceWith("events", ProduceOptions{ValueMessage: "Second"}, NewRecord{Value: event{}})
	edited := kafka.Records("events")[2].Copy()
	edited.Value = event{[]byte{1}}
	kafka.Produce("events", edited)

	records := kafka.Records("events")
	var read event
	equal(t, records[0].JSON(&read), nil)
	equal(t, read, event{[]byte{0xff}})
	equal(t, []string{string(records[0].DecodedKey), records[1].Text(), records[3].ValueSchema.Message}, []string{`"a"`, "poison", "Second"})
}

func TestEncodedRecordsAreExact(t *testing.T) {
	kafka := Start(t)
	id := kafka.RegisterSchema("sales-value", NewSchema{Schema: orderSchema}).ID
	kafka.RegisterSchema("sales-key", NewSchema{Schema: `"string"`})
	const price = "12345678901234567890.10"
	value := map[string]any{"id": int64(math.MaxInt64), "price": json.Number(price), "tag": Bytes{0xff}}
	kafka.ProduceWith("sales", ProduceOptions{KeySchema: "sales-key", ValueSchemaID: id}, NewRecord{Key: "a", Value: value}, NewRecord{})

	records := kafka.RecordsWith("sales", RecordsOptions{Decode: true})
	var key string
	var decoded map[string]any
	equal(t, records[0].DecodeKey(&key), nil)
	equal(t, records[0].DecodeValue(&decoded), nil)
	equal(t, key, "a")
	equal(t, decoded, map[string]any{"id": json.Number("9223372036854775807"), "price": price, "tag": "\u00ff"})
	equal(t, records[0].ValueSchema, &RecordSchema{ID: id, Type: Avro})
	equal(t, records[1].Value, nil)

	kafka.ProduceWith("copies", ProduceOptions{ValueSchema: "sales-value"}, NewRecord{Key: "a", Value: records[0].DecodedValue})
	copied := kafka.Records("copies")[0]
	equal(t, [][]byte{copied.Key, copied.Value}, [][]byte{[]byte("a"), records[0].Value})
	failsWith(t, copied.DecodeKey(&key), CodeInvalidArgument, "it has no schema")

	found := must(kafka.Broker().BrowseRecords(ctx, "sales", PageOptions{Search: "67890.10", Decode: true})).Records
	equal(t, found[0].Value.DecodedJSON, string(records[0].DecodedValue))
}

func TestAProtobufMessageWithItsIDInAHeader(t *testing.T) {
	kafka := Start(t)
	const proto = `syntax = "proto3"; package shop; message First {} message Second { int64 id = 1; }`
	id := kafka.RegisterSchema("events", NewSchema{Type: Protobuf, Schema: proto}).ID
	options := ProduceOptions{ValueSchema: "events", ValueMessage: "shop.Second", SchemaIDInHeader: true}
	kafka.ProduceWith("events", options, NewRecord{Value: map[string]int64{"id": math.MinInt64}})
	event := kafka.RecordsWith("events", RecordsOptions{Decode: true})[0]
	equal(t, string(event.DecodedValue), `{"id":"-9223372036854775808"}`)
	equal(t, event.ValueSchema, &RecordSchema{id, Protobuf, "shop.Second", "header"})
}

func TestBadEncodedRecordsAreExplained(t *testing.T) {
	kafka := Start(t)
	id := kafka.RegisterSchema("totals", NewSchema{Type: JSONSchema, Schema: `{"required":["total"]}`}).ID
	_, err := kafka.Broker().ProduceWith(ctx, "totals", ProduceOptions{ValueSchema: "totals"}, NewRecord{Value: struct{}{}})
	failsWith(t, err, CodeInvalidArgument, "records[0].value.total is required")
	kafka.Produce("totals", NewRecord{Value: []byte{0, 0, 0, 0, byte(id), '{'}})
	broken := kafka.RecordsWith("totals", RecordsOptions{Decode: true})[0]
	contains(t, broken.ValueError, "not valid JSON")
	failsWith(t, broken.DecodeValue(new(any)), CodeInvalidArgument, broken.ValueError)
}

func TestSchemasAtStartup(t *testing.T) {
	list := NewSchema{Schema: `{"type":"array","items":"Order"}`, References: []SchemaReference{{"Order", "z", -1}}}
	seed := SeedWith(ProduceOptions{ValueSchema: "a"}, NewRecord{Value: json.RawMessage(`[]`)})
	kafka := Start(t, Schema("z", NewSchema{Schema: orderSchema}), Schema("a", list), Topic("lists", 1, seed), RegistryPort(0))
	kafka.CreateTopic("later", 1, seed)
	for _, topic := range []string{"lists", "later"} {
		equal(t, string(kafka.RecordsWith(topic, RecordsOptions{Decode: true})[0].DecodedValue), "[]")
	}

	kafka.RegisterSchema("later", NewSchema{Schema: `"int"`})
	kafka.Reset()
	equal(t, len(kafka.Schemas()), 3)
	kafka.ResetWith(ResetOptions{Schemas: true})
	equal(t, kafka.SchemaRegistryURL() == kafka.HTTPURL(), false)
	response := must(newHTTPClient(nil).Get(kafka.SchemaRegistryURL() + "/subjects"))
	defer response.Body.Close()
	equal(t, string(must(io.ReadAll(response.Body))), `["a","z"]`)
}

func TestTheRegistryCanBeOff(t *testing.T) {
	kafka := Start(t, SchemaRegistry(false))
	equal(t, kafka.SchemaRegistryURL(), "")
	failsWith(t, errorOf(kafka.Broker().Schemas(ctx)), CodeNotEnabled)
}

func TestValuesKeepTheirTypesForASchema(t *testing.T) {
	type base struct{ Data, Hidden []byte }
	value := struct {
		base
		Hidden string
		Items  map[int][]any `json:"items,omitempty"`
		Raw    json.RawMessage
	}{base{[]byte("hi"), []byte("hi")}, "aGk=", map[int][]any{7: {nil, []byte("hi"), time.Unix(0, 0).UTC(), 1e16, 1}}, []byte(`"a"`)}
	equal(t, string(must(jsonOf(&value))), `{"Data":{"$ottlaBytes":"aGk="},"Hidden":"aGk=","items":{"7":[null,{"$ottlaBytes":"aGk="},`+
		`{"$ottlaTime":["1970-01-01T00:00:00Z","1970-01-01T00:00:00Z"]},{"$ottlaNumber":"10000000000000000"},1]},"Raw":"a"}`)
	contains(t, errorOf(jsonOf([]string{"\xff"})).Error(), "not UTF-8")
}

func TestOneValueInPlainDataKeepsItsType(t *testing.T) {
	type link struct {
		*link
		Item any
	}
	for tag, item := range map[string]any{"$ottlaBytes": []byte("hi"), "$ottlaTime": time.Unix(0, 0), "$ottlaNumber": 1e16} {
		value := &link{Item: map[string][1]any{"a": {item}}}
		contains(t, string(must(jsonOf(value))), tag)
		value.link = value
		contains(t, string(must(jsonOf(value))), tag)
	}
	contains(t, errorOf(jsonOf(map[string]int{"\xff": 1})).Error(), "not UTF-8")
}
