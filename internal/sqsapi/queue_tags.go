package httpapi

import (
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/sqs"
)

var (
	tagsMap = wire.Map{JSON: "Tags", Query: "Tag", Key: "Key", Value: "Value"}
	tagKeys = wire.List{JSON: "TagKeys", Query: "TagKey"}
)

func tagQueue(r *request) error {
	queue := r.queue()
	pairs, given := r.in.TextMap(tagsMap)
	if err := r.check(queue); err != nil {
		return err
	}
	if len(pairs) == 0 {
		missing := sqs.MissingParameterError("Tags")
		if given {
			missing.Code = sqs.InvalidParameterValue
		}
		return r.invalid(queue, missing)
	}
	c := sqs.TagQueue{Queue: queue, Tags: asTags(pairs)}
	if err := sqs.ValidateTags(queue.Name, c.Tags); err != nil {
		return r.invalid(queue, err)
	}
	_, err := do[any](r, c)
	return err
}

func untagQueue(r *request) error {
	queue := r.queue()
	keys, given := r.in.Texts(tagKeys)
	if err := r.check(queue); err != nil {
		return err
	}
	if !given {
		return r.invalid(queue, sqs.MissingParameterError("TagKeys"))
	}
	if len(keys) == 0 {
		return r.invalid(queue, sqs.ValidateTagKey(""))
	}
	for _, key := range keys {
		if err := sqs.ValidateTagKey(key); err != nil {
			return r.invalid(queue, err)
		}
	}
	_, err := do[any](r, sqs.UntagQueue{Queue: queue, Keys: keys})
	return err
}

func listQueueTags(r *request) error {
	queue := r.queue()
	if err := r.check(queue); err != nil {
		return err
	}
	listed, err := do[sqs.ListQueueTagsResult](r, sqs.ListQueueTags{Queue: queue})
	if err != nil || len(listed.Tags) == 0 {
		return err
	}
	r.out.OpenMap(tagsMap)
	for _, tag := range listed.Tags {
		r.out.Pair(tagsMap, tag.Key, tag.Value)
	}
	r.out.CloseMap(tagsMap)
	return nil
}

func asTags(pairs []wire.Pair) []sqs.Tag {
	var tags []sqs.Tag
	for _, p := range pairs {
		tags = append(tags, sqs.Tag{Key: p.Key, Value: p.Value})
	}
	sqs.SortTags(tags)
	return tags
}
