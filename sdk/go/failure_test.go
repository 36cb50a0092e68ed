package pawl

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

// translated is reported as one StepError, and wraps another.
type translated struct {
	reported *StepError
	cause    error
}

func (e translated) Error() string      { return e.reported.Error() }
func (e translated) Unwrap() error      { return e.cause }
func (e translated) As(target any) bool { return errors.As(e.reported, target) }

func TestDataBelongsToTheReportedError(t *testing.T) {
	declined, other := &StepError{Type: "declined"}, &StepError{Type: "other"}
	withData := declined.WithData([]int{1})
	if !errors.Is(withData, declined) {
		t.Fatal("the data hides its error")
	}

	for want, err := range map[string]error{
		`{"type":"declined","data":[1]}`: fmt.Errorf("wrapped: %w", withData),
		`{"type":"declined"}`:            declined,
		`{"type":"other"}`:               translated{other, withData},
	} {
		if got := string(problemOf(err)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTheMessageDoesNotOutliveAReplacedDetail(t *testing.T) {
	failure := AsStepError(fmt.Errorf("secret: %w", io.EOF))
	failure.Detail = "hidden"
	if problem := string(problemOf(failure)); strings.Contains(problem, "secret") {
		t.Fatal(problem)
	}
}
