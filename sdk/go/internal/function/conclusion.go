package function

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/bridge"
)

const (
	losersMax    = 1024 // The cluster accepts no more.
	listedMax    = 10
	textBytesMax = 2048
)

var statuses = map[string]int64{
	"configuration": 400, "validation": 400, "expression": 400,
	"authentication": 401, "authorization": 403, "timeout": 408,
}

// ContinueWith notes the input of the next run.
func (e *Execution) ContinueWith(input json.RawMessage) {
	e.forbidIgnoredContinuation()
	e.continuation = &Event{Command: "continue", Value: input, Source: e.source}
}

func (e *Execution) forbidIgnoredContinuation() {
	if e.continuation != nil {
		e.abortAt(e.continuation.Source, "the function must return the error of ContinueWith")
	}
}

// conclude issues the command that ends the run, unless the function's end opens an incident.
func (e *Execution) conclude(output any, err error) {
	if err == nil || isOnly(err, ErrContinued) {
		err = cmp.Or(e.unreadWithheld(), err)
	}

	last := &Event{Command: "return"}
	switch {
	case e.IsCancelled && (err == nil || errors.Is(err, ErrCancelled) || mayFail(err)):
	case err == nil:
		e.forbidIgnoredContinuation()
		last.Value, last.Undeliverable = e.encodeOutput(output)
	case e.continuation != nil && isOnly(err, ErrContinued):
		last = &Event{Command: "continue", Value: e.continuation.Value, Source: e.continuation.Source}
	default:
		if last = (&Event{Command: "fail", Error: e.judge(err)}); e.uncaught != 0 {
			e.expose()
			return
		}
	}

	e.suspend(e.listening()...) // Further messages stay in the cluster, for the next run.
	for _, f := range inOrder(e.open) {
		if f.kind == "stop" {
			e.await(f.isDone)
		}
	}

	if last.Command != "fail" {
		e.accountForOutcomes(last)
		e.accountForWaits(last)
	}
	if e.cleanUpError != nil {
		last = &Event{Command: "fail", Error: e.cleanUpError}
	} else if e.IsCancelled && last.Command != "fail" {
		last = &Event{Command: "return"}
	}

	for _, message := range inOrder(e.unhandled) {
		if message.wait.receiver.IsUpdate {
			e.Reject(message, "the function has finished without a reply", nil)
		}
	}
	e.expose()
	e.Issue(last)
}

// isOnly is errors.Is, but false if errors.Join has added another error, such as a clean-up's.
func isOnly(err, target error) bool {
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return err == target || (err != nil && isOnly(errors.Unwrap(err), target))
	}

	for _, each := range joined.Unwrap() {
		if !isOnly(each, target) {
			return false
		}
	}
	return true
}

// mayFail reports whether the cluster has applied the option MayFail to an error, and to all that
// errors.Join has added.
func mayFail(err error) bool {
	switch wrapper := err.(type) {
	case nil:
		return false
	case *Failure:
		return wrapper.mayFail
	case interface{ Unwrap() []error }:
		for _, each := range wrapper.Unwrap() {
			if !mayFail(each) {
				return false
			}
		}
		return len(wrapper.Unwrap()) > 0
	default:
		return mayFail(errors.Unwrap(err))
	}
}

// judge returns the problem with which an error fails the run, or opens an incident.
func (e *Execution) judge(err error) *api.WorkflowError {
	var deliberate *pawl.StepError
	var failure *Failure
	isListed := e.definition.FailOn != nil && e.definition.FailOn(err)

	switch {
	case errors.As(err, &deliberate):
		data, isOmitted := bridge.ErrorData(bridge.DataOf(err))
		return problemOf(api.WorkflowError{
			Type: deliberate.Type, Status: int64(deliberate.Status),
			Title: deliberate.Title, Detail: deliberate.Detail, Data: data, DataOmitted: isOmitted,
		})
	case !errors.As(err, &failure):
		if !isListed {
			e.Abort("after this line, the function has returned the error %q; to fail the run, "+
				"return a *pawl.StepError or set FailOn, and retry", shortened(err.Error()))
		}
		return problemOf(api.WorkflowError{Detail: err.Error()})
	case isListed || mayFail(err) || failure.order < e.compensatedOrder:
		return problemOf(failure.Problem)
	case e.current.ID != failure.id:
		if problem := failure.Problem; problem.Title != "" && problem.Detail != "" {
			err = fmt.Errorf("%w; the step's error is %s", err, problem.Title)
		}
		e.Abort("%v; retry does not repeat %s, because the function has waited again since its "+
			"error arrived; cancel the run, or set FailOn and retry; with PauseOnError, later runs "+
			"pause at the step itself", err, failure.Name)
	}

	e.uncaught = uncaught(failure.id)
	return nil
}

// accountForOutcomes reports the unread outcomes at a return or a continuation.
func (e *Execution) accountForOutcomes(last *Event) {
	var committed, failed []*Future
	for _, f := range inOrder(e.unread) {
		if f.Err != nil {
			if !f.isDismissed && f.id > e.compensatedID && !(e.IsCancelled && mayFail(f.Err)) {
				failed = append(failed, f)
			}
			continue
		}

		if last.Command == "return" {
			last.Losers = append(last.Losers, f.id)
		} else if f.isCommitted { // A continuation cannot name its losers.
			committed = append(committed, f)
		}
	}

	if len(last.Losers) > losersMax {
		last.Losers = last.Losers[len(last.Losers)-losersMax:]
	}
	e.warnOf(committed, "Commit may have kept the effect of %s, whose future was never read")

	if len(failed) > 0 && e.IsCancelled {
		e.noteCleanUpError(fmt.Sprintf("%s: %v", failed[0].source, failed[0].Err))
	} else if i := slices.IndexFunc(failed, func(f *Future) bool { return !f.IsHarmless }); i >= 0 {
		last.Unread = failed[i].Name // The cluster stops the run.
	}
}

// accountForWaits reports the unread signals at a return or a continuation.
func (e *Execution) accountForWaits(last *Event) {
	var signals []*Future
	for _, message := range inOrder(e.unhandled) {
		if !message.wait.receiver.IsUpdate && !e.IsCancelled {
			signals = append(signals, message.wait)
		}
	}
	if len(signals) > 0 && last.Command == "continue" && !e.isReplaying.Load() {
		e.abortAt(signals[0].source, "this wait has received the signal %s, which the continuation "+
			"would lose; read the future if it is Done, or use Poll, and retry", signals[0].Name)
	}
	if !e.isReplaying.Load() {
		e.forbidMissed(signals)
	}

	e.warnOf(signals, "the function has received %s, but never read it")
}

func (e *Execution) warnOf(futures []*Future, format string) {
	var sites []string
	for i, f := range futures {
		if i == listedMax {
			sites = append(sites, fmt.Sprintf("and %d more", len(futures)-i))
			break
		}
		sites = append(sites, fmt.Sprintf("%s (%s)", f.Name, f.source))
	}

	if len(sites) > 0 {
		e.warn(fmt.Sprintf(format, strings.Join(sites, ", ")))
	}
}

// problemOf returns the error of a `fail` command.
func problemOf(given api.WorkflowError) *api.WorkflowError {
	problem := &api.WorkflowError{
		Type: cmp.Or(given.Type, "runtime"), Status: given.Status,
		Title: shortened(given.Title), Detail: shortened(given.Detail),
		Message: given.Message, Data: given.Data, DataOmitted: given.DataOmitted,
	}
	if problem.Status == 0 {
		if problem.Status = statuses[problem.Type]; problem.Status == 0 {
			problem.Status = 500
		}
	}
	return problem
}

func shortened(text string) string {
	if len(text) > textBytesMax {
		text = text[:textBytesMax-len("...")] + "..."
	}
	return strings.ReplaceAll(strings.ToValidUTF8(text, ""), "\x00", "")
}
