package ottlatest

import (
	"context"
	"encoding/json"
)

// SchemaType is the format of a schema.
type SchemaType string

// The formats of schemas.
const (
	Avro       SchemaType = "AVRO"
	Protobuf   SchemaType = "PROTOBUF"
	JSONSchema SchemaType = "JSON"
)

// SetCompatibility changes a subject's compatibility level. The empty level returns to the global one.
func (b *Broker) SetCompatibility(ctx context.Context, subject string, level Compatibility) error {
	body := map[string]any{"level": nil}
	if level != "" {
		body["level"] = level
	}
	return b.run(ctx, post("schemas", subject, "compatibility").withBody(body))
}

type subjectSchema struct {
	subject string
	schema  NewSchema
}

// startupSchemas is a JSON object that keeps its order, which decides the schemas' ids.
type startupSchemas []subjectSchema

func (s startupSchemas) MarshalJSON() ([]byte, error) {
	object := []byte("{")
	for i, each := range s {
		member, err := json.Marshal(map[string]NewSchema{each.subject: each.schema})
		if err != nil {
			return nil, err
		}
		if i > 0 {
			object = append(object, ',')
		}
		object = append(object, member[1:len(member)-1]...)
	}
	return append(object, '}'), nil
}
