package exact

import (
	"reflect"
	"sync"
	"testing"
	"time"
)

type (
	money struct {
		Currency string
		cents    int
	}
	cached struct {
		Total int
		text  string `json:"-"`
		lock  sync.Mutex
		seen  map[string]bool
	}
	message struct {
		Total     int
		sizeCache int32
	}
	encoded  struct{ cents int }
	embedded struct{ money }
	tree     struct {
		Children []*tree
		label    string
	}
)

func (*message) ProtoMessage()               {}
func (encoded) MarshalText() ([]byte, error) { return []byte("1"), nil }

func TestAnUnexportedNumberOrStringMustBeZero(t *testing.T) {
	lost := money{"EUR", 500}
	for _, each := range []any{
		lost, &lost, []money{{}, lost}, map[string]any{"a": []any{1, lost}}, embedded{lost},
		tree{Children: []*tree{nil, {label: "leaf"}}},
	} {
		if CheckUnexported(each) == nil {
			t.Errorf("%T has passed", each)
		}
	}

	locked := &cached{text: "1", seen: map[string]bool{"a": true}}
	locked.lock.Lock()
	defer locked.lock.Unlock()
	for _, each := range []any{
		nil, money{Currency: "EUR"}, (*money)(nil), locked, &message{1, 8}, encoded{1}, time.Now(),
	} {
		if err := CheckUnexported(each); err != nil {
			t.Errorf("%T: %v", each, err)
		}
	}
}

func TestATypeWithoutSuchAFieldIsNotWalked(t *testing.T) {
	if omissionOf(reflect.TypeFor[map[string][]*cached]()).mayLose {
		t.Error("its values would be walked")
	}
}
