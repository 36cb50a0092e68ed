package workflow_test

import (
	"log"
	"strings"
	"testing"

	"pawl.example/pawl/workflow"
)

func TestTheLoggerIsSilentInReplaysAndEvictions(t *testing.T) {
	var output strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&output)

	begin(t, func(ctx *workflow.Context) (any, error) {
		logger := ctx.Logger().WithGroup("order").With("size", 1)
		logger.Info("first")
		defer logger.Info("last")
		return work.Start(ctx, "a").Get()
	}).returns("a")

	awaitFunctions(t, 0)
	equal(t, "2", strings.Count(output.String(), "\n"))
	contains(t, &output, "first workflowId=main run=", "last workflowId=main", "order.size=1")
}
