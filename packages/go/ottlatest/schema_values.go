package ottlatest

import (
	"encoding"
	"encoding/base64"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"
	"uuid"
)

var strictV1 = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false))
var taggedV1 = jsonv2.JoinOptions(strictV1, jsonv2.WithMarshalers(jsonv2.MarshalToFunc(writeTagged)))

// exactJSON is like [json.Marshal], but refuses a string in which that would replace bytes.
func exactJSON(content any) ([]byte, error) {
	text, err := jsonv2.Marshal(content, strictV1)
	if err != nil {
		// That error lacks the field and the remedy.
		if _, explained := jsonOf(content); explained != nil {
			err = explained
		}
	}
	// The wrappers of a MarshalJSON method's error name this package's internals.
	for {
		wrapper, ok := err.(*json.MarshalerError)
		if !ok {
			return text, err
		}
		err = wrapper.Unwrap()
	}
}

// jsonOf returns the JSON that a schema encodes.
func jsonOf(content any) (json.RawMessage, error) { return jsonv2.Marshal(content, taggedV1) }

// writeTagged marks a value whose type JSON would lose. Otherwise Avro would store the base64 characters of a []byte.
func writeTagged(out *jsontext.Encoder, pointer any) error {
	value := reflect.ValueOf(pointer).Elem()
	if value.Kind() == reflect.String && !utf8.ValidString(value.String()) && !writesOwnForm(pointer) {
		return fmt.Errorf("the string %.40q at %q is not UTF-8; use a []byte for binary data", value, out.StackPointer())
	}
	if isByteSlice(value) && writesOwnForm(pointer) {
		// The library would ignore a method of the pointer type, and write base64.
		return jsonv2.MarshalEncode(out, pointer, jsonv2.WithMarshalers(nil))
	}
	tag, content := tagOf(pointer, value)
	isQuoted, _ := jsonv2.GetOption(out.Options(), jsonv2.StringifyNumbers)
	if tag == "" || isQuoted && (value.CanInt() || value.CanFloat() || tag == "Decimal") || isName(out.StackIndex(out.StackDepth())) {
		return errors.ErrUnsupported
	}
	return out.WriteValue(fmt.Appendf(nil, `{"$ottla%s":%s}`, tag, content))
}

// isName reports that the next token is the key of a map.
func isName(parent jsontext.Kind, tokens int64) bool { return parent == '{' && tokens%2 == 0 }

// tagOf returns an empty tag for a value that needs none.
func tagOf(pointer any, value reflect.Value) (tag, content string) {
	switch item := pointer.(type) {
	case *time.Time:
		// An offset may have seconds, which its text drops.
		return "Time", fmt.Sprintf("[%q,%q]", item.UTC().Format(time.RFC3339Nano), item.Format(time.RFC3339Nano))
	case *time.Duration:
		digits := fmt.Sprintf("%+011d", *item)
		return "Time", fmt.Sprintf(`["PT%s.%sS",%d]`, strings.TrimPrefix(digits[:len(digits)-9], "+"), digits[len(digits)-9:], *item)
	case *json.Number:
		if text, err := json.Marshal(item); err == nil {
			return "Decimal", string(text)
		}
	case encoding.TextMarshaler:
		// This finds the UUID of every library.
		if value.Kind() == reflect.Array && value.CanConvert(reflect.TypeFor[uuid.UUID]()) {
			id := value.Convert(reflect.TypeFor[uuid.UUID]()).Interface()
			if text, _ := json.Marshal(item); string(text) == fmt.Sprintf("%q", id) {
				return "Uuid", string(text)
			}
		}
	}
	switch {
	case writesOwnForm(pointer):
	case isByteSlice(value) && !value.IsNil():
		return "Bytes", `"` + base64.StdEncoding.EncodeToString(value.Bytes()) + `"`
	case value.CanFloat() && needsTag(value.Float()):
		return "Number", strings.NewReplacer("+", "", "Inf", "Infinity").Replace(fmt.Sprintf(`"%.0f"`, value.Float()))
	}
	return "", ""
}

// needsTag is true for a number that JSON lacks, and for one that may be a rounded integer.
func needsTag(number float64) bool {
	return math.IsNaN(number) || math.IsInf(number, 0) || math.Abs(number) >= 1<<53 && math.Abs(number) <= 1<<64
}

func writesOwnForm(pointer any) bool {
	switch pointer.(type) {
	case json.Marshaler, jsonv2.MarshalerTo, encoding.TextMarshaler, encoding.TextAppender:
		return true
	}
	return false
}
