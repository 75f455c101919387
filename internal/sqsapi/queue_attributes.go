package httpapi

import (
	"errors"
	"slices"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

var attributeNames = wire.List{JSON: "AttributeNames", Query: "AttributeName"}

// parseAttributes checks the attributes of a CreateQueue or SetQueueAttributes
// and makes them canonical, sorted by name.
func (r *request) parseAttributes(queue sqs.QueueKey, pairs []wire.Pair) ([]sqs.Attribute, *sqs.Error) {
	fifo := sqs.IsFIFO(queue.Name)
	for _, p := range pairs {
		if err := sqs.ValidateAttributeName(sqs.AttributeName(p.Key), fifo); err != nil {
			return nil, err
		}
	}
	var attributes []sqs.Attribute
	for _, p := range pairs {
		a, err := r.parseAttribute(queue, sqs.AttributeName(p.Key), p.Value)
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

// parseAttribute makes one attribute of a name that the queue may have.
func (r *request) parseAttribute(queue sqs.QueueKey, name sqs.AttributeName, text string) (sqs.Attribute, *sqs.Error) {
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
		return parseRedrivePolicy(text, queue, r.isOwnRegion)
	case sqs.RedriveAllowPolicyAttribute:
		return parseRedriveAllowPolicy(text, r.settings.Region)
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
	queue := r.queue()
	pairs, given := r.in.TextMap(attributesMap)
	if err := r.check(queue); err != nil {
		return err
	}
	if !given {
		return r.invalid(queue, sqs.MissingParameterError("Attributes"))
	}
	attributes, invalid := r.parseAttributes(queue, pairs)
	if invalid != nil {
		return r.invalid(queue, invalid)
	}
	if err := r.checkNewQueuePolicy(queue, attributes, false); err != nil {
		return err
	}
	if r.swapsPolicy(attributes) {
		return r.swapPolicy(queue, attributes[0].Value)
	}
	if r.importsRedrivePolicy(attributes) {
		return r.importRedrivePolicy(queue, attributes[0])
	}
	_, err := do[any](r, sqs.SetQueueAttributes{Queue: queue, Attributes: attributes})
	return err
}

func getQueueAttributes(r *request) error {
	queue := r.queue()
	names, _ := r.in.Texts(attributeNames)
	if err := r.check(queue); err != nil {
		return err
	}
	for _, name := range names {
		if !sqs.KnownAttribute(name) {
			return r.invalid(queue, sqs.UnknownAttribute(name))
		}
	}
	found, err := do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if err != nil {
		return err
	}
	r.writeAttributes(queue, names, &found)
	return nil
}

// writeAttributes answers those attributes that were asked for and have a
// value; without any, there is no member for them.
func (r *request) writeAttributes(queue sqs.QueueKey, names []string, found *sqs.GetQueueAttributesResult) {
	all, open := slices.Contains(names, "All"), false
	wants := func(name sqs.AttributeName) bool {
		if !all && !slices.Contains(names, string(name)) {
			return false
		}
		if !open {
			r.out.OpenMap(attributesMap)
			open = true
		}
		return true
	}
	for _, a := range found.Attributes {
		if wants(a.Name) {
			r.out.Pair(attributesMap, string(a.Name), a.Value)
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
			r.out.PairInt(attributesMap, string(n.name), n.value)
		}
	}
	if wants(sqs.QueueArn) {
		r.out.Pair(attributesMap, string(sqs.QueueArn), r.queueARN(queue))
	}
	if open {
		r.out.CloseMap(attributesMap)
	}
}
