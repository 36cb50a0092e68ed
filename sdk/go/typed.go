package pawl

import (
	"context"
	"encoding/json"
	"sync"

	"pawl.example/pawl/api"
)

// Definition is a definition with the types of its input and output. "pawl def types" generates
// these handles.
type Definition[Input, Output any] struct{ Name string }

// shapes maps a handle to its shape. A further field would break literals without field names.
var shapes sync.Map

// WithShape is for generated code. It registers the check of a received value that is not a
// struct, and returns the handle.
func WithShape[Handle comparable](handle Handle, shape string) Handle {
	shapes.Store(handle, shape)
	return handle
}

func shapeOf(handle any) string {
	stored, _ := shapes.Load(handle)
	shape, _ := stored.(string)
	return shape
}

// Start is [Client.Start] with this definition and input. The other members of r are its options.
func (d Definition[Input, Output]) Start(
	ctx context.Context, c *Client, input Input, r api.StartRequest, opts ...CallOption,
) (*Workflow, error) {
	r.Definition, r.Input = d.Name, payloadOf(input)
	return c.Start(ctx, r, opts...)
}

// Execute is [Client.Execute] with this definition and input. The other members of r are its options.
func (d Definition[Input, Output]) Execute(
	ctx context.Context, c *Client, input Input, r api.StartRequest, opts ...CallOption,
) (Output, error) {
	r.Definition, r.Input = d.Name, payloadOf(input)
	return d.output(c.Execute[json.RawMessage](ctx, r, opts...))
}

// Result is [Workflow.Result] for a workflow of this definition.
func (d Definition[Input, Output]) Result(ctx context.Context, w *Workflow) (Output, error) {
	return d.output(w.Result[json.RawMessage](ctx))
}

func (d Definition[Input, Output]) output(data json.RawMessage, err error) (output Output, _ error) {
	if err != nil {
		return output, err
	}
	return outputOf[Output](data, shapeOf(d))
}

// StepType is a step type with the types of its arguments and result. "pawl def types" generates
// these handles.
type StepType[Input, Output any] struct{ Name string }

// Handle is [Handle] for this step type.
func (t StepType[Input, Output]) Handle(
	w *Worker, handler func(context.Context, Step[Input]) (Output, error),
) {
	w.register(t.Name, typed(handler, shapeOf(t)))
}

// Nullable is a field that can be absent, null or a value. Its zero value is absent. It is a map
// because "omitempty" never omits a struct.
type Nullable[T any] map[bool]T

// Null returns a [Nullable] that is null.
func Null[T any]() Nullable[T] {
	var zero T
	return Nullable[T]{false: zero}
}

// NullableOf returns a [Nullable] with a value.
func NullableOf[T any](value T) Nullable[T] { return Nullable[T]{true: value} }

// Get returns the value, and false if the field is absent or null.
func (n Nullable[T]) Get() (T, bool) {
	value, ok := n[true]
	return value, ok
}

// IsNull reports whether the field is present and null.
func (n Nullable[T]) IsNull() bool {
	_, isNull := n[false]
	return isNull
}

// MarshalJSON implements [json.Marshaler].
func (n Nullable[T]) MarshalJSON() ([]byte, error) {
	if value, ok := n.Get(); ok {
		return encode(value)
	}
	return []byte("null"), nil
}

// UnmarshalJSON implements [json.Unmarshaler].
func (n *Nullable[T]) UnmarshalJSON(data []byte) error {
	var value *T
	if err := json.Unmarshal(data, &value); err != nil {
		return err
	}
	if value == nil {
		*n = Null[T]()
	} else {
		*n = NullableOf(*value)
	}
	return nil
}
