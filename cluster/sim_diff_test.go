package cluster

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"
)

// simDiff describes the first difference between two values, or returns "". It uses reflection instead of the broker's
// codecs, so it also sees fields that a codec omits. Nil equals an empty collection, and all functions are equal.
func simDiff(got, want any) string {
	return simDiffValues(reflect.ValueOf(&got).Elem(), reflect.ValueOf(&want).Elem())
}

func simDiffValues(got, want reflect.Value) string {
	differs := false
	switch got.Kind() {
	case reflect.Func:
	case reflect.Pointer, reflect.Interface:
		if got.IsNil() || want.IsNil() || got.Elem().Type() != want.Elem().Type() {
			differs = !got.IsNil() || !want.IsNil()
			break
		}
		return simDiffValues(got.Elem(), want.Elem())
	case reflect.Struct:
		for i := range got.NumField() {
			if d := simDiffValues(got.Field(i), want.Field(i)); d != "" {
				return "." + got.Type().Field(i).Name + d
			}
		}
	case reflect.Slice, reflect.Array:
		if got.Kind() == reflect.Slice && got.Type().Elem().Kind() == reflect.Uint8 {
			differs = !bytes.Equal(got.Bytes(), want.Bytes())
			break
		}
		for i := range min(got.Len(), want.Len()) {
			if d := simDiffValues(got.Index(i), want.Index(i)); d != "" {
				return fmt.Sprintf("[%d]%s", i, d)
			}
		}
		differs = got.Len() != want.Len()
	case reflect.Map:
		for key, value := range want.Seq2() {
			if !got.MapIndex(key).IsValid() {
				return fmt.Sprintf("[%v] is missing", key)
			}
			if d := simDiffValues(got.MapIndex(key), value); d != "" {
				return fmt.Sprintf("[%v]%s", key, d)
			}
		}
		differs = got.Len() != want.Len()
	default:
		differs = !got.Equal(want)
	}
	if !differs {
		return ""
	}
	return fmt.Sprintf(" is %.300s, want %.300s", fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want))
}

func TestSimDiff(t *testing.T) {
	type value struct {
		list   []int
		byName map[string]*int
		result any
	}
	for _, c := range []struct {
		got, want value
		diff      string
	}{
		{value{list: []int{}, byName: map[string]*int{}}, value{}, ""},
		{value{list: []int{1}}, value{list: []int{1, 2}}, ".list is [1], want [1 2]"},
		{value{byName: map[string]*int{"a": new(1)}}, value{byName: map[string]*int{"a": new(2)}}, ".byName[a] is 1, want 2"},
		{value{}, value{byName: map[string]*int{"a": nil}}, ".byName[a] is missing"},
		{value{result: 1}, value{result: "one"}, ".result is 1, want one"},
		{value{}, value{result: 1}, ".result is <nil>, want 1"},
	} {
		if diff := simDiff(c.got, c.want); diff != c.diff {
			t.Errorf("got %q, want %q", diff, c.diff)
		}
	}
}
