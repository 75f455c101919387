package snsapi

import (
	"errors"
	"fmt"
	"slices"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sns"
)

var (
	topicTags    = wire.List{Query: "Tags", Member: "member"}
	topicTagKeys = wire.List{Query: "TagKeys", Member: "member"}
)

// The maximum lengths of a tag's key and value, in characters.
const (
	maxTagKey   = 128
	maxTagValue = 256
)

// readTags validates the request's tags and returns them sorted by key.
func readTags(r *request) ([]sns.Tag, error) {
	entries, _ := r.In.Structs(topicTags)
	if len(entries) > sns.MaxTags {
		return nil, sns.Refuse(sns.TagLimitExceeded, sns.ReasonTooManyTags)
	}
	var tags []sns.Tag
	var found violations
	for i, in := range entries {
		key, _ := in.Text("Key")
		value, _ := in.Text("Value")
		found.length(fmt.Sprintf("tags.%d.member.key", i+1), key, maxTagKey)
		found.notEmpty(fmt.Sprintf("tags.%d.member.key", i+1), key)
		found.length(fmt.Sprintf("tags.%d.member.value", i+1), value, maxTagValue)
		tags = append(tags, sns.Tag{Key: key, Value: value})
	}
	if err := r.In.Err(); err != nil {
		return nil, awsapi.Malformed(err)
	}
	if err := found.err(); err != nil {
		return nil, err
	}
	if refusal := sns.SortTags(tags); refusal != nil {
		return nil, refusal
	}
	return tags, nil
}

// checkTagCharacters rejects tags with characters that AWS does not allow, unless the topic already has those tags:
// applications redeclare their topics at every start.
func checkTagCharacters(r *request, topic sns.TopicKey, tags []sns.Tag) error {
	invalid := slices.DeleteFunc(slices.Clone(tags), sns.Tag.Valid)
	if len(invalid) == 0 || r.Importing() {
		return nil
	}
	stored, err := awsapi.Do[sns.ListTagsForResourceResult](r, sns.ListTagsForResource{Topic: topic})
	if refusal, ok := errors.AsType[*sns.Error](err); err != nil && (!ok || refusal.Code != sns.ResourceNotFound) {
		return err
	}
	for _, tag := range invalid {
		if !slices.Contains(stored.Tags, tag) {
			return sns.Invalid(sns.ReasonTagCharacters)
		}
	}
	return nil
}

// resourceParameter returns the topic that ResourceArn names in a tagging or data protection request.
func resourceParameter(r *request) (sns.TopicKey, error) {
	text, err := arnParameter(r, "ResourceArn")
	if err != nil {
		return sns.TopicKey{}, err
	}
	topic, ok := topicOf(r, text)
	if !ok {
		return topic, sns.Invalid(sns.ReasonBadParameter, "ResourceArn")
	}
	if !r.Enforced() && topic.Account != r.Caller.Account {
		return topic, notAuthorized(r, text)
	}
	return topic, nil
}

func tagResource(r *request) error {
	tags, err := readTags(r)
	if err != nil {
		return err
	}
	topic, err := resourceParameter(r)
	if err != nil {
		return err
	}
	if err := checkTagCharacters(r, topic, tags); err != nil {
		return err
	}
	_, err = awsapi.Do[any](r, sns.TagResource{Topic: topic, Tags: tags})
	return err
}

func untagResource(r *request) error {
	keys, _ := r.In.Texts(topicTagKeys)
	topic, err := resourceParameter(r)
	if err != nil {
		return err
	}
	_, err = awsapi.Do[any](r, sns.UntagResource{Topic: topic, Keys: keys})
	return err
}

func listTagsForResource(r *request) error {
	topic, err := resourceParameter(r)
	if err != nil {
		return err
	}
	listed, err := awsapi.Do[sns.ListTagsForResourceResult](r, sns.ListTagsForResource{Topic: topic})
	if err != nil {
		return err
	}
	r.Out.OpenList(topicTags)
	for _, tag := range listed.Tags {
		r.Out.OpenStruct(topicTags)
		r.Out.Text("Key", tag.Key)
		r.Out.Text("Value", tag.Value)
		r.Out.CloseStruct(topicTags)
	}
	r.Out.CloseList(topicTags)
	return nil
}
