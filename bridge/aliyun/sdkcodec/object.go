package sdkcodec

import (
	"cmp"
	"encoding/json"
	"strconv"
)

// An Object is a parsed JSON object, the input for this package's decoders. Like Alibaba
// Cloud's SDK, the decoders convert between numbers and strings as needed. A missing or null
// field becomes nil.
type Object struct {
	Fields  map[string]any // numbers must have the type json.Number
	Invalid bool           // true after a decoder has failed to convert a field
}

func text(o *Object, name string) *string {
	switch value := o.Fields[name].(type) {
	case string:
		return &value
	case json.Number:
		return new(value.String())
	case nil:
	default:
		o.Invalid = true
	}
	return nil
}

func number[T int32 | int64](o *Object, name string) *T {
	s := text(o, name)
	if s == nil {
		return nil
	}
	n, err := strconv.ParseFloat(cmp.Or(*s, "0"), 64)
	if err != nil || float64(T(n)) != n {
		o.Invalid = true
		return nil
	}
	return new(T(n))
}

func nested[T any](parent *Object, value any, decode func(*Object) T) *T {
	if value == nil {
		return nil
	}
	fields, isObject := value.(map[string]any)
	child := Object{Fields: fields, Invalid: !isObject}
	decoded := decode(&child)
	parent.Invalid = parent.Invalid || child.Invalid
	return &decoded
}

func list[T any](o *Object, name string, decode func(*Object) T) (decoded []*T) {
	items, isList := o.Fields[name].([]any)
	if !isList && o.Fields[name] != nil {
		o.Invalid = true
	}
	for _, item := range items {
		decoded = append(decoded, nested(o, item, decode))
	}
	return decoded
}
