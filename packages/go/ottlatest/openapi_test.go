package ottlatest

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// These tests call every method of Broker with every argument filled in, and compare the requests and the results with the
// OpenAPI description of the running broker. A new route or field therefore fails them until the client has it.

type schema struct {
	Ref                  string `json:"$ref"`
	AdditionalProperties json.RawMessage
	Type                 any
	Enum                 []any
	Properties           map[string]*schema
	Items                *schema
	AnyOf                []*schema
}

type content map[string]struct{ Schema *schema }

type operation struct {
	OperationID string
	Parameters  []struct{ Name, In string }
	RequestBody struct{ Content content }
	Responses   map[string]struct{ Content content }
}

type description struct {
	Paths      map[string]map[string]operation
	Components struct{ Schemas map[string]*schema }
}

// The client writes all headers in base64, so it has no use for their other form. This test's keys and values are text.
var unusedInputs = map[string][]string{"produce": {"headers.value", "keyBase64", "valueBase64", "typedKey", "typedValue"}}

// CopyRecords returns only after the last step, which has no progress to report.
var unusedOutputs = map[string][]string{"CopyRecords": {"cursor", "remaining"}}

func describe() description { return must(fetch[description](ctx, shared, get("openapi.json"))) }

func (d description) resolve(s *schema) *schema {
	if s != nil && s.Ref != "" {
		return d.resolve(d.Components.Schemas[strings.TrimPrefix(s.Ref, "#/components/schemas/")])
	}
	return s
}

func (d description) operationOf(r *http.Request) (operation, bool) {
	for path, methods := range d.Paths {
		matches := slices.EqualFunc(strings.Split(path, "/"), strings.Split(r.URL.EscapedPath(), "/"), func(part, segment string) bool {
			return part == segment || strings.HasPrefix(part, "{")
		})
		if found, ok := methods[strings.ToLower(r.Method)]; ok && matches {
			return found, true
		}
	}
	return operation{}, false
}

// fields lists the properties of a schema at any depth, such as open.offset.
func (d description) fields(s *schema, prefix string) (names []string) {
	if s = d.resolve(s); s == nil {
		return nil
	}
	for name, property := range s.Properties {
		names = append(append(names, prefix+name), d.fields(property, prefix+name+".")...)
	}
	for _, part := range append([]*schema{s.Items}, s.AnyOf...) {
		names = append(names, d.fields(part, prefix)...)
	}
	return names
}

func fieldsOfJSON(value any, prefix string) (names []string) {
	switch value := value.(type) {
	case map[string]any:
		for name, property := range value {
			names = append(append(names, prefix+name), fieldsOfJSON(property, prefix+name+".")...)
		}
	case []any:
		for _, item := range value {
			names = append(names, fieldsOfJSON(item, prefix)...)
		}
	}
	return names
}

// sample returns a value of the schema in which one field is omitted.
func (d description) sample(s *schema, prefix, omitted string) any {
	switch s = d.resolve(s); {
	case len(s.AnyOf) > 0:
		return d.sample(s.AnyOf[0], prefix, omitted)
	case len(s.Enum) > 0:
		return s.Enum[len(s.Enum)-1]
	case s.Type == "array":
		return []any{d.sample(s.Items, prefix, omitted)}
	case s.Type == "object" && len(s.Properties) == 0:
		// The keyword can also be a boolean, which leaves the type of the values open.
		var values schema
		_ = json.Unmarshal(s.AdditionalProperties, &values)
		return map[string]any{"name": d.sample(&values, prefix, omitted)}
	case s.Type == "object":
		object := map[string]any{}
		for name, property := range s.Properties {
			// An exact timestamp takes the place of the rounded one.
			if prefix+name != omitted && !(name == "exactTimestamp" && prefix+"timestamp" == omitted) {
				object[name] = d.sample(property, prefix+name+".", omitted)
			}
		}
		return object
	case s.Type == "boolean":
		return true
	case s.Type == "integer" || s.Type == "number":
		return 7
	}
	// This text is also valid as base64 and as a number.
	return "1234"
}

// mapKey distinguishes the entries of a map from the fields of an input.
const mapKey = "text"

// filled returns a value of the type that has no zero field.
func filled(kind reflect.Type, target SeekTarget) reflect.Value {
	topicOption := TopicOption(func(o *topicOptions) { Replicas(1)(o); TopicConfig(mapKey, 1)(o) })
	for _, known := range []any{time.UnixMilli(1), topicOption, target} {
		if reflect.TypeOf(known) == kind {
			return reflect.ValueOf(known)
		}
	}
	value := reflect.New(kind).Elem()
	switch kind.Kind() {
	case reflect.Struct:
		for i := range kind.NumField() {
			if kind.Field(i).IsExported() {
				value.Field(i).Set(filled(kind.Field(i).Type, target))
			}
		}
	case reflect.Pointer:
		value.Set(filled(kind.Elem(), target).Addr())
	case reflect.Map:
		value.Set(reflect.MakeMap(kind))
		value.SetMapIndex(reflect.ValueOf(mapKey), filled(kind.Elem(), target))
	case reflect.Slice:
		value.Set(reflect.Append(value, filled(kind.Elem(), target)))
	case reflect.String, reflect.Interface:
		value.Set(reflect.ValueOf("text").Convert(kind))
	case reflect.Func:
		// A callback is not an input of the HTTP API.
	case reflect.Bool:
		value.SetBool(true)
	default:
		value.Set(reflect.ValueOf(1).Convert(kind))
	}
	return value
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// callMethod calls a method of a Broker whose requests go to a function instead of a server.
func callMethod(method reflect.Method, target SeekTarget, respond func(*http.Request) any) []reflect.Value {
	transport := roundTripper(func(r *http.Request) (*http.Response, error) {
		body := io.NopCloser(bytes.NewReader(must(json.Marshal(respond(r)))))
		return &http.Response{StatusCode: http.StatusOK, Body: body}, nil
	})
	broker := &Broker{client: &http.Client{Transport: transport}}
	args := []reflect.Value{reflect.ValueOf(broker), reflect.ValueOf(ctx)}
	for i := len(args); i < method.Type.NumIn(); i++ {
		args = append(args, filled(method.Type.In(i), target))
	}
	if method.Type.IsVariadic() {
		return method.Func.CallSlice(args)
	}
	return method.Func.Call(args)
}

func apiMethods() (methods []reflect.Method) {
	kind := reflect.TypeFor[*Broker]()
	for method := range kind.Methods() {
		if method.Type.NumIn() > 1 && method.Type.In(1) == reflect.TypeFor[context.Context]() {
			methods = append(methods, method)
		}
	}
	return methods
}

func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

func TestEveryOperationAndInputIsSent(t *testing.T) {
	api := describe()
	sent := map[string][]string{}
	for _, method := range apiMethods() {
		targets := []SeekTarget{AtOffset(1), AtTime(time.UnixMilli(1))}
		if method.Name == "SeekGroup" {
			targets = append(targets, ShiftBy(1), OffsetsOf("text"))
		}
		for _, target := range targets {
			callMethod(method, target, func(r *http.Request) any {
				found, ok := api.operationOf(r)
				if !ok {
					t.Errorf("%s calls %s %s, which does not exist", method.Name, r.Method, r.URL.Path)
				}
				var body any
				_ = json.NewDecoder(r.Body).Decode(&body)
				names := fieldsOfJSON(body, "")
				for name := range r.URL.Query() {
					names = append(names, "?"+name)
				}
				names = slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "."+mapKey) })
				sent[found.OperationID] = append(sent[found.OperationID], names...)
				if method.Name == "CopyRecords" && !slices.Contains(names, "cursor") {
					return copyStep{Cursor: "next"}
				}
				return nil
			})
		}
	}
	for _, methods := range api.Paths {
		for _, each := range methods {
			want := slices.DeleteFunc(api.fields(each.RequestBody.Content["application/json"].Schema, ""), func(name string) bool {
				return slices.Contains(unusedInputs[each.OperationID], name)
			})
			for _, parameter := range each.Parameters {
				if parameter.In == "query" {
					want = append(want, "?"+parameter.Name)
				}
			}
			got, isCalled := sent[each.OperationID]
			if got, want = sortedSet(got), sortedSet(want); !isCalled {
				t.Errorf("no method calls %s", each.OperationID)
			} else if !slices.Equal(got, want) {
				t.Errorf("%s is sent with %v, but has the inputs %v", each.OperationID, got, want)
			}
		}
	}
}

func TestEveryOutputIsRead(t *testing.T) {
	api := describe()
	for _, method := range apiMethods() {
		// LeaderOf is derived from Partitions. TestRecordsKeepEveryByte covers Records, whose schema has several forms.
		if method.Name == "LeaderOf" || method.Name == "Records" {
			continue
		}
		var response *schema
		resultWithout := func(field string) []any {
			var result []any
			for _, value := range callMethod(method, Latest(), func(r *http.Request) any {
				found, _ := api.operationOf(r)
				for _, status := range []string{"200", "201"} {
					if success, ok := found.Responses[status]; ok {
						response = success.Content["application/json"].Schema
						sample := api.sample(response, "", field)
						for _, name := range unusedOutputs[method.Name] {
							delete(sample.(map[string]any), name)
						}
						return sample
					}
				}
				return nil
			}) {
				result = append(result, value.Interface())
			}
			return result
		}
		whole := resultWithout("")
		if err := whole[len(whole)-1]; err != nil {
			t.Errorf("%s: %v", method.Name, err)
		}
		for _, field := range api.fields(response, "") {
			if !slices.Contains(unusedOutputs[method.Name], field) && reflect.DeepEqual(resultWithout(field), whole) {
				t.Errorf("%s ignores the output %s", method.Name, field)
			}
		}
	}
}
