package workflowtest

import "pawl.example/pawl/workflow"

// Generic methods, as functions.

// Signal is [Run.Signal].
func Signal[Data, Output any](run *Run[Output], signal workflow.Signal[Data], data Data) {
	run.box.t.Helper()
	run.Signal(signal, data)
}

// SignalWithStart is [Run.SignalWithStart].
func SignalWithStart[Data, Input, Output any](
	run *Run[Output], signal workflow.Signal[Data], data Data,
	f workflow.Function[Input, Output], input Input,
) {
	run.box.t.Helper()
	run.SignalWithStart(signal, data, f, input)
}

// Update is [Run.Update].
func Update[Data, Reply, Output any](
	run *Run[Output], update workflow.Update[Data, Reply], data Data,
) (Reply, error) {
	run.box.t.Helper()
	return run.Update(update, data)
}

// UpdateWithStart is [Run.UpdateWithStart].
func UpdateWithStart[Data, Reply, Input, Output any](
	run *Run[Output], update workflow.Update[Data, Reply], data Data,
	f workflow.Function[Input, Output], input Input,
) (Reply, error) {
	run.box.t.Helper()
	return run.UpdateWithStart(update, data, f, input)
}

// State is [Run.State].
func State[Value, Output any](run *Run[Output]) Value {
	run.box.t.Helper()
	return run.State[Value]()
}
