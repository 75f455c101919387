package sns

import "holdfast.internal/internal/pure/usage"

// topicPart identifies a component of a topic that has its own usage.Kind in the ledger.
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

// topicKinds maps each part of an SNS topic to its usage.Kind.
var topicKinds = [partCount]*usage.Kind{
	ofTopic:         {Name: "topics", Class: usage.Definitions, Itemized: true},
	ofSubscriptions: {Name: "subscriptions", Class: usage.Definitions, Itemized: true},
	ofJobs:          {Name: "pending deliveries", Class: usage.Messages, Itemized: true},
	ofFanOuts:       {Name: "unfinished publishes", Class: usage.Unfinished, Itemized: true},
	ofForwarded:     {Name: "unfinished publishes of targets", Class: usage.Unfinished, Itemized: true},
	ofArchive:       {Name: "archived messages", Class: usage.Messages, Itemized: true},
	ofDeduplication: {Name: "deduplication IDs", Class: usage.Records},
}

// internalKinds maps the parts of an internal topic to their usage.Kind. The owning service accounts for the bus or
// schedule group itself, and for targets that are not transient.
var internalKinds = [partCount]*usage.Kind{
	ofSubscriptions: {Name: "active targets of schedules", Class: usage.Records},
	ofJobs:          {Name: "pending invocations", Class: usage.Messages},
	ofFanOuts:       {Name: "unfinished events", Class: usage.Unfinished},
	ofForwarded:     {Name: "unfinished events from other buses", Class: usage.Unfinished},
}

// Estimated memory per item in bytes, excluding string contents.
const (
	topicMemory        = 1400
	subscriptionMemory = 200
	moreMemory         = 200
	pairMemory         = 32 // per attribute
	jobMemory          = 72
	fanOutMemory       = 400
	archivedMemory     = 6
	dedupMemory        = 48
)

// Usage returns the ledger of each account's resource usage in topics. It is read-only.
func (s *State) Usage() *usage.Ledger { return &s.usage }

// StoredBy returns the number of messages in an account's topics that count against its storage quota: pending
// deliveries and archived messages. It is read-only.
func (s *State) StoredBy(account string) int { return s.usage.OfClass(account, usage.Messages).Count }

// jobsOf returns the number of an account's pending deliveries, excluding confirmations.
func (s *State) jobsOf(account string) int {
	return s.usage.Of(account, topicKinds[ofJobs]).Count + s.usage.Of(account, internalKinds[ofJobs]).Count
}

// waitingBytes returns the total size of the records of all unfinished fan-outs.
func (s *State) waitingBytes() int { return s.usage.Total()[usage.Unfinished].BodyBytes }

func (t *topic) kindOf(p topicPart) *usage.Kind {
	if t.isInternal() {
		return internalKinds[p]
	}
	return topicKinds[p]
}

// setUsage sets the amount that one part of a topic is charged in the usage ledger.
func (s *State) setUsage(t *topic, p topicPart, amount usage.Amount) {
	s.usage.Change(t.key.Account, t.kindOf(p), t.charged[p], amount)
	t.charged[p] = amount
}

// clearUsage removes a deleted or replaced topic from the usage ledger.
func (s *State) clearUsage(t *topic) {
	for p := range partCount {
		s.setUsage(t, p, usage.Amount{})
	}
}

// recount updates the usage ledger. Call it after every change to a topic's pending deliveries or archive.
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

// recountTopic updates the usage ledger. Call it after every change to a topic's attributes, tags or deduplication IDs.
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

// Growth returns the usage that a valid SetSubscriptionAttributes would add, or false for any other command. It is
// read-only.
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

// countSubscription adds a subscription to the usage ledger (n = 1) or removes it (n = -1).
func (s *State) countSubscription(t *topic, sub *subscription, n int) {
	memory := sub.memory()
	if state := sub.target(); state != nil {
		if !state.transient {
			return
		}
		memory += moreMemory + len(state.SourceARN) + len(state.DeadLetterARN) + len(state.RoleARN)
	}
	s.setUsage(t, ofSubscriptions, t.charged[ofSubscriptions].Plus(usage.Amount{Count: 1, Memory: memory}.Times(n)))
}

// countFanOut adds an unfinished fan-out to the usage ledger (n = 1) or removes it (n = -1). Its record counts both as
// memory and as a stored body.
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
