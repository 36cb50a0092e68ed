package pawl

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"unicode/utf8"
)

const (
	errorTextBytesMax = 8192
	messageBytesMax   = 2048
	causeBytesMax     = 256
	causesMax         = 8
	framesMax         = 20
)

// finalError is a failure that another attempt would repeat.
func finalError(detail string) *StepError {
	return &StepError{Detail: detail, NonRetryable: true, Effect: EffectUnknown}
}

// undeliverable fails a step whose handler has succeeded. An older cluster recognises the title.
func undeliverable(detail string) *StepError {
	return &StepError{
		Title: "Undeliverable result", Detail: detail, NonRetryable: true, Effect: EffectDone,
	}
}

// panicError is a recovered panic.
type panicError struct {
	value any
	stack string
}

func (e *panicError) Error() string { return fmt.Sprint(e.value) }

// catchPanic turns a panic into an error. It must be deferred.
func catchPanic(err *error) {
	value := recover()
	if value == nil {
		return
	}
	var counters [framesMax]uintptr
	var stack strings.Builder
	const ownFrames = 3 // runtime.Callers, this function and runtime.gopanic
	frames := runtime.CallersFrames(counters[:runtime.Callers(ownFrames, counters[:])])
	for count, more := 0, true; more && count < framesMax; count++ {
		var frame runtime.Frame
		frame, more = frames.Next()
		fmt.Fprintf(&stack, "\n%s\n\t%s:%d", frame.Function, frame.File, frame.Line)
	}
	*err = &panicError{value: value, stack: stack.String()}
}

// errorText returns valid UTF-8 without NUL of at most size bytes.
func errorText(text string, size int) string {
	text = strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
	if len(text) <= size {
		return text
	}
	end := size - len("...")
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + "..."
}

// causesOf returns the first errors that err wraps, directly or not.
func causesOf(err error) []error {
	found := []error{err}
	for i := 0; i < len(found) && len(found) <= causesMax; i++ {
		var direct []error
		switch wrapper := found[i].(type) {
		case *panicError:
			cause, _ := wrapper.value.(error)
			direct = []error{cause}
		case interface{ Unwrap() error }:
			direct = []error{wrapper.Unwrap()}
		case interface{ Unwrap() []error }:
			direct = wrapper.Unwrap()
		}
		for _, cause := range direct {
			if cause != nil && len(found) <= causesMax {
				found = append(found, cause)
			}
		}
	}
	return found[1:]
}

// typeName returns "error" for the types of packages errors and fmt, whose names say nothing.
func typeName(err error) string {
	name := reflect.TypeOf(err).String()
	if strings.HasPrefix(name, "*errors.") || strings.HasPrefix(name, "*fmt.") {
		return "error"
	}
	return name
}

// AsStepError returns the failure that a worker reports for an error of a handler: the [*StepError]
// in its chain, or else a retryable runtime error with its message, causes and stack trace.
func AsStepError(err error) (failure *StepError) {
	if err != nil {
		failure, _ = describeError(err)
	}
	return failure
}

// describeError also returns the error's own text, if causes or a stack trace follow it in Detail.
func describeError(err error) (failure *StepError, message string) {
	// Unlike a call of Error, Sprint survives a nil pointer in the interface.
	failure = &StepError{
		Status: 500, Title: typeName(err), Detail: errorText(fmt.Sprint(err), messageBytesMax),
		Effect: EffectUnknown,
	}
	defer func() { _ = recover() }() // Unwrap may panic on such a pointer too
	if raised, ok := errors.AsType[*StepError](err); ok && raised != nil {
		return raised, ""
	}
	text := failure.Detail
	for _, cause := range causesOf(err) {
		if failure.Title == "error" {
			failure.Title = typeName(cause)
		}
		failure.Detail += "\nCaused by: " + typeName(cause) + ": " +
			errorText(fmt.Sprint(cause), causeBytesMax)
	}
	if panicked, ok := errors.AsType[*panicError](err); ok {
		failure.Title = "panic"
		failure.Detail += "\n" + panicked.stack
	}
	if failure.Detail != text {
		message = text
	}
	return failure, message
}

// effectOf returns the effect to report, which is empty if the cluster is to infer it.
func effectOf(failure *StepError) Effect {
	isUnstated := failure.Effect == "" && !failure.Temporary
	if isUnstated || failure.Effect == EffectNone || failure.Effect == EffectDone {
		return failure.Effect
	}
	return EffectUnknown
}

// provesEffect returns whether an error states that its step has happened, or that it has not.
func provesEffect(err error) bool {
	failure := AsStepError(err)
	return failure != nil && (failure.Effect == EffectNone || failure.Effect == EffectDone)
}

// retryableOf returns nil if the status and the retry policy are to decide.
func retryableOf(failure *StepError) *bool {
	// An older cluster ignores the effect, but must not repeat work that is done either.
	isRetryable := !failure.NonRetryable && failure.Effect != EffectDone
	if isRetryable && !failure.Temporary {
		return nil
	}
	return &isRetryable
}

// problemOf returns the JSON text of the problem that reports a failure.
func problemOf(err error) []byte {
	failure, message := describeError(err)
	cut := func(text string) string { return errorText(text, errorTextBytesMax) }
	data, isOmitted := encodeErrorData(dataOf(err))
	text, _ := json.Marshal(struct {
		Type         string `json:"type"`
		Status       int    `json:"status,omitempty"`
		Title        string `json:"title,omitempty"`
		Detail       string `json:"detail,omitempty"`
		Retryable    *bool  `json:"retryable,omitempty"`
		RetryAfterMs int64  `json:"retryAfterMs,omitempty"`
		Effect       Effect `json:"effect,omitempty"`

		Message     string           `json:"message,omitempty"`
		Data        *json.RawMessage `json:"data,omitempty"`
		DataOmitted bool             `json:"dataOmitted,omitempty"`
	}{
		cut(cmp.Or(failure.Type, "runtime")), failure.Status, cut(failure.Title),
		cut(failure.Detail), retryableOf(failure), failure.RetryAfter.Milliseconds(),
		effectOf(failure), message, data, isOmitted,
	})
	return text
}
