package function

import (
	"fmt"
	"testing"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/exact"
)

// Go ranges over a map in a new order each time, which neither a replay nor a digest may show.
func TestNothingDependsOnTheOrderOfAMapAtAnyNesting(t *testing.T) {
	containers := []func(any) any{
		func(inner any) any { return &inner },
		func(inner any) any { return []any{inner} },
		func(inner any) any { return map[string]any{"inner": inner} },
		func(inner any) any { return map[int]any{7: inner} },
		func(inner any) any { return struct{ Inner any }{inner} },
		func(inner any) any { return pawl.NullableOf(inner) },
	}
	now, recorded := map[string]int{}, map[string]int{}
	for i := 0; i < 30; i++ {
		now[fmt.Sprint("seller ", i)], recorded[fmt.Sprint("seller ", i)] = 1, 2
	}

	for _, outer := range containers {
		for _, inner := range containers {
			value := outer(inner(now))
			describe := func() string {
				text, err := Encode(value)
				changes := changesOf(text, marshal(outer(inner(recorded))), exact.OriginOf(value))
				if err != nil || len(changes) != len(now) {
					t.Fatalf("%s has %d changes: %v", text, len(changes), err)
				}
				return fmt.Sprint(string(text), digestOf(1, changes))
			}

			for first, i := describe(), 0; i < 5; i++ {
				if again := describe(); again != first {
					t.Fatalf("got %s, and then %s", first, again)
				}
			}
		}
	}
}
