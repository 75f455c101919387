package sqs

import (
	"bytes"
	"reflect"
	"slices"
	"testing"
)

// A new attribute must need only a row in attributeRules. This test pretends that state version 3 introduces
// DelaySeconds.
func TestAttributeOfALaterVersion(t *testing.T) {
	all := attributeRules
	t.Cleanup(func() { attributeRules = all })
	later := all[0]
	later.since, later.initial = 3, "7"
	key, given := QueueKey{Name: "q"}, []Attribute{{Name: later.name, Value: "9"}}

	// play returns the errors and the snapshot that a release with the given attribute rules produces.
	play := func(rules []attributeRule, version uint32) (refusals []*Error, snapshot []byte) {
		attributeRules = rules
		s := New()
		for _, c := range []Command{
			CreateQueue{Queue: key},
			CreateQueue{Queue: key, Attributes: []Attribute{{Name: later.name, Value: later.initial}}},
			CreateQueue{Queue: QueueKey{Name: "other"}, Attributes: given},
			SetQueueAttributes{Queue: key, Attributes: given},
		} {
			if _, _, err := s.Apply(Moment{Now: 1, Version: version}, c); err != nil {
				refusals = append(refusals, err)
			}
		}
		s.Freeze().Encode(version, func(part []byte) { snapshot = append(snapshot, part...) })
		return refusals, snapshot
	}
	older, newer := all[1:], append(slices.Clone(all[1:]), later)
	want, wantSnapshot := play(older, 2)
	if got, snapshot := play(newer, 2); len(got) != 3 || !reflect.DeepEqual(got, want) || !bytes.Equal(snapshot, wantSnapshot) {
		t.Errorf("before its version: got %v and %x, want %v and %x", got, snapshot, want, wantSnapshot)
	}
	for version, want := range map[uint32]string{2: "7", 3: "9"} {
		_, snapshot := play(newer, version)
		s, err := Thaw(snapshot, version)
		if err != nil {
			t.Fatal(err)
		}
		if d, _ := s.Describe(key, 1); !slices.Contains(d.Attributes, Attribute{Name: later.name, Value: want}) {
			t.Errorf("version %d: got %v, want %s of %s", version, d.Attributes, later.name, want)
		}
	}
}
