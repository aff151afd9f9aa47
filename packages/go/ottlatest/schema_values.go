package ottlatest

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"
)

// jsonOf returns the JSON that a schema encodes.
func jsonOf(content any) (json.RawMessage, error) {
	text, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	return withTags(text, reflect.ValueOf(content))
}

// exactJSON is like [json.Marshal], but refuses a string in which that would replace bytes.
func exactJSON(content any) ([]byte, error) {
	text, err := json.Marshal(content)
	// json.Marshal writes U+FFFD for each byte that is not UTF-8. With GOEXPERIMENT=nojsonv2, it writes an escape.
	if err == nil && (bytes.Contains(text, []byte("\ufffd")) || bytes.Contains(text, []byte(`\ufffd`))) {
		_, err = withTags(text, reflect.ValueOf(content))
	}
	return text, err
}

// withTags takes the text that [json.Marshal] wrote for a value, and marks the parts whose type that text has lost.
// Otherwise Avro would store the base64 characters of a []byte.
func withTags(text json.RawMessage, value reflect.Value) (json.RawMessage, error) {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	switch {
	case !value.IsValid() || text[0] == 'n':
		return text, nil
	case value.Type() == reflect.TypeFor[time.Time]():
		return fmt.Appendf(nil, `{"$ottlaTime":%s}`, text), nil
	case hasOwnForm(value):
		return text, nil
	case isByteSlice(value) && text[0] == '"':
		return fmt.Appendf(nil, `{"$ottlaBytes":%s}`, text), nil
	case value.Kind() == reflect.String:
		return text, checkUTF8(value.String())
	case value.CanFloat() && text[0] != '"' && mayBeRounded(value.Float()):
		return fmt.Appendf(nil, `{"$ottlaNumber":"%.0f"}`, value.Float()), nil
	case (text[0] == '[' || text[0] == '{') && !isPlain(value, 0):
		return itemsWithTags(text, value)
	}
	return text, nil
}

func mayBeRounded(number float64) bool {
	return math.Abs(number) >= 1<<53 && math.Abs(number) <= 1<<64
}

// isPlain reports that a value certainly needs no tag, which saves parsing its text.
func isPlain(value reflect.Value, depth int) bool {
	// A field that json.Marshal ignores may lead to a cycle.
	const depthMax = 64
	if !value.IsValid() {
		return true
	}
	if depth > depthMax || hasOwnForm(value) || isByteSlice(value) {
		return false
	}
	switch value.Kind() {
	case reflect.String:
		return utf8.ValidString(value.String())
	case reflect.Float32, reflect.Float64:
		return !mayBeRounded(value.Float())
	case reflect.Pointer, reflect.Interface:
		return isPlain(value.Elem(), depth+1)
	case reflect.Slice, reflect.Array, reflect.Map:
		for key, item := range value.Seq2() {
			if !isPlain(key, depth+1) || !isPlain(item, depth+1) {
				return false
			}
		}
	case reflect.Struct:
		for field, item := range value.Fields() {
			isWritten := (field.IsExported() || field.Anonymous) && field.Tag.Get("json") != "-"
			if isWritten && !isPlain(item, depth+1) {
				return false
			}
		}
	}
	return true
}

func hasOwnForm(value reflect.Value) bool {
	if value.CanAddr() {
		value = value.Addr()
	}
	return value.Type().Implements(reflect.TypeFor[json.Marshaler]()) ||
		value.Type().Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// checkUTF8 refuses text in which [json.Marshal] would replace bytes.
func checkUTF8(text string) error {
	if utf8.ValidString(text) {
		return nil
	}
	return fmt.Errorf("the string %.40q is not UTF-8; use a []byte for binary data", text)
}

// itemsWithTags replaces each item of an array or an object, and keeps the text between them.
func itemsWithTags(text json.RawMessage, value reflect.Value) (json.RawMessage, error) {
	members, err := membersOf(value)
	if err != nil {
		return nil, err
	}
	// The text comes from json.Marshal, so its tokens are valid.
	decoder := json.NewDecoder(bytes.NewReader(text))
	_, _ = decoder.Token()
	var result json.RawMessage
	copied := 0
	for index := 0; decoder.More(); index++ {
		var item reflect.Value
		if text[0] == '[' {
			item = value.Index(index)
		} else {
			name, _ := decoder.Token()
			item = members[fmt.Sprint(name)]
		}
		var plain json.RawMessage
		if err := decoder.Decode(&plain); err != nil {
			return nil, err
		}
		tagged, err := withTags(plain, item)
		if err != nil {
			return nil, err
		}
		end := int(decoder.InputOffset())
		result = append(append(result, text[copied:end-len(plain)]...), tagged...)
		copied = end
	}
	return append(result, text[copied:]...), nil
}

// membersOf returns the values of a map or a struct by their JSON names.
func membersOf(value reflect.Value) (map[string]reflect.Value, error) {
	if value.Kind() == reflect.Struct {
		return structMembers(value), nil
	}
	members := map[string]reflect.Value{}
	if value.Kind() != reflect.Map {
		return members, nil
	}
	for _, key := range value.MapKeys() {
		name := fmt.Sprintf("%d", key.Interface())
		if key.Kind() == reflect.String {
			name = key.String()
		} else if marshaler, ok := key.Interface().(encoding.TextMarshaler); ok {
			// json.Marshal has already reported a failure.
			text, _ := marshaler.MarshalText()
			name = string(text)
		}
		if err := checkUTF8(name); err != nil {
			return nil, err
		}
		members[name] = value.MapIndex(key)
	}
	return members, nil
}

// structMembers visits embedded structs breadth-first, because the shallowest field of a name hides the others.
func structMembers(value reflect.Value) map[string]reflect.Value {
	members := map[string]reflect.Value{}
	visited := map[reflect.Type]bool{}
	for queue := []reflect.Value{value}; len(queue) > 0; queue = queue[1:] {
		owner := queue[0]
		visited[owner.Type()] = true
		for index := range owner.NumField() {
			field := owner.Type().Field(index)
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if inner := reflect.Indirect(owner.Field(index)); field.Anonymous && name == "" && inner.Kind() == reflect.Struct {
				if !visited[inner.Type()] {
					queue = append(queue, inner)
				}
			} else if name = cmp.Or(name, field.Name); (field.IsExported() || field.Anonymous) && !members[name].IsValid() {
				members[name] = owner.Field(index)
			}
		}
	}
	return members
}
