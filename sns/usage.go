package sns

import "holdfast.internal/internal/pure/usage"

// topicPart is the part of a topic that is counted under one kind.
type topicPart int

const (
	ofTopic topicPart = iota
	ofSubscriptions
	ofJobs
	ofFanOuts
	ofForwarded // fan-outs that a target has started
	ofArchive
	ofDeduplication
	partCount
)

// topicKinds are the kinds of the parts of an SNS topic.
var topicKinds = [partCount]*usage.Kind{
	ofTopic:         {Name: "topics", Class: usage.Definitions, Itemized: true},
	ofSubscriptions: {Name: "subscriptions", Class: usage.Definitions, Itemized: true},
	ofJobs:          {Name: "pending deliveries", Class: usage.Messages, Itemized: true},
	ofFanOuts:       {Name: "unfinished publishes", Class: usage.Unfinished, Itemized: true},
	ofForwarded:     {Name: "unfinished publishes of targets", Class: usage.Unfinished, Itemized: true},
	ofArchive:       {Name: "archived messages", Class: usage.Messages, Itemized: true},
	ofDeduplication: {Name: "deduplication IDs", Class: usage.Records},
}

// internalKinds are those of an internal topic. Its owner counts the bus or group, and the targets
// that are not transient.
var internalKinds = [partCount]*usage.Kind{
	ofSubscriptions: {Name: "active targets of schedules", Class: usage.Records},
	ofJobs:          {Name: "pending invocations", Class: usage.Messages},
	ofFanOuts:       {Name: "unfinished events", Class: usage.Unfinished},
	ofForwarded:     {Name: "unfinished events from other buses", Class: usage.Unfinished},
}

// Estimated bytes of memory, besides texts.
const (
	topicMemory        = 1400
	subscriptionMemory = 200
	moreMemory         = 200
	pairMemory         = 32 // an attribute
	jobMemory          = 72
	fanOutMemory       = 400
	archivedMemory     = 6
	dedupMemory        = 48
)

// Usage returns what each account holds in topics. It only reads.
func (s *State) Usage() *usage.Ledger { return &s.usage }

// StoredBy is the number of messages that the topics of an account count against its storage
// quota: pending deliveries and archived messages. It only reads.
func (s *State) StoredBy(account string) int { return s.usage.OfClass(account, usage.Messages).Count }

// jobsOf is the number of an account's pending deliveries, without confirmations.
func (s *State) jobsOf(account string) int {
	return s.usage.Of(account, topicKinds[ofJobs]).Count + s.usage.Of(account, internalKinds[ofJobs]).Count
}

// waitingBytes is the size of the records of all unfinished fan-outs.
func (s *State) waitingBytes() int { return s.usage.Total()[usage.Unfinished].BodyBytes }

func (t *topic) kindOf(p topicPart) *usage.Kind {
	if t.isInternal() {
		return internalKinds[p]
	}
	return topicKinds[p]
}

// setUsage replaces what one part of a topic has in the ledger.
func (s *State) setUsage(t *topic, p topicPart, amount usage.Amount) {
	s.usage.Change(t.key.Account, t.kindOf(p), t.charged[p], amount)
	t.charged[p] = amount
}

// clearUsage takes a topic that is deleted or replaced out of the ledger.
func (s *State) clearUsage(t *topic) {
	for p := range partCount {
		s.setUsage(t, p, usage.Amount{})
	}
}

// recount must follow every change of a topic's jobs or archive.
func (s *State) recount(t *topic) {
	var jobs, archived int
	if t.jobs != nil {
		jobs = t.jobs.notifications
	}
	if t.archive != nil {
		archived = int(t.archive.index.count)
	}
	s.setUsage(t, ofJobs, usage.Amount{Count: jobs, Memory: jobs * jobMemory, Bodies: jobs})
	s.setUsage(t, ofArchive, usage.Amount{Count: archived, Memory: archived * archivedMemory, Bodies: archived})
}

// recountTopic must follow every change of an SNS topic's attributes, tags or deduplication IDs.
func (s *State) recountTopic(t *topic) {
	if t.isInternal() {
		return
	}
	memory := topicMemory + len(t.key.Name) + t.attributes.memory() + len(t.dataProtection)
	for i := range t.tags {
		memory += usage.TagMemory(t.tags[i].Key, t.tags[i].Value)
	}
	s.setUsage(t, ofTopic, usage.Amount{Count: 1, Memory: memory})
	s.setUsage(t, ofDeduplication, usage.Amount{Count: t.dedup.Len(), Memory: t.dedup.Len() * dedupMemory})
}

func (s *subscription) memory() int {
	memory := subscriptionMemory + len(s.endpoint)
	if m := s.more; m != nil {
		memory += moreMemory + m.attributes.memory()
		if m.filter != nil {
			memory += m.filter.size()
		}
	}
	return memory
}

// Growth returns what a command would add to the ledger, if it changes a subscription's attribute. It only reads.
func (s *State) Growth(command any) (growth usage.Amount, isUpdate bool) {
	c, ok := command.(SetSubscriptionAttributes)
	if !ok {
		return growth, false
	}
	t, sub, err := s.found(c.Topic, c.Subscription)
	if err != nil {
		return growth, false
	}
	changed := *sub
	if changed.change(t, c.Attribute) != nil {
		return growth, false
	}
	return usage.Amount{Memory: changed.memory() - sub.memory()}, true
}

// countSubscription adds a subscription to the ledger, or with n = -1 removes it.
func (s *State) countSubscription(t *topic, sub *subscription, n int) {
	memory := sub.memory()
	if state := sub.target(); state != nil {
		if !state.transient {
			return
		}
		memory += moreMemory + len(state.SourceARN) + len(state.DeadLetterARN)
	}
	s.setUsage(t, ofSubscriptions, t.charged[ofSubscriptions].Plus(usage.Amount{Count: 1, Memory: memory}.Times(n)))
}

// countFanOut does the same for an unfinished fan-out, whose record is in memory and in the body store.
func (s *State) countFanOut(t *topic, f *fanOut, n int) {
	part := ofFanOuts
	if f.forwarded || f.fromTarget {
		part = ofForwarded
	}
	one := usage.Amount{Count: 1, Memory: fanOutMemory + len(f.record), Bodies: 1, BodyBytes: len(f.record)}
	s.setUsage(t, part, t.charged[part].Plus(one.Times(n)))
}

func (all attributes) memory() (n int) {
	for i := range all {
		if n += pairMemory; all[i].Name == Policy {
			n += usage.PolicyMemory(all[i].Value)
		} else {
			n += len(all[i].Value)
		}
	}
	return n
}
