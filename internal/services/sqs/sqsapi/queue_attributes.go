package sqsapi

import (
	"errors"
	"slices"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

var attributeNames = wire.List{JSON: "AttributeNames", Query: "AttributeName"}

// parseAttributes validates the attributes of a CreateQueue or SetQueueAttributes request, and returns them in
// canonical form, sorted by name.
func parseAttributes(r *request, queue sqs.QueueKey, pairs []wire.Pair) ([]sqs.Attribute, *sqs.Error) {
	fifo := sqs.IsFIFO(queue.Name)
	for _, p := range pairs {
		if err := sqs.ValidateAttributeName(sqs.AttributeName(p.Key), fifo); err != nil {
			return nil, err
		}
	}
	var attributes []sqs.Attribute
	for _, p := range pairs {
		a, err := parseAttribute(r, queue, sqs.AttributeName(p.Key), p.Value)
		if err != nil {
			return nil, err
		}
		attributes = append(attributes, a)
	}
	if err := sqs.ValidateTogether(attributes); err != nil {
		return nil, err
	}
	sqs.SortAttributes(attributes)
	return attributes, nil
}

// parseAttribute validates and canonicalizes one attribute's value. The caller has already validated the name.
func parseAttribute(r *request, queue sqs.QueueKey, name sqs.AttributeName, text string) (sqs.Attribute, *sqs.Error) {
	if !sqs.IsDocument(name) {
		value, err := sqs.CanonicalValue(name, text)
		return sqs.Attribute{Name: name, Value: value}, err
	}
	if text == "" {
		return sqs.Attribute{Name: name}, nil
	}
	if name != sqs.Policy && len(text) > maxDocumentSize {
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonDocumentTooLong, name, maxDocumentSize)
	}
	switch name {
	case sqs.RedrivePolicyAttribute:
		return parseRedrivePolicy(text, queue, r.IsOwnRegion)
	case sqs.RedriveAllowPolicyAttribute:
		return parseRedriveAllowPolicy(text, r.Settings.Region)
	}
	a, err := policy.QueueAttribute(text, queue.Account)
	if err != nil {
		if limit, ok := errors.AsType[*sqs.Error](err); ok {
			return a, limit
		}
		return a, sqs.Refuse(sqs.InvalidAttributeValue, sqs.ReasonPolicyValue, err)
	}
	return a, nil
}

func setQueueAttributes(r *request) error {
	queue := requestQueue(r)
	pairs, given := r.In.TextMap(attributesMap)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	if !given {
		return invalidFor(r, queue, sqs.MissingParameterError("Attributes"))
	}
	attributes, invalid := parseAttributes(r, queue, pairs)
	if invalid != nil {
		return invalidFor(r, queue, invalid)
	}
	if err := checkNewQueuePolicy(r, queue, attributes, false); err != nil {
		return err
	}
	if swapsPolicy(r, attributes) {
		return swapPolicy(r, queue, attributes[0].Value)
	}
	if importsRedrivePolicy(r, attributes) {
		return importRedrivePolicy(r, queue, attributes[0])
	}
	_, err := awsapi.Do[any](r, sqs.SetQueueAttributes{Queue: queue, Attributes: attributes})
	return err
}

func getQueueAttributes(r *request) error {
	queue := requestQueue(r)
	names, _ := r.In.Texts(attributeNames)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	for _, name := range names {
		if !sqs.KnownAttribute(name) {
			return invalidFor(r, queue, sqs.UnknownAttribute(name))
		}
	}
	found, err := awsapi.Do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if err != nil {
		return err
	}
	writeAttributes(r, queue, names, &found)
	return nil
}

// writeAttributes writes the requested attributes that have a value. If there are none, it omits the whole map.
func writeAttributes(r *request, queue sqs.QueueKey, names []string, found *sqs.GetQueueAttributesResult) {
	all, open := slices.Contains(names, "All"), false
	wants := func(name sqs.AttributeName) bool {
		if !all && !slices.Contains(names, string(name)) {
			return false
		}
		if !open {
			r.Out.OpenMap(attributesMap)
			open = true
		}
		return true
	}
	for _, a := range found.Attributes {
		if wants(a.Name) {
			r.Out.Pair(attributesMap, string(a.Name), a.Value)
		}
	}
	for _, n := range [...]struct {
		name  sqs.AttributeName
		value int64
	}{
		{sqs.ApproximateNumberOfMessages, int64(found.Visible)},
		{sqs.ApproximateNumberOfMessagesDelayed, int64(found.Delayed)},
		{sqs.ApproximateNumberOfMessagesNotVisible, int64(found.InFlight)},
		{sqs.CreatedTimestamp, int64(found.CreatedAt / 1000)},
		{sqs.LastModifiedTimestamp, int64(found.ModifiedAt / 1000)},
	} {
		if wants(n.name) {
			r.Out.PairInt(attributesMap, string(n.name), n.value)
		}
	}
	if wants(sqs.QueueArn) {
		r.Out.Pair(attributesMap, string(sqs.QueueArn), queueARN(r, queue))
	}
	if open {
		r.Out.CloseMap(attributesMap)
	}
}

// swapsPolicy reports whether a SetQueueAttributes is the conditional write of awsclient.Clients.ChangePolicy.
func swapsPolicy(r *request, attributes []sqs.Attribute) bool {
	return r.InProcess() && len(attributes) == 1 && attributes[0].Name == sqs.Policy &&
		len(r.HTTP.Request.Header.Peek(awsclient.IfPolicyHeader)) > 0
}

// swapPolicy sets the policy only if the queue's current policy matches the digest that the caller sent.
func swapPolicy(r *request, queue sqs.QueueKey, text string) error {
	expected := string(r.HTTP.Request.Header.Peek(awsclient.IfPolicyHeader))
	return changePolicy(r, queue, func(old string) (string, *sqs.Error) {
		if awsclient.PolicyDigest(old) != expected {
			return "", sqs.Invalid(sqs.ReasonPolicyContended)
		}
		return text, nil
	})
}
