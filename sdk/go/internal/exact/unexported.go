package exact

// encoding/json omits an unexported field in silence, so Money{cents: 500} arrives as zero. Only a
// number or a string counts as a loss. Other unexported fields are usually locks, caches or
// connections.

import (
	"fmt"
	"reflect"
	"sync"
)

// omission is the plan for the values of one type.
type omission struct {
	// mayLose means that some part is such a field, or an interface that can hide one.
	mayLose bool
	// lost and inner are the indices of a struct's own such fields, and of those that JSON carries.
	lost, inner []int
}

var omissions sync.Map // from reflect.Type to *omission

func isNumeric(kind reflect.Type) bool {
	zero := reflect.Zero(kind)
	return zero.CanInt() || zero.CanUint() || zero.CanFloat()
}

// isOpaque reports whether a type decides itself what JSON needs. A message of Protobuf has all its
// data in exported fields, and caches its size.
func isOpaque(kind reflect.Type) bool {
	_, isMessage := reflect.PointerTo(kind).MethodByName("ProtoMessage")
	return isMessage || EncodesItself(kind)
}

func fieldsOf(kind reflect.Type) (lost, inner []int) {
	for member := range kind.Fields() {
		switch {
		case member.Tag.Get("json") == "-":
		case member.IsExported() || IsEmbedded(member):
			inner = append(inner, member.Index[0])
		case isNumeric(member.Type) || member.Type.Kind() == reflect.String:
			lost = append(lost, member.Index[0])
		}
	}
	return lost, inner
}

func mayLose(kind reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[kind] || isOpaque(kind) {
		return false
	}
	seen[kind] = true

	switch {
	case kind.Kind() == reflect.Pointer || hasElements(kind):
		return mayLose(kind.Elem(), seen)
	case kind.Kind() == reflect.Struct:
		lost, inner := fieldsOf(kind)
		for _, i := range inner {
			if mayLose(kind.Field(i).Type, seen) {
				return true
			}
		}
		return lost != nil
	default:
		return kind.Kind() == reflect.Interface
	}
}

func omissionOf(kind reflect.Type) *omission {
	if known, ok := omissions.Load(kind); ok {
		return known.(*omission)
	}

	plan := &omission{mayLose: mayLose(kind, map[reflect.Type]bool{})}
	if kind.Kind() == reflect.Struct {
		plan.lost, plan.inner = fieldsOf(kind)
	}
	omissions.Store(kind, plan)
	return plan
}

// CheckUnexported rejects a value with an unexported number or string that is not zero. It takes a
// value that encoding/json has encoded, which rules out a cycle.
func CheckUnexported(value any) error { return checkUnexported(reflect.ValueOf(value)) }

func checkUnexported(value reflect.Value) error {
	if !value.IsValid() {
		return nil
	}
	plan := omissionOf(value.Type())
	if !plan.mayLose {
		return nil
	}

	switch value.Kind() {
	case reflect.Pointer, reflect.Interface:
		return checkUnexported(value.Elem())
	case reflect.Struct:
		return plan.check(value)
	default:
		for _, item := range value.Seq2() {
			if err := checkUnexported(item); err != nil {
				return err
			}
		}
		return nil
	}
}

func (plan *omission) check(value reflect.Value) error {
	for _, i := range plan.lost {
		if !value.Field(i).IsZero() {
			return fmt.Errorf("JSON would lose the unexported field %s of %v; export it, or give it "+
				"the tag `json:\"-\"`", value.Type().Field(i).Name, value.Type())
		}
	}
	for _, i := range plan.inner {
		if err := checkUnexported(value.Field(i)); err != nil {
			return err
		}
	}
	return nil
}
