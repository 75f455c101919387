package raftfsm

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// topicOwners implements target.Owner by calling the service that owns each internal topic. It recovers panics in that
// service, so that one bad event does not make a bus drop its other work.
type topicOwners struct{ m *Machine }

// call runs f with the service that owns g. It returns false if there is no such service or if f panicked.
func (o topicOwners) call(name string, g target.Group, f func(fsm.TopicOwner)) bool {
	i := o.m.services.index(g.Service)
	if i < 0 {
		return false
	}
	owner, ok := o.m.state.services[i].(fsm.TopicOwner)
	return ok && !o.m.isolate(o.m.entryIndex, name, func() { f(owner) })
}

func (o topicOwners) Exists(g target.Group) (exists bool) {
	o.call("OwnsTopic", g, func(owner fsm.TopicOwner) { exists = owner.OwnsTopic(g.Account, g.Name) })
	return exists
}

func (o topicOwners) Match(r target.Ref, e *target.Event) (match target.Match) {
	if !o.call("MatchTarget", r.Group, func(owner fsm.TopicOwner) { match = owner.MatchTarget(applying(o), r, e) }) {
		e.Parsed = nil
		return target.Match{Invalid: true}
	}
	return match
}

func (o topicOwners) Finished(r target.Ref, result target.Result) {
	o.call("DeliveryFinished", r.Group, func(owner fsm.TopicOwner) { owner.DeliveryFinished(applying(o), r, result) })
}

func (o topicOwners) Drained(r target.Ref) (remove bool) {
	o.call("TargetDrained", r.Group, func(owner fsm.TopicOwner) { remove = owner.TargetDrained(applying(o), r) })
	o.m.notifyChanged(o.m.services.index(r.Service))
	return remove
}

func (topicOwners) ValidText(body []byte) bool { return sqs.ValidText(body) }

// isInternalTopic reports whether a key names an event bus or schedule group.
func isInternalTopic(k sns.TopicKey) bool {
	_, _, ok := target.ParseTopicName(k.Name)
	return ok
}

// CleanAccount implements fsm.AccountCleaner. An account can be deleted while its default bus and schedule group still
// have internal topics, because those do not count as resources.
func (s topicState) CleanAccount(account string) { s.DeleteInternalTopics(account) }

func publishEventsFields(f *fields.Walk, c sns.PublishEvents) sns.PublishEvents {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Events = fields.List(f, c.Events, maxBatchEntries, func(f *fields.Walk, e sns.EventEntry) sns.EventEntry {
		f.Fixed(e.ID[:])
		e.TraceHeader = f.Text(e.TraceHeader)
		return e
	})
	return c
}

func deliverToTargetsFields(f *fields.Walk, c sns.DeliverToTargets) sns.DeliverToTargets {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Entries = fields.List(f, c.Entries, maxBatchEntries, func(f *fields.Walk, e sns.TargetEntry) sns.TargetEntry {
		e.Target = target.Fields(f, e.Target)
		e.Invalid = f.Bool(e.Invalid)
		return e
	})
	return c
}

func redriveStepFields(f *fields.Walk, c sns.RedriveStep) sns.RedriveStep {
	c.Subscription = subscriptionKeyFields(f, c.Subscription)
	c.Records = fields.List(f, c.Records, maxBatchEntries, func(f *fields.Walk, r sns.RedriveRecord) sns.RedriveRecord {
		r.Body = f.U64(r.Body)
		return r
	})
	return c
}

func startTargetRedriveFields(f *fields.Walk, c sns.StartTargetRedrive) sns.StartTargetRedrive {
	c.Start = startRedriveFields(f, c.Start)
	c.ARN = f.Text(c.ARN)
	c.DeadLetterARN = f.Text(c.DeadLetterARN)
	return c
}

func putTargetFields(f *fields.Walk, c sns.PutTarget) sns.PutTarget {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Config = target.Fields(f, c.Config)
	c.Transient = f.Bool(c.Transient)
	return c
}

func removeTargetFields(f *fields.Walk, c sns.RemoveTarget) sns.RemoveTarget {
	c.Topic = topicKeyFields(f, c.Topic)
	f.Fixed(c.ID[:])
	return c
}

func deleteInternalTopicFields(f *fields.Walk, c sns.DeleteInternalTopic) sns.DeleteInternalTopic {
	c.Topic = topicKeyFields(f, c.Topic)
	return c
}
