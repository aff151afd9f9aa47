package ottlatest

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// withBase64 prepares decoded Avro for a target of this type. Avro's JSON has one character for each byte, whereas
// [json.Unmarshal] reads a []byte from base64. Text that does not fit the type is left for json.Unmarshal to report.
func withBase64(text json.RawMessage, target reflect.Type) (json.RawMessage, error) {
	for target != nil && target.Kind() == reflect.Pointer {
		target = target.Elem()
	}
	if target == nil || readsOwnForm(target) {
		return text, nil
	}
	var err error
	switch target.Kind() {
	case reflect.Slice, reflect.Array:
		var characters string
		if target.Elem().Kind() == reflect.Uint8 && json.Unmarshal(text, &characters) == nil && characters != "" {
			return base64Of(characters)
		}
		var items []json.RawMessage
		if json.Unmarshal(text, &items) != nil {
			return text, nil
		}
		for index, item := range items {
			if items[index], err = withBase64(item, target.Elem()); err != nil {
				return nil, err
			}
		}
		return unescapedJSON(items)
	case reflect.Map, reflect.Struct:
		var members map[string]json.RawMessage
		if json.Unmarshal(text, &members) != nil {
			return text, nil
		}
		for name, member := range members {
			if members[name], err = withBase64(member, memberType(target, name)); err != nil {
				return nil, err
			}
		}
		return unescapedJSON(members)
	}
	return text, nil
}

func readsOwnForm(target reflect.Type) bool {
	pointer := reflect.PointerTo(target)
	return pointer.Implements(reflect.TypeFor[json.Unmarshaler]()) ||
		pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

func base64Of(characters string) (json.RawMessage, error) {
	content := make([]byte, 0, len(characters))
	for _, character := range characters {
		if character > 0xff {
			return nil, fmt.Errorf("the text %.40q is not Avro's bytes; decode it into a string", characters)
		}
		content = append(content, byte(character))
	}
	return json.Marshal(content)
}

// unescapedJSON keeps characters such as < as they are, which matters to a json.RawMessage in the target.
func unescapedJSON(value any) (json.RawMessage, error) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(value)
	return text.Bytes(), err
}

// memberType returns the type that json.Unmarshal stores a member in, or nil. It prefers a name of the same case.
func memberType(owner reflect.Type, member string) reflect.Type {
	if owner.Kind() == reflect.Map {
		return owner.Elem()
	}
	var similar reflect.Type
	for _, field := range jsonFields(owner) {
		if field.Name == member {
			return field.Type
		}
		if similar == nil && strings.EqualFold(field.Name, member) {
			similar = field.Type
		}
	}
	return similar
}

// jsonFields returns a struct's fields with their JSON names. Those of embedded structs come last, so others hide them.
func jsonFields(root reflect.Type) []reflect.StructField {
	var fields []reflect.StructField
	visited := map[reflect.Type]bool{}
	for queue := []reflect.Type{root}; len(queue) > 0; queue = queue[1:] {
		owner := queue[0]
		visited[owner] = true
		for field := range owner.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			inner := field.Type
			if inner.Kind() == reflect.Pointer {
				inner = inner.Elem()
			}
			if field.Anonymous && name == "" && inner.Kind() == reflect.Struct {
				if !visited[inner] {
					queue = append(queue, inner)
				}
			} else if field.IsExported() || field.Anonymous {
				field.Name = cmp.Or(name, field.Name)
				fields = append(fields, field)
			}
		}
	}
	return fields
}
