package policy

import (
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Cache decides whether queues take what topics and rules send. It remembers parsed policies and
// decisions, which changes no answer. It is for one goroutine.
type Cache struct{ queues map[sqs.QueueKey]*cached }

// NewCache returns an empty cache.
func NewCache() *Cache { return &Cache{queues: make(map[sqs.QueueKey]*cached)} }

// Set parses the policy of a queue ahead of its use; an empty one forgets the queue.
func (c *Cache) Set(queue sqs.QueueKey, text string) { c.of(queue, text) }

// Len is the number of queues whose policy is kept.
func (c *Cache) Len() int { return len(c.queues) }

// cached is what is known of the access policy of a queue.
type cached struct {
	text     string
	document *Document // nil: the text is malformed, which allows nothing
	latest   decision
}

// decision holds for the deliveries of one topic or rule, as long as the queue has the policy.
type decision struct {
	topic   sns.TopicKey
	rule    string
	scope   arns.Scope // zero: nothing was decided yet
	version uint32     // of the state
	legacy  bool
	allowed bool
	steps   int
}

// of is what is known of the policy of a queue; nil if the text is empty.
func (c *Cache) of(queue sqs.QueueKey, text string) *cached {
	known := c.queues[queue]
	switch {
	case text == "":
		delete(c.queues, queue)
		return nil
	case known == nil || known.text != text:
		known = &cached{text: text}
		known.document, _ = Parse(text)
		c.queues[queue] = known
	}
	return known
}

// A decision takes a step more for every workOfStep that the policy takes beyond
// freeWork, which is more than those take that users write.
const (
	workOfStep = 4
	freeWork   = 8
)

func stepsOf(work int) int { return max(0, work-freeWork) / workOfStep }

// Allows reports whether a queue with that policy, which is not empty, takes a delivery, and how
// many steps the decision counts, whether it was remembered or not.
func (c *Cache) Allows(text string, legacy bool, v Delivery) (allowed bool, steps int) {
	known := c.of(v.Queue, text)
	if d := &known.latest; d.scope == v.scope() && d.topic == v.Topic && d.rule == v.Rule && d.version == v.Version && d.legacy == legacy {
		return d.allowed, d.steps
	}
	document := known.document
	if legacy {
		document = document.Legacy()
	}
	allowed, work := document.AllowsDelivery(v)
	steps = stepsOf(work)
	if !document.DependsOnTime() && !document.DependsOnTags() {
		known.latest = decision{v.Topic, v.Rule, v.scope(), v.Version, legacy, allowed, steps}
	}
	return allowed, steps
}

// AllowsSend is Allows for a queue without tags whose policy is not a legacy policy.
func (c *Cache) AllowsSend(text, region string, topic sns.TopicKey, queue sqs.QueueKey, now sqs.Time, version uint32) (allowed bool, steps int) {
	return c.Allows(text, false, Delivery{Region: region, Topic: topic, Queue: queue, Now: now, Version: version})
}
