package fsm

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/policy"
	"holdfast.internal/pure/fields"
)

// MergeTags sets and then removes tags. It returns a new slice, sorted by key, because snapshots and
// results share the old one.
func MergeTags(old, set []policy.Tag, remove []string) []policy.Tag {
	tags := slices.Concat(set, old)
	slices.SortStableFunc(tags, func(a, b policy.Tag) int { return cmp.Compare(a.Key, b.Key) })
	tags = slices.CompactFunc(tags, func(a, b policy.Tag) bool { return a.Key == b.Key })
	return slices.DeleteFunc(tags, func(t policy.Tag) bool { return slices.Contains(remove, t.Key) })
}

// TagsMemory estimates the bytes that tags take.
func TagsMemory(tags []policy.Tag) (n int) {
	for _, t := range tags {
		n += usage.TagMemory(t.Key, t.Value)
	}
	return n
}

// TextsFields is the codec of a list of strings.
func TextsFields(f *fields.Walk, texts []string) []string {
	return fields.Slice(f, texts, (*fields.Walk).Text)
}

// TagsFields is the codec of a list of tags.
func TagsFields(f *fields.Walk, tags []policy.Tag) []policy.Tag {
	return fields.Slice(f, tags, fields.Tag)
}
