package sns

// changeRedrive sets the dead-letter queue, which need not exist. An empty JSON object removes the policy.
func (s *subscription) changeRedrive(t *topic, value string) *Error {
	m := s.extra()
	if isEmptyDocument(value) {
		m.redrive, m.attributes = QueueARN{}, m.attributes.with(RedrivePolicy, "")
		s.more = &m
		return nil
	}
	text, queue, err := parseRedrivePolicy(value)
	if err != nil {
		return err
	}
	own, _ := parseQueueARN(s.endpoint)
	if IsFIFO(t.key.Name) && IsFIFO(own.Name) && !IsFIFO(queue.Name) {
		return Invalid(ReasonRedriveNeedsFIFO)
	}
	if !IsFIFO(t.key.Name) && IsFIFO(queue.Name) {
		return Invalid(ReasonRedriveNeedsStandard)
	}
	m.redrive, m.attributes = queue, m.attributes.with(RedrivePolicy, text)
	s.more = &m
	return nil
}

// parseRedrivePolicy parses a RedrivePolicy, and returns its compacted text and its dead-letter queue.
func parseRedrivePolicy(value string) (text string, queue QueueARN, err *Error) {
	if len(value) > maxDocument {
		return "", queue, Invalid(ReasonRedriveTooLong, maxDocument)
	}
	text, syntax := compactJSON(value)
	if syntax != nil {
		return "", queue, syntaxError(syntax, RedrivePolicy, value)
	}
	document, ok := parseMembers(text)
	if !ok {
		return "", queue, Invalid(ReasonRedriveMalformed)
	}
	if name, ok := document.unexpected("deadLetterTargetArn"); ok {
		return "", queue, Invalid(ReasonRedriveUnknownMember, name)
	}
	arn, _ := plain(document.value("deadLetterTargetArn")) // a non-string yields "", which queueOf rejects
	if queue, ok = queueOf(arn); !ok {
		return "", queue, Invalid(ReasonRedriveBadARN)
	}
	return text, queue, nil
}
