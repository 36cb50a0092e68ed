package workflow

import (
	"encoding/json"
	"fmt"

	"pawl.example/pawl/internal/function"
)

const correlationsMax = 4

// Event declares a published event.
type Event[Data any] struct {
	Type string
	// Since selects the oldest events. Without it, a wait pauses its run at an event that an
	// earlier run of the function has taken.
	Since Since

	_ struct{}
}

// Since selects the oldest events that a wait takes.
type Since string

const (
	// SinceAny takes all kept events, even those that an earlier run has taken.
	SinceAny Since = "any"
	// SinceRun ignores the events from before the start of the run.
	SinceRun Since = "run"
)

// Correlation maps one to four paths in a CloudEvent, such as "subject" or "data.order.id", to the
// strings, numbers or booleans that they must have.
type Correlation map[string]any

type envelope[Data any] struct {
	Data Data `json:"data"`
}

// Next waits for an event that matches. [Future.Get] fails if its data does not fit the type.
func (v Event[Data]) Next(ctx *Context, correlation Correlation) *Future[Data] {
	future := start[Data](ctx, func(e *function.Execution) *function.Future {
		require(e, checkDeclaration[Data, None]("event", nameOf(v.Type)))
		isValid := len(correlation) > 0 && len(correlation) <= correlationsMax
		for _, value := range correlation {
			first := e.Encode("the correlation", value)[0]
			isValid = isValid && first != '{' && first != '[' && first != 'n'
		}
		if !isValid {
			e.Abort("%s needs a correlation of 1 to %d strings, numbers or booleans",
				v.Type, correlationsMax)
		}

		if v.Since != "" && v.Since != SinceAny && v.Since != SinceRun {
			e.Abort("Since of the event %s must be SinceAny or SinceRun", v.Type)
		}

		return e.Start(&function.Event{
			Command: "listen", Identity: function.Identity{Name: nameOf(v.Type), Type: v.Type},
			Correlate: e.Encode("the correlation", correlation), Since: string(v.Since),
		}, function.Handling{})
	})

	future.convert = func(f *function.Future) (Data, error) {
		event, err := function.Decode[envelope[Data]](f.Value)
		if err != nil {
			return event.Data, fmt.Errorf("workflow: the event %s does not match its type: %w", v.Type, err)
		}

		raw, _ := function.Decode[envelope[json.RawMessage]](f.Value)
		ctx.execution.CheckReceived("the event "+v.Type, &event.Data, raw.Data)
		return event.Data, nil
	}
	return future
}
