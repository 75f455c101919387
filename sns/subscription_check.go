package sns

// Check rejects attributes that are invalid regardless of the state, so that such requests need no log entry.
func (c Subscribe) Check() *Error {
	if err := ValidateSubscriptionAttributes(c.Attributes); err != nil {
		return err
	}
	given := make([]Attribute, len(c.Attributes))
	for i, a := range c.Attributes {
		if err := checkDocumentSize(a.Name, a.Value); err != nil {
			return err.InAttributes()
		}
		given[i] = compactFilter(a)
	}
	scratch := subscription{protocol: c.Protocol, endpoint: c.Endpoint}
	if err := scratch.changeAll(&topic{header: header{key: c.Topic}}, given); err != nil {
		return err
	}
	if err := scratch.checkDeadLetterQueue(); err != nil {
		return err.InAttributes()
	}
	return nil
}

// Check rejects a value that is invalid for the subscription, given the result of an earlier read of it.
func (c SetSubscriptionAttributes) Check(found GetSubscriptionAttributesResult) *Error {
	if c.Reset {
		c.Attribute.Value = resetValue(c.Attribute.Name)
	}
	if err := checkDocumentSize(c.Attribute.Name, c.Attribute.Value); err != nil {
		return err
	}
	scratch := subscription{protocol: found.Protocol, endpoint: found.Endpoint, more: &more{attributes: found.Attributes}}
	if err := scratch.change(&topic{header: header{key: c.Topic}}, compactFilter(c.Attribute)); err != nil {
		return err
	}
	return scratch.checkDeadLetterQueue()
}

// compactFilter removes the white space from a filter policy, because the column numbers in AWS's errors ignore white
// space. An oversized policy is left unchanged, so that it is still rejected.
func compactFilter(a Attribute) Attribute {
	if a.Name == FilterPolicyAttribute && len(a.Value) <= maxFilterPolicySize {
		a.Value = compacted(a.Value)
	}
	return a
}

// checkDeadLetterQueue rejects an invalid dead-letter queue name. Apply does not check this, because existing logs and
// snapshots may contain such names.
func (s *subscription) checkDeadLetterQueue() *Error {
	if name := s.extra().redrive.Name; name != "" && !isQueueName(name) {
		return Invalid(ReasonRedriveBadARN)
	}
	return nil
}
