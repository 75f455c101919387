package policy

import (
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Cache decides whether queue policies allow deliveries from topics and rules. It caches parsed policies and decisions,
// which never changes a result. It is not safe for concurrent use.
type Cache struct{ queues map[sqs.QueueKey]*cached }

// NewCache returns an empty cache.
func NewCache() *Cache { return &Cache{queues: make(map[sqs.QueueKey]*cached)} }

// Set parses and caches a queue's policy before its first use. An empty text removes the queue from the cache.
func (c *Cache) Set(queue sqs.QueueKey, text string) { c.of(queue, text) }

// Len returns the number of queues with a cached policy.
func (c *Cache) Len() int { return len(c.queues) }

// cached is the cache entry for one queue's policy.
type cached struct {
	text     string
	document *Document // nil if text is malformed, in which case nothing is allowed
	latest   decision
}

// decision is a cached result for deliveries from one topic or rule. It is valid until the queue's policy changes.
type decision struct {
	topic   sns.TopicKey
	rule    string
	scope   arns.Scope // zero if no decision is cached yet
	version uint32     // state version
	legacy  bool
	allowed bool
	steps   int
}

// of returns the queue's cache entry, parsing text if it has changed. If text is empty, it removes the entry and
// returns nil.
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

// Evaluating a policy costs an entry one extra step for every workOfStep units of work beyond freeWork. Typical
// policies stay within freeWork.
const (
	workOfStep = 4
	freeWork   = 8
)

func stepsOf(work int) int { return max(0, work-freeWork) / workOfStep }

// Allows reports whether the queue policy text, which must not be empty, allows the delivery. It also returns the steps
// to charge to the log entry, which are the same whether or not the decision was cached.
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
