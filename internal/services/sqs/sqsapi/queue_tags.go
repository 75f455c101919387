package sqsapi

import (
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

var (
	tagsMap = wire.Map{JSON: "Tags", Query: "Tag", Key: "Key", Value: "Value"}
	tagKeys = wire.List{JSON: "TagKeys", Query: "TagKey"}
)

func tagQueue(r *request) error {
	queue := requestQueue(r)
	pairs, given := r.In.TextMap(tagsMap)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	if len(pairs) == 0 {
		missing := sqs.MissingParameterError("Tags")
		if given {
			missing.Code = sqs.InvalidParameterValue
		}
		return invalidFor(r, queue, missing)
	}
	c := sqs.TagQueue{Queue: queue, Tags: asTags(pairs)}
	if err := sqs.ValidateTags(queue.Name, c.Tags); err != nil {
		return invalidFor(r, queue, err)
	}
	_, err := awsapi.Do[any](r, c)
	return err
}

func untagQueue(r *request) error {
	queue := requestQueue(r)
	keys, given := r.In.Texts(tagKeys)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	if !given {
		return invalidFor(r, queue, sqs.MissingParameterError("TagKeys"))
	}
	if len(keys) == 0 {
		return invalidFor(r, queue, sqs.ValidateTagKey(""))
	}
	for _, key := range keys {
		if err := sqs.ValidateTagKey(key); err != nil {
			return invalidFor(r, queue, err)
		}
	}
	_, err := awsapi.Do[any](r, sqs.UntagQueue{Queue: queue, Keys: keys})
	return err
}

func listQueueTags(r *request) error {
	queue := requestQueue(r)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	listed, err := awsapi.Do[sqs.ListQueueTagsResult](r, sqs.ListQueueTags{Queue: queue})
	if err != nil || len(listed.Tags) == 0 {
		return err
	}
	r.Out.OpenMap(tagsMap)
	for _, tag := range listed.Tags {
		r.Out.Pair(tagsMap, tag.Key, tag.Value)
	}
	r.Out.CloseMap(tagsMap)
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
