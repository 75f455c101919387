package sns

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// Tag is a cost allocation tag of a topic.
type Tag struct{ Key, Value string }

// Valid reports whether key and value have only the characters that AWS allows in tags.
// Combining marks count as letters: many scripts cannot be written without them.
func (t Tag) Valid() bool {
	return !strings.ContainsFunc(t.Key+t.Value, func(r rune) bool {
		return !unicode15.IsLetter(r) && !unicode15.IsMark(r) && !unicode15.IsNumber(r) && !unicode15.IsSeparator(r) &&
			!strings.ContainsRune("_.:/=+-@", r)
	})
}

// TagResource adds tags to a topic, overwriting existing tags with the same keys.
type TagResource struct {
	Topic TopicKey
	Tags  []Tag // sorted by key
}

// Target implements Command.
func (c TagResource) Target() TopicKey { return c.Topic }

func (c TagResource) apply(s *State, _ Moment) (Result, *Error) {
	t, err := s.taggable(c.Topic)
	if err != nil {
		return nil, err
	}
	tags := slices.Clone(t.tags)
	for _, tag := range c.Tags {
		i, ok := findTag(tags, tag.Key)
		if ok {
			tags[i].Value = tag.Value
		} else {
			tags = slices.Insert(tags, i, tag)
		}
	}
	if len(tags) > MaxTags {
		return nil, tooManyTags()
	}
	t.tags = tags
	return Done{}, nil
}

// UntagResource removes tags; unknown keys are ignored.
type UntagResource struct {
	Topic TopicKey
	Keys  []string
}

// Target implements Command.
func (c UntagResource) Target() TopicKey { return c.Topic }

func (c UntagResource) apply(s *State, _ Moment) (Result, *Error) {
	t, err := s.taggable(c.Topic)
	if err != nil {
		return nil, err
	}
	tags := slices.Clone(t.tags)
	t.tags = slices.DeleteFunc(tags, func(tag Tag) bool { return slices.Contains(c.Keys, tag.Key) })
	return Done{}, nil
}

// ListTagsForResource reads a topic's tags.
type ListTagsForResource struct{ Topic TopicKey }

// ListTagsForResourceResult lists tags sorted by key.
type ListTagsForResourceResult struct{ Tags []Tag }

// Target implements Command.
func (c ListTagsForResource) Target() TopicKey { return c.Topic }

func (ListTagsForResource) readOnly() {}

func (ListTagsForResourceResult) snsResult() {}

func (c ListTagsForResource) apply(s *State, _ Moment) (Result, *Error) {
	t, err := s.taggable(c.Topic)
	if err != nil {
		return nil, err
	}
	return ListTagsForResourceResult{Tags: slices.Clone(t.tags)}, nil
}

// SortTags sorts tags by key, and rejects duplicate or reserved keys (AWS recording test_tags).
func SortTags(tags []Tag) *Error {
	slices.SortFunc(tags, func(a, b Tag) int { return strings.Compare(a.Key, b.Key) })
	for i := range tags {
		if i > 0 && tags[i].Key == tags[i-1].Key {
			return Invalid(ReasonTagKeyRepeated)
		}
		if strings.HasPrefix(unicode15.ToLower(tags[i].Key), "aws:") {
			return Invalid(ReasonTagKeyReserved)
		}
	}
	return nil
}

func tooManyTags() *Error {
	return Refuse(TagLimitExceeded, ReasonTooManyTags)
}

// taggable returns an undamaged topic like State.sound, but with the not-found error that the tag actions use.
func (s *State) taggable(key TopicKey) (*topic, *Error) {
	if s.topics[key] == nil {
		return nil, noSuchResource()
	}
	return s.sound(key)
}

func findTag(tags []Tag, key string) (int, bool) {
	return slices.BinarySearchFunc(tags, key, func(t Tag, key string) int { return strings.Compare(t.Key, key) })
}

// Tags returns a topic's tags, or nil if the topic does not exist. The caller must not modify them.
func (s *State) Tags(key TopicKey) []Tag {
	if t := s.topics[key]; t != nil {
		return t.tags
	}
	return nil
}
