package workflow_test

import (
	"strings"
	"testing"

	"pawl.example/pawl/workflow"
)

func TestTheDefinitionDeclaresARepeatableCall(t *testing.T) {
	function := workflow.Function[int, int]{
		Name: "flow", Version: "1.0.0",
		Calls: []workflow.AnyStep{workflow.Step[int, int]{Type: "http", Repeatable: true}},
	}

	text, err := function.Definition("default")
	if err != nil || !strings.Contains(string(text), `"pawl":{"atMostOnce":false}`) {
		t.Errorf("got %s, %v", text, err)
	}
}
