package function

import "testing"

func tagAtDepth(depth int) tag {
	if depth == 0 {
		return callSite().tag
	}
	return tagAtDepth(depth - 1)
}

func TestOnlyItsOwnGoroutineHasATag(t *testing.T) {
	for want := tag(1); want < 5000; want++ {
		want.call(func() {
			other := make(chan tag)
			go func() { other <- callSite().tag }()
			if own, inherited := tagAtDepth(int(want%150)), <-other; own != want || inherited != 0 {
				t.Fatalf("tag %d: read %d, and %d in a new goroutine", want, own, inherited)
			}
		})
	}
}
