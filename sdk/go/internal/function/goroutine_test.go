package function

import (
	"runtime"
	"testing"
)

func TestAStackHasOnlyItsOwnSignature(t *testing.T) {
	var signatures, stacks [][]uintptr
	for id := uint64(1); id < 600; id++ {
		sign(id, func() {
			stack := make([]uintptr, framesMax)
			stacks = append(stacks, stack[:runtime.Callers(0, stack)])
			signatures = append(signatures, signature())
		})
	}

	for i, stack := range stacks {
		for j, each := range signatures {
			if isSigned(stack, each) != (i == j) {
				t.Fatalf("stack %d is mistaken about signature %d", i+1, j+1)
			}
		}
	}
}
