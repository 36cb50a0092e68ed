package api

// Summary returns the text of the error without its causes and its stack trace.
func (e WorkflowError) Summary() string {
	switch {
	case e.Message != "":
		return e.Message
	case e.Detail != "":
		return e.Detail
	default:
		return e.Title
	}
}
