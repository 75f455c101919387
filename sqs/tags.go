package sqs

import (
	"slices"
	"strings"
)

// Tag is a cost allocation tag of a queue.
type Tag struct {
	Key   string // 1–128 characters
	Value string // 0–256 characters
}

// SortTags sorts tags by key, as commands require.
func SortTags(tags []Tag) {
	slices.SortFunc(tags, func(a, b Tag) int { return strings.Compare(a.Key, b.Key) })
}

// TagQueue adds tags to a queue, overwriting existing tags with the same keys.
type TagQueue struct {
	Queue QueueKey
	Tags  []Tag // sorted by key
}

// Target implements Command.
func (c TagQueue) Target() QueueKey { return c.Queue }

// apply adds all of the tags, or none if the queue would exceed MaxTags.
func (c TagQueue) apply(s *State, _ Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	tags := slices.Clone(q.tags)
	for _, t := range c.Tags {
		i, ok := slices.BinarySearchFunc(tags, t.Key, compareTag)
		if ok {
			tags[i] = t
			continue
		}
		tags = slices.Insert(tags, i, t)
	}
	if len(tags) > MaxTags {
		return nil, nil, tooManyTags(q.key.Name)
	}
	q.tags = tags
	return Done{}, nil, nil
}

// UntagQueue removes tags; unknown keys are ignored.
type UntagQueue struct {
	Queue QueueKey
	Keys  []string
}

// Target implements Command.
func (c UntagQueue) Target() QueueKey { return c.Queue }

func (c UntagQueue) apply(s *State, _ Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	q.tags = slices.DeleteFunc(slices.Clone(q.tags), func(t Tag) bool { return slices.Contains(c.Keys, t.Key) })
	return Done{}, nil, nil
}

// ListQueueTags lists a queue's tags.
type ListQueueTags struct{ Queue QueueKey }

// ListQueueTagsResult lists tags sorted by key.
type ListQueueTagsResult struct{ Tags []Tag }

// Target implements Command.
func (c ListQueueTags) Target() QueueKey { return c.Queue }

func (ListQueueTags) readOnly() {}

func (ListQueueTagsResult) sqsResult() {}

func (c ListQueueTags) apply(s *State, _ Moment) (Result, []Event, *Error) {
	q, err := s.found(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	return ListQueueTagsResult{Tags: slices.Clone(q.tags)}, nil, nil
}

func compareTag(t Tag, key string) int { return strings.Compare(t.Key, key) }

// Tags returns a queue's tags, or nil if the queue does not exist. The caller must not modify them.
func (s *State) Tags(key QueueKey) []Tag {
	if q := s.queues[key]; q != nil {
		return q.tags
	}
	return nil
}
