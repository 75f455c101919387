package sns

import (
	"slices"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/pure/fields"
)

// targetState holds the extra fields of a target, which is a subscription of an internal topic. It is immutable.
type targetState struct {
	target.Target
	destination target.Destination
	// transient means that the subscription exists only while it has pending deliveries, a pause, a running redrive or
	// dead letters. It takes no part in fan-outs.
	transient    bool
	deadLettered bool          // the transient target has dead letters, so it is kept for a redrive
	former       authorization // what the target had with its former function; see callsFormerFunction
}

// authorization holds the fields of a target that decide whether it may invoke a function.
type authorization struct {
	roleARN                 string
	checkPolicy, honorsDeny bool
}

// target returns the subscription's target state, or nil for a subscription of an SNS topic.
func (s *subscription) target() *targetState {
	if s.more == nil {
		return nil
	}
	return s.more.target
}

// callsFormerFunction reports whether a target's pending deliveries still go to the function that was its destination
// before an update.
func (s *subscription) callsFormerFunction() bool { return s.endpoint != s.target().ARN }

// authorization returns what authorizes a target's pending deliveries. Those to a former function keep what they had, because
// the update was not authorized for that function.
func (s *subscription) authorization() authorization {
	t := s.target()
	if s.callsFormerFunction() {
		return t.former
	}
	// CheckPolicy has no effect on a function without HonorsDeny, and older snapshots could not keep it.
	return authorization{t.RoleARN, t.CheckPolicy && t.HonorsDeny, t.HonorsDeny}
}

func byID(a, b *subscription) int { return slices.Compare(a.id[:], b.id[:]) }

func (t *topic) ref(sub *subscription) target.Ref {
	return target.Ref{Group: t.group, ID: target.ID(sub.id), SourceARN: sub.target().SourceARN}
}

func isValidTarget(t *target.Target) bool {
	_, isQueue := parseQueueARN(t.DeadLetterARN)
	return t.ID != target.ID{} && target.ParseDestination(t.ARN).Kind != 0 && (isQueue || t.DeadLetterARN == "")
}

// newTarget returns a target's subscription, without a number. Its protocol selects the delivery method: Lambda means
// pending deliveries, and SQS means delivery within the log entry, to a queue, topic or bus.
func newTarget(state targetState) *subscription {
	state.destination = target.ParseDestination(state.ARN)
	redrive, _ := parseQueueARN(state.DeadLetterARN)
	sub := &subscription{id: SubscriptionID(state.ID), endpoint: state.ARN, protocol: SQS, raw: true, more: &more{target: &state, redrive: redrive}}
	if state.destination.Kind == target.Function {
		sub.protocol = Lambda
	}
	return sub
}

// keepTarget adds a subscription from newTarget to its topic, unless it was already added.
func (s *State) keepTarget(t *topic, sub *subscription) {
	if sub.number == 0 {
		t.lastNumber++
		sub.number = t.lastNumber
		s.add(t, sub)
	}
}

// updateTarget replaces a target's subscription. If the destination changes from a function to another kind, existing
// pending deliveries still go to that function.
func (s *State) updateTarget(t *topic, sub *subscription, state targetState) *subscription {
	state.former = authorization{}
	changed := newTarget(state)
	changed.number = sub.number
	if o := t.outbox(sub.id); o != nil && sub.protocol == Lambda && changed.protocol != Lambda {
		if o.jobs.Len() > 0 {
			changed.protocol, changed.endpoint = Lambda, sub.endpoint
			changed.target().former = sub.authorization()
		} else {
			o.paused, o.health = false, Health{}
		}
	}
	s.replace(t, sub, changed)
	if o := t.outbox(sub.id); o != nil && o.jobs.Len() > 0 { // the update may allow deliveries that were denied
		s.touch(o)
	}
	return changed
}

// openTarget returns the up-to-date subscription of a target. A new one is transient, and is not
// part of the topic until keepTarget.
func (s *State) openTarget(t *topic, config *target.Target) *subscription {
	sub := t.ids[SubscriptionID(config.ID)]
	if sub == nil {
		return newTarget(targetState{Target: *config, transient: true})
	}
	state := *sub.target()
	if state.Target == *config {
		return sub
	}
	state.Target = *config
	return s.updateTarget(t, sub, state)
}

// releaseTarget removes a transient target that is no longer needed.
func (s *State) releaseTarget(t *topic, id SubscriptionID) {
	sub := t.ids[id]
	if !t.isInternal() || sub == nil || !sub.target().transient || sub.target().deadLettered {
		return
	}
	if o := t.outbox(id); o == nil || o.jobs.Len() == 0 && !o.paused && !o.redrive.Running {
		s.drop(t, sub)
	}
}

// drainTarget is called when a pending delivery ends. If it was a target's last, drainTarget completes a deferred
// change of destination, and removes a transient target that is no longer needed.
func (s *State) drainTarget(at *Moment, t *topic, id SubscriptionID) {
	if o := t.outbox(id); !t.isInternal() || o != nil && o.jobs.Len() > 0 {
		return
	}
	sub := t.ids[id]
	if state := sub.target(); sub.protocol == Lambda && state.destination.Kind != target.Function {
		sub = s.updateTarget(t, sub, *state)
	}
	if sub.target().transient && at.Owner.Drained(t.ref(sub)) {
		s.drop(t, sub)
	}
	s.releaseTarget(t, id)
}

// finishTargetJob notifies the owner that a target's pending delivery ended without failure. It ignores SNS topics.
func (s *State) finishTargetJob(at *Moment, o *Outbox, status target.Status) {
	if t := o.topic; t.isInternal() {
		sub := o.subscription()
		at.Owner.Finished(t.ref(sub), target.Result{Status: status, Former: sub.callsFormerFunction()})
		s.drainTarget(at, t, o.id)
	}
}

// PutTarget adds a target to an internal topic, or updates it and keeps its pending deliveries.
type PutTarget struct {
	Topic  TopicKey
	Config target.Target
	// Transient marks a target that receives messages only through DeliverToTargets. Such a target is updated if its
	// subscription exists, but never added.
	Transient bool
}

// Target implements Command.
func (c PutTarget) Target() TopicKey { return c.Topic }

func (c PutTarget) apply(s *State, at Moment) (Result, *Error) {
	if !isValidTarget(&c.Config) {
		return nil, Invalid(ReasonBadParameter, "Target")
	}
	t := s.openInternal(&at, c.Topic)
	if t == nil {
		return nil, NoSuchTopic()
	}
	if at.Version >= checkedRedriveVersion {
		s.cancelDivertedRedrive(t, &c.Config)
	}
	switch sub := t.ids[SubscriptionID(c.Config.ID)]; {
	case c.Transient:
		s.releaseTarget(t, s.openTarget(t, &c.Config).id)
	case sub == nil:
		s.keepTarget(t, newTarget(targetState{Target: c.Config}))
	default:
		s.updateTarget(t, sub, targetState{Target: c.Config})
	}
	return Done{}, nil
}

// RemoveTarget removes a target, if it exists, and drops its pending deliveries.
type RemoveTarget struct {
	Topic TopicKey
	ID    target.ID
}

// Target implements Command.
func (c RemoveTarget) Target() TopicKey { return c.Topic }

func (c RemoveTarget) apply(s *State, _ Moment) (Result, *Error) {
	if t, id := s.internal[c.Topic], SubscriptionID(c.ID); t != nil && t.ids[id] != nil {
		s.drop(t, t.ids[id])
	}
	return Done{}, nil
}

// target encodes or decodes a subscription of an internal topic, in place of topicWalk.subscription.
func (w *topicWalk) target(sub *subscription) *subscription {
	f := w.f
	var state targetState
	var number uint64
	var formerFunction string
	if !f.Reading {
		state, number = *sub.target(), sub.number
		if sub.callsFormerFunction() {
			formerFunction = sub.endpoint
		}
	}
	state.Target = target.Fields(f, state.Target)
	state.HonorsDeny = semantics.WalkHonorsDeny(f, state.HonorsDeny)
	state.transient = f.Bool(state.transient)
	state.deadLettered = f.Bool(state.deadLettered)
	number = fields.UpTo(f, number, maxNumber)
	formerFunction = f.Text(formerFunction)
	if formerFunction != "" && f.Since(binding.Version) {
		state.former = authorization{f.Text(state.former.roleARN), f.Bool(state.former.checkPolicy), f.Bool(state.former.honorsDeny)}
	}
	if !f.Reading {
		return sub
	}
	sub = newTarget(state)
	sub.number = number
	if formerFunction != "" {
		f.Check(sub.protocol != Lambda && target.ParseDestination(formerFunction).Kind == target.Function, "invalid former function of a target")
		sub.protocol, sub.endpoint = Lambda, formerFunction
	}
	f.Check(isValidTarget(&state.Target) && number != 0, "invalid target")
	f.Check(byID(&w.last, sub) < 0, "targets are not in order")
	w.last = *sub
	return sub
}
