package pawl

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestAnOlderGatewayKeepsTheEffectIfItCan(t *testing.T) {
	var got []string
	problem := problemOf(&StepError{Effect: EffectNone, Data: 1})
	for ; problem != nil; problem = forOlderGateway(problem) {
		got = append(got, string(problem))
	}

	const want = `{"type":"runtime","effect":"none","data":1} {"effect":"none","type":"runtime"} ` +
		`{"type":"runtime"}`
	if strings.Join(got, " ") != want {
		t.Fatal(got)
	}
}

func TestTheMessageDoesNotOutliveAReplacedDetail(t *testing.T) {
	failure := AsStepError(fmt.Errorf("secret: %w", io.EOF))
	failure.Detail = "hidden"
	if problem := string(problemOf(failure)); strings.Contains(problem, "secret") {
		t.Fatal(problem)
	}
}
