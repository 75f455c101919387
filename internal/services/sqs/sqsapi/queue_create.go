package sqsapi

import (
	"errors"
	"slices"
	"strings"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

var (
	attributesMap = wire.Map{JSON: "Attributes", Query: "Attribute", Key: "Name", Value: "Value"}
	createTagsMap = wire.Map{JSON: "tags", Query: "Tag", Key: "Key", Value: "Value"} // AWS uses lower case for this JSON member
)

func createQueue(r *request) error {
	name, named := r.In.Text("QueueName")
	pairs, _ := r.In.TextMap(attributesMap)
	tags, _ := r.In.TextMap(createTagsMap)
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	if !named {
		return noQueueName()
	}
	queue := sqs.QueueKey{Account: r.Caller.Account, Name: name}
	if err := sqs.ValidateQueueName(name, wantsFIFO(pairs)); err != nil {
		return err
	}
	attributes, invalid := parseAttributes(r, queue, pairs)
	if invalid != nil {
		return invalid
	}
	c := sqs.CreateQueue{Queue: queue, Attributes: attributes, Tags: asTags(tags)}
	if err := sqs.ValidateTags(name, c.Tags); err != nil {
		return err
	}
	if err := checkNewQueuePolicy(r, queue, attributes, true); err != nil {
		return err
	}
	if err := takeEqualPolicy(r, queue, attributes); err != nil {
		return err
	}
	if _, err := awsapi.Do[any](r, c); err != nil {
		return err
	}
	r.Out.Text("QueueUrl", queueURL(r, queue))
	return nil
}

// takeEqualPolicy replaces a CreateQueue's Policy attribute with the existing queue's policy, if the two are equal as
// JSON. The state machine compares policies as strings, so a different member order would be a conflict.
func takeEqualPolicy(r *request, queue sqs.QueueKey, attributes []sqs.Attribute) error {
	i := slices.IndexFunc(attributes, func(a sqs.Attribute) bool { return a.Name == sqs.Policy && a.Value != "" })
	if i < 0 {
		return nil
	}
	found, err := awsapi.Do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if refused, ok := errors.AsType[*sqs.Error](err); ok && refused.Code == sqs.QueueDoesNotExist {
		return nil
	}
	for _, a := range found.Attributes {
		if a.Name == sqs.Policy && policy.Equal(a.Value, attributes[i].Value) {
			attributes[i].Value = a.Value
		}
	}
	return err
}

func noQueueName() *sqs.Error {
	return sqs.Invalid(sqs.ReasonNoQueueName)
}

// wantsFIFO reports whether the attributes of a CreateQueue request set FifoQueue to true.
func wantsFIFO(pairs []wire.Pair) bool {
	for _, p := range pairs {
		if p.Key == string(sqs.FifoQueue) {
			return strings.EqualFold(p.Value, "true")
		}
	}
	return false
}
