package fsm

import (
	"holdfast.internal/policy"
	"holdfast.internal/pure/fields"
)

// TextsFields is the codec of a list of strings.
func TextsFields(f *fields.Walk, texts []string) []string {
	return fields.Slice(f, texts, (*fields.Walk).Text)
}

// TagsFields is the codec of a list of tags.
func TagsFields(f *fields.Walk, tags []policy.Tag) []policy.Tag {
	return fields.Slice(f, tags, fields.Tag)
}
