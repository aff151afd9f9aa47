package ottlatest

import (
	"bytes"
	"encoding"
	"encoding/base64"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var zeroFraction = regexp.MustCompile(`\.0*$`)
var timeOfDay = regexp.MustCompile(`^(\d\d):(\d\d):(.+)`)

// valueReader stores a decoded key or value in the types that it was written from.
type valueReader struct {
	isAvro, usesNumber bool
	// logical has the other form of each scalar, such as the text of a timestamp, whose number does not show its unit.
	logical map[jsontext.Pointer]jsontext.Value
}

func (r valueReader) unmarshal(decoded json.RawMessage, logical string, target any) error {
	r.logical = map[jsontext.Pointer]jsontext.Value{}
	for in := jsontext.NewDecoder(strings.NewReader(logical), json.DefaultOptionsV1()); logical != "" && in.PeekKind() != 0; {
		if strings.ContainsRune("{}[]", rune(in.PeekKind())) || isName(in.StackIndex(in.StackDepth())) {
			_, _ = in.ReadToken()
		} else if text, err := in.ReadValue(); err == nil {
			text = text.Clone()
			r.logical[in.StackPointer()] = text
		}
	}
	return jsonv2.Unmarshal(decoded, target, json.DefaultOptionsV1(), jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(r.read)))
}

// read leaves containers to the library. A scalar gets its logical form if its decoded form does not fit.
func (r valueReader) read(in *jsontext.Decoder, target any) error {
	value := reflect.ValueOf(target).Elem()
	if item, ok := target.(*any); ok && r.usesNumber && *item == nil && in.PeekKind() == '0' {
		number, err := in.ReadValue()
		*item = json.Number(number)
		return err
	}
	isScalar := value.CanInt() || value.CanUint() || value.CanFloat() || value.Kind() == reflect.String || holdsBytes(value)
	if !isScalar && !readsOwnForm(target) || in.PeekKind() == 'n' || isName(in.StackIndex(in.StackDepth())) {
		return errors.ErrUnsupported
	}

	options := jsonv2.JoinOptions(in.Options(), jsonv2.WithUnmarshalers(nil))
	text, err := in.ReadValue()
	if err != nil {
		return err
	}
	text = text.Clone()
	err = r.store(text, target, options)
	// The number of a time of day fits a Duration, but is not in nanoseconds.
	if _, isDuration := target.(*time.Duration); err != nil || isDuration {
		if other := r.logical[in.StackPointer()]; other != nil && !bytes.Equal(other, text) {
			err = r.store(other, target, options)
		}
	}
	if err != nil {
		return fmt.Errorf("%w, at %q; change that field's type", err, in.StackPointer())
	}
	return nil
}

// store also converts the strings that stand for bytes, times and numbers.
func (r valueReader) store(text jsontext.Value, target any, options jsonv2.Options) error {
	value := reflect.ValueOf(target).Elem()
	var quoted string
	isText := text.Kind() == '"' && json.Unmarshal(text, &quoted) == nil
	if isText && r.isAvro && isByteSlice(value) && !readsOwnForm(target) {
		return r.storeBytes(quoted, value)
	}
	mismatch := jsonv2.Unmarshal(text, target, options)
	if mismatch != nil && isText && r.convert(quoted, target) {
		return nil
	}
	return mismatch
}

// convert reports whether it has stored text that the library does not take for this type.
func (r valueReader) convert(text string, target any) bool {
	value := reflect.ValueOf(target).Elem()
	if moment, ok := target.(*time.Time); ok {
		day, err := time.Parse(time.DateOnly, text)
		*moment = day
		return err == nil
	}
	if duration, ok := target.(*time.Duration); ok {
		if parsed, err := time.ParseDuration(timeOfDay.ReplaceAllString(text, "${1}h${2}m${3}s")); err == nil {
			*duration = parsed
			return true
		}
	}
	switch {
	case value.Kind() == reflect.Array && holdsBytes(value):
		return r.storeBytes(text, value) == nil
	case readsOwnForm(target):
		return false
	case value.CanFloat():
		number, err := strconv.ParseFloat(text, value.Type().Bits())
		value.SetFloat(number)
		return err == nil
	}
	return (value.CanInt() || value.CanUint()) && json.Unmarshal([]byte(zeroFraction.ReplaceAllString(text, "")), target) == nil
}

// storeBytes takes Avro's form of one character for each byte, or else base64.
func (r valueReader) storeBytes(text string, value reflect.Value) (err error) {
	content := []byte{}
	if !r.isAvro {
		content, err = base64.StdEncoding.DecodeString(text)
	} else {
		for _, character := range text {
			if character > 0xff {
				return fmt.Errorf("the text %.40q is not Avro's bytes", text)
			}
			content = append(content, byte(character))
		}
	}
	if value.Kind() == reflect.Slice {
		value.SetBytes(content)
	} else if copy(value.Bytes(), content); len(content) != value.Len() {
		return fmt.Errorf("%d bytes do not fit a %v", len(content), value.Type())
	}
	return err
}

func holdsBytes(value reflect.Value) bool {
	return isByteSlice(value) || value.Kind() == reflect.Array && value.Type().Elem().Kind() == reflect.Uint8
}

func readsOwnForm(target any) bool {
	switch target.(type) {
	case json.Unmarshaler, jsonv2.UnmarshalerFrom, encoding.TextUnmarshaler:
		return true
	}
	return false
}
