package pawl

import (
	"reflect"
	"testing"
)

func TestLargeReportsMakeShorterBatches(t *testing.T) {
	for _, each := range []struct {
		reports, bytes int
		want           []int
	}{
		{300, 200, []int{256, 44}},
		{300, 2 << 10, []int{128, 128, 44}},
		{130, 10_000, []int{64, 64, 2}},
		{5, 200 << 10, []int{4, 1}},
		{2, 1 << 20, []int{1, 1}},
		{2, 1<<20 + 1, nil}, // These are sent singly.
	} {
		ts, value := tasks{reportable: make(chan struct{}, 1)}, make([]byte, each.bytes)
		for i := 0; i < each.reports; i++ {
			ts.end(&task{}, completed, value)
		}
		var got []int
		for len(ts.reportable) > 0 && len(got) <= len(each.want) {
			<-ts.reportable
			got = append(got, len(ts.takeReports()))
		}
		if !reflect.DeepEqual(got, each.want) {
			t.Errorf("%+v: got batches of %v", each, got)
		}
	}
}
