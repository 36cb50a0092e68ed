package pawl

import (
	"encoding/json"
	"errors"

	"pawl.example/pawl/api"
)

// The cluster keeps 16 KiB of an error's data in its own encoding. No longer text can fit into that.
const errorDataBytesMax = 128 << 10

var errDataOmitted = errors.New("pawl: the error's data was omitted, because it was too large or " +
	"could not be serialised")

// dataError wraps a StepError, because a further field would break literals without field names.
type dataError struct {
	failure *StepError
	data    any
}

func (e *dataError) Error() string { return e.failure.Error() }
func (e *dataError) Unwrap() error { return e.failure }

// WithData returns an error that wraps e, and carries a value of up to 16 KiB to the code that
// handles it. A larger value is omitted. It does not change e.
func (e *StepError) WithData(data any) error {
	return &dataError{failure: e, data: data}
}

// dataOf returns the data of the first StepError in the chain. Joined errors may have further ones.
func dataOf(err error) any {
	defer func() { _ = recover() }() // Unwrap may panic on a nil pointer in the interface

	if carrier, ok := errors.AsType[*dataError](err); ok && carrier.failure == AsStepError(err) {
		return carrier.data
	}
	return nil
}

// encodeErrorData omits unsuitable data, because the error itself must still arrive.
func encodeErrorData(value any) (data *json.RawMessage, isOmitted bool) {
	if value == nil {
		return nil, false
	}

	// A worker calls this after the handler, where a panic of MarshalJSON would end the process.
	text, err := func() (_ json.RawMessage, err error) {
		defer catchPanic(&err)
		return encode(value)
	}()
	if err != nil || len(text) > errorDataBytesMax {
		return nil, true
	}
	return &text, false
}

// decodeProblem keeps the numbers in a rejection's data exact. Those of other values are float64.
func decodeProblem(body []byte) *api.Problem {
	problem := new(api.Problem)
	_ = json.Unmarshal(body, problem) // a member of an unexpected type does not hide the others

	var precise struct{ Values struct{ Data any } }
	if problem.Values["data"] != nil && decode(body, &precise) == nil {
		problem.Values["data"] = precise.Values.Data
	}
	return problem
}

// DecodeData decodes the data of a workflow's failure or of an update's rejection into out, and
// reports whether there was any. Data that exceeded the limits gives an error.
func (e *Error) DecodeData(out any) (found bool, err error) {
	data, isOmitted := encodeErrorData(e.Values()["data"])
	if e.Problem != nil {
		data, isOmitted = e.Problem.Data, e.Problem.DataOmitted
	}

	switch {
	case isOmitted || e.Values()["dataOmitted"] == true:
		return false, errDataOmitted
	case data == nil:
		return false, nil
	default:
		return true, decodePayload(*data, out)
	}
}
