package resources

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/sqs/sqsapi"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

var queueKeys = append(sqs.SettableAttributes(), "deadLetter", mappingsKey, "tags")

func (p *parser) parseQueue(declaration entry) {
	if p.isUnderIndented(declaration, "queue", queueKeys) {
		return
	}
	name := declaration.key
	q := &queue{name: name, resource: resource{"queue " + name, declaration.line, map[string]string{}}}
	p.queues[name] = q
	if !sqs.ValidQueueName(name) {
		p.failf(q.line, "invalid queue name %s: use 1 to %d letters, digits, hyphens and underscores; the name of a FIFO queue ends in .fifo",
			quote(name), sqs.MaxQueueName)
		return
	}
	p.file.queues = append(p.file.queues, q)
	var together []sqs.Attribute
	for _, e := range p.entries(declaration.value, q.label, "{VisibilityTimeout: 60}") {
		switch {
		case e.key == "deadLetter":
			q.deadLetter = p.parseQueueDeadLetter(e, q.label)
		case e.key == mappingsKey:
			p.parseMappings(e, q)
		case e.key == "tags":
			q.tags = p.parseTags(e, q.label, sqs.MaxTags, func(key, value string) error {
				return asError(sqs.ValidateTags(name, []sqs.Tag{{Key: key, Value: value}}))
			})
		case e.key == string(sqs.FifoQueue):
			p.checkFIFOFlag(e, q.label, sqs.IsFIFO(name))
		case !slices.Contains(queueKeys, e.key):
			p.unknownKey(e, q.label, queueKeys)
		case sqs.ValidateAttributeName(sqs.AttributeName(e.key), sqs.IsFIFO(name)) != nil:
			p.failf(e.line, "%s: %s is only valid for a FIFO queue, whose name ends in .fifo", q.label, e.key)
		default:
			if a, ok := p.parseQueueAttribute(e, q.label); ok {
				q.attributes[e.key], together = a.Value, append(together, a)
			}
		}
	}
	if err := sqs.ValidateTogether(together); err != nil {
		p.failf(q.line, "%s: %s", q.label, explain(err))
	}
	p.checkOneRedrivePolicy(&q.resource, q.deadLetter)
}

func (p *parser) parseQueueDeadLetter(e entry, what string) *deadLetter {
	d := p.parseDeadLetter(e, what, "{queue: orders-dlq, maxReceiveCount: 5}", "queue", "maxReceiveCount")
	if d == nil {
		return nil
	}
	count, err := strconv.Atoi(d.maxReceiveCount)
	if err != nil || count < 1 || count > sqs.MaxRedriveCount {
		p.failf(e.line, "%s: invalid maxReceiveCount %s: expected an integer from 1 to %d", what, quote(d.maxReceiveCount), sqs.MaxRedriveCount)
	}
	d.maxReceiveCount = strconv.Itoa(count)
	return d
}

func (p *parser) parseQueueAttribute(e entry, what string) (a sqs.Attribute, ok bool) {
	text, ok := p.value(e, what)
	if !ok {
		return a, false
	}
	a.Name = sqs.AttributeName(e.key)
	if sqs.IsDocument(a.Name) {
		var err error
		if a.Value, err = canonicalQueueDocument(a.Name, text); err != nil {
			p.failf(e.line, "%s: invalid %s: %s", what, e.key, explainValue(text, err))
		}
		return a, err == nil
	}
	var invalid *sqs.Error
	if a.Value, invalid = sqs.CanonicalValue(a.Name, text); invalid != nil {
		p.failf(e.line, "%s: invalid %s %s: expected %s", what, e.key, quote(text), sqs.ExpectedValue(a.Name))
	}
	return a, invalid == nil
}

// canonicalQueueDocument checks a policy as far as that is possible without the cluster's account and region.
func canonicalQueueDocument(name sqs.AttributeName, text string) (string, error) {
	switch {
	case text == "":
		return "", nil
	case name == sqs.Policy:
		return canonicalQueuePolicy(text)
	}
	target, _ := arns.Parse(awsclient.DeadLetterTarget(text)) // the check below reports what is malformed
	value, invalid := sqsapi.CanonicalRedriveAttribute(name, text, target.Account)
	return value, asError(invalid)
}

func canonicalQueuePolicy(text string) (string, error) {
	if _, err := policy.QueueAttribute(text, anyAccount); errors.As(err, new(*sqs.Error)) { // the policy exceeds a limit, regardless of the queue's owner
		return "", err
	}
	document, err := policy.Parse(text)
	if err != nil {
		return "", err
	}
	// Some actions can be granted only to the queue's owner. The owner is unknown, so try each account in the policy.
	owners := []string{anyAccount}
	for _, statement := range document.Statements {
		for _, principal := range statement.Principals {
			owners = append(owners, principal.Account())
		}
	}
	var a sqs.Attribute
	for _, owner := range owners {
		if a, err = policy.QueueAttribute(text, owner); err == nil {
			break
		}
	}
	if err != nil {
		return "", err
	}
	if why, invalid := policy.CheckNewForQueue(a.Value, false); invalid != nil {
		return "", errors.New(cmp.Or(why, explain(invalid)))
	}
	return a.Value, nil
}
